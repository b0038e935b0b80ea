using System.Collections.Immutable;
using Membership.Events;
using Membership.Queries;
using Membership.Replication;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Wakes the streams of peers that new events may concern. One loop examines each event once, and finds the streams by an index.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class PeerSignals(MembershipReplica replica, TimeProvider time)
{
    private const int EventsAtOnce = 4_096;

    // The streams of a large network wake in groups, so that they do not fill the queue of the thread pool, which Raft uses too.
    private const int WokenAtOnce = 64;

    // Under load, the pause lets the loop examine many events at once. A single event does not wait for it.
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(4);

    private readonly Lock _sync = new();
    private readonly Dictionary<Topic, HashSet<Listener>> _listeners = [];

    // The listeners know of all events before this revision. Null while the loop does not run.
    private ulong? _examined;

    private ulong NextRevision => replica.Events.NextRevision;

    /// <summary>Returns the listener for one stream. It gets no signal before <see cref="Listener.Follow"/>.</summary>
    public Listener Listen(PeerSelection selection) => new(this, selection);

    // Returns each topic with the revision of its first event. The event of a node goes to its present networks, because its departure is another event.
    private static Dictionary<Topic, ulong> TopicsOf(MembershipState state, ImmutableArray<AppliedEvent> events)
    {
        var topics = new Dictionary<Topic, ulong>();
        foreach (var (revision, _, _, _, _, happened) in events)
        {
            var (subjects, name) = (happened.Subjects, (happened as ValueEvent)?.Name);
            if (subjects.Network is { } one) topics.TryAdd(new(one, default, name), revision);
            else if (subjects.Node.IsNobody) topics.TryAdd(Topic.All, revision);
            else foreach (var network in state.Tables.Members.NetworksOf(subjects.Node)) topics.TryAdd(new(network, default, name), revision);
            foreach (var node in (ReadOnlySpan<NodeId>)[subjects.Node, subjects.Named, subjects.AlsoNamed])
            {
                if (!node.IsNobody && name is null) topics.TryAdd(new(default, node, null), revision);
            }
        }

        return topics;
    }

    private async Task RunAsync(ulong first)
    {
        for (ulong? next = first; next is { } from;)
        {
            var topics = new Dictionary<Topic, ulong> { [Topic.All] = 0 };
            try
            {
                await replica.Events.WaitAsync(from, CancellationToken.None).ConfigureAwait(false);
                var page = replica.Events.Read(from, EventsAtOnce, static applied => PeerStream.Follows(applied.Event));
                if (page.OldestRevision is null) topics = replica.Read(page.Events, TopicsOf);
                next = page.OldestRevision is null ? page.NextRevision : replica.Events.NextRevision;
            }
            catch (Exception e) when (e is ReplicaUnavailableException or InvalidOperationException)
            {
                // Each stream finds the reason when it reads.
                next = null;
            }

            var signalled = Signal(topics, ref next);
            for (var i = 0; i < signalled.Count; i++)
            {
                if (i > 0 && i % WokenAtOnce == 0) await default(PoolTurn);
                signalled[i].SetResult();
            }

            if (next is not null && signalled.Count < WokenAtOnce) await time.PauseAsync(Pause, CancellationToken.None).ConfigureAwait(false);
        }
    }

    // Returns the waits to end. Without listeners, the loop ends, too.
    private List<TaskCompletionSource> Signal(Dictionary<Topic, ulong> topics, ref ulong? next)
    {
        var waits = new List<TaskCompletionSource>();
        lock (_sync)
        {
            foreach (var (topic, revision) in topics)
            {
                if (!_listeners.TryGetValue(topic with { Name = null }, out var listeners)) continue;
                foreach (var listener in listeners)
                {
                    if (listener.Selects(topic.Name) && listener.Signal(revision) is { } wait) waits.Add(wait);
                }
            }

            _examined = next = _listeners.Count > 0 ? next : null;
        }

        return waits;
    }

    // The members of a network, the values with one name in a network, or the node of a stream. The index has no names, so that the memory
    // of a stream does not grow with its networks times its names.
    private readonly record struct Topic(NetworkId Network, NodeId Node, string? Name)
    {
        public static Topic All => default;
    }

    /// <summary>The place of one stream in the index. It holds no events, only the revision of the first one that the stream has not read.</summary>
    internal sealed class Listener(PeerSignals signals, PeerSelection selection) : IDisposable
    {
        private ImmutableArray<NetworkId>? _networks;
        private ulong? _first = 0;
        private TaskCompletionSource? _wait;

        /// <summary>Call this before each read. No event between the last read and the returned revision concerns the stream.</summary>
        public ulong Take()
        {
            lock (signals._sync)
            {
                var first = _first ?? signals._examined ?? 0;
                _first = null;
                return first;
            }
        }

        /// <summary>Call this after each read. For new networks, the next wait ends at once, because their latest events may have passed without a signal.</summary>
        public void Follow(ImmutableArray<NetworkId> networks)
        {
            lock (signals._sync)
            {
                if (signals._examined is null)
                {
                    var from = (signals._examined = signals.NextRevision).Value;
                    using (ExecutionContext.SuppressFlow()) _ = Task.Run(() => signals.RunAsync(from));
                    _first = 0;
                }

                if (_networks?.SequenceEqual(networks) is true) return;
                Leave();
                (_networks, _first) = (networks, 0);
                foreach (var topic in Topics())
                {
                    if (!signals._listeners.TryGetValue(topic, out var listeners)) signals._listeners.Add(topic, listeners = []);
                    listeners.Add(this);
                }
            }
        }

        /// <summary>Returns a task that completes when an event may concern the stream.</summary>
        public Task WaitAsync()
        {
            lock (signals._sync) return _first is null ? (_wait = new(TaskCreationOptions.RunContinuationsAsynchronously)).Task : Task.CompletedTask;
        }

        /// <summary>Returns true for the name of a selected value, and for an event without a name.</summary>
        public bool Selects(string? name) => name is null || selection.Values.Contains(name);

        /// <summary>Notes an event, and returns the wait to end. The caller holds the lock.</summary>
        public TaskCompletionSource? Signal(ulong revision)
        {
            (var wait, _wait, _first) = (_wait, null, Math.Min(_first ?? revision, revision));
            return wait;
        }

        public void Dispose()
        {
            lock (signals._sync) Leave();
        }

        private void Leave()
        {
            foreach (var topic in Topics())
            {
                if (signals._listeners.TryGetValue(topic, out var listeners) && listeners.Remove(this) && listeners.Count == 0) signals._listeners.Remove(topic);
            }
        }

        private IEnumerable<Topic> Topics() => _networks is not { } networks ? [] :
        [
            Topic.All, new(default, selection.Node, null),
            .. networks.Select(network => new Topic(network, default, null)),
        ];
    }
}
