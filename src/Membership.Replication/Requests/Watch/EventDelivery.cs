using System.Runtime.CompilerServices;
using Membership.Events;

namespace Membership.Replication.Watch;

/// <summary>
/// Lets consumers wait for the events that they watch. Each new event is examined only once, and wakes only the consumers that watch it.
/// </summary>
/// <remarks>
/// Thousands of consumers must not slow down changes. So the consumers are served a few at a time, with a pause for each. Events accumulate meanwhile, and
/// all consumers that watch the same events receive the same page. A consumer that is behind the others reads the ring itself, also with pauses.
/// Thread-safe.
/// </remarks>
/// <param name="ring">The events.</param>
/// <param name="time">The clock for the pauses.</param>
/// <param name="stop">Cancelled when the replica stops.</param>
internal sealed class EventDelivery(EventRing ring, TimeProvider time, CancellationToken stop)
{
    private const int EventsMax = 1_000;
    private const int EventsOfPause = 64;
    private const int ServedAtOnce = 16;
    private const int ReturnPart = 5;
    private const int HurryTimes = 4;

    // The consumers are late when more than a third of the events in the ring still wait for delivery. The pauses then become shorter, so that the ring does
    // not drop events before their delivery.
    private const int LatePart = 3;

    private static readonly TimeSpan PauseForEach = TimeSpan.FromMilliseconds(0.6);

    // All consumers are served within this time.
    private static readonly TimeSpan RoundMax = TimeSpan.FromSeconds(1.2);

    // After an idle time, up to this many consumers are served at a faster pace, so that rare events arrive soon.
    private const int CreditMax = 2_000;
    private const int CreditTimes = 10;

    // The longest time for which a reader of old events waits for its turn.
    private static readonly TimeSpan TurnMax = TimeSpan.FromSeconds(2);

    // The resolution of a timer. A shorter pause is not possible.
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(1);

    // Each pause wakes two threads. So shorter pauses are added up until they reach this length.
    private static readonly TimeSpan ServicePauseMin = TimeSpan.FromMilliseconds(8);

    private readonly Lock _sync = new();
    private readonly Dictionary<Topic, HashSet<Waiter>> _waiting = [];

    // A topic is the node or the network that consumers watch. These topics lost their last waiting consumer in the present pass of the loop. They are
    // removed only after the pass, because most consumers wait again by then.
    private readonly List<Topic> _emptied = [];
    private readonly long _begun = time.GetTimestamp();

    // Events before the revision _sorted were assigned to their topics. Events before the revision _served were also delivered.
    private ulong _sorted;
    private ulong _served;
    private TimeSpan _historyFree;
    private double _credit = CreditMax;
    private TimeSpan _creditAt;
    private int _consumers;
    private bool _isRunning;

    /// <summary>Returns the next page for a consumer as soon as there is one.</summary>
    /// <param name="from">The first revision.</param>
    /// <param name="max">The greatest number of events on a page. The first revision is always returned whole, even if it has more events.</param>
    /// <param name="filter">Selects events.</param>
    /// <param name="isPrompt">
    /// True when the consumer only sends the page and waits again, without blocking. Such a consumer continues inside the loop that serves consumers. So
    /// the consumers of a page run one after another, and reuse the text that the first of them made from the page.
    /// </param>
    /// <param name="end">Ends the wait. The page may then be empty, and names the revision from which to continue.</param>
    /// <param name="token">Cancelled when the consumer is gone.</param>
    /// <exception cref="ReplicaUnavailableException">The replica has stopped or is in quarantine.</exception>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<SharedPage> ReadAsync(
        ulong from, int max, WatchFilter filter, bool isPrompt, CancellationToken end, CancellationToken token)
    {
        Interlocked.Increment(ref _consumers);
        try
        {
            while (true)
            {
                if (!end.IsCancellationRequested && TryWait(from, max, filter) is { } waiter)
                {
                    await using (end.UnsafeRegister(static cancelled => ((Waiter)cancelled!).GiveUp(), waiter).ConfigureAwait(false))
                    {
                        var page = await waiter.Task.ConfigureAwait(false);
                        if (!isPrompt || page is null) await default(PoolTurn);
                        if (page is not null) return page;
                    }
                }

                if (ReserveTurn(from, max) is var wait && wait >= PauseMin) await time.PauseAsync(wait, token).ConfigureAwait(false);
                var held = ring.Read(from, max, filter);
                if (held.OldestRevision is not null || !held.Events.IsEmpty || end.IsCancellationRequested) return new(held);

                // After a repair, the state may be older than the last events that were assigned to topics. The consumer then waits for new events.
                if (held.NextRevision == from) await ring.WaitAsync(from, end).AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                from = held.NextRevision;
            }
        }
        finally
        {
            Interlocked.Decrement(ref _consumers);
        }
    }

    // Returns null when events from this revision on were already assigned to topics. The consumer must then read these events from the ring.
    private Waiter? TryWait(ulong from, int max, WatchFilter filter)
    {
        lock (_sync)
        {
            if (!_isRunning)
            {
                _isRunning = true;
                _sorted = ring.NextRevision;
                _ = Task.Run(RunAsync, CancellationToken.None);
            }

            if (from < _sorted) return null;
            var waiter = new Waiter(this, from, max, filter);
            if (!_waiting.TryGetValue(waiter.Topic, out var others)) _waiting.Add(waiter.Topic, others = []);
            others.Add(waiter);
            return waiter;
        }
    }

    // Ends a consumer's wait with an empty page. The page continues after the last delivered event. Later events may already be assigned to topics, but the
    // consumer has not received them.
    private void GiveUp(Waiter waiter)
    {
        lock (_sync)
        {
            if (_waiting.TryGetValue(waiter.Topic, out var others) && others.Remove(waiter))
            {
                if (others.Count == 0) _waiting.Remove(waiter.Topic);
                waiter.Page = new(new([], Math.Max(waiter.From, _served)));
            }
        }

        // The consumer continues on another thread, because this thread may be the one that cancelled the wait.
        ThreadPool.UnsafeQueueUserWorkItem(static ended => ended.Complete(), waiter, preferLocal: false);
    }

    // Readers of old events take turns, so that together they use only a part of one processor.
    private TimeSpan ReserveTurn(ulong from, int max)
    {
        var events = Math.Min((ulong)max, ring.NextRevision - Math.Min(from, ring.NextRevision));
        if (events < EventsOfPause) return TimeSpan.Zero;
        lock (_sync)
        {
            var now = time.GetElapsedTime(_begun);
            var turn = _historyFree > now ? _historyFree : now;
            _historyFree = turn + PauseForEach * events / EventsOfPause;
            return turn - now < TurnMax ? turn - now : TurnMax;
        }
    }

    // Runs while consumers wait. The event objects of a topic are created just before its consumers are served, because objects that live for long are
    // expensive to collect.
    private async Task RunAsync()
    {
        try
        {
            var pause = TimeSpan.Zero;
            while (Next() is { } from)
            {
                await ring.WaitAsync(from, stop).ConfigureAwait(false);
                var count = 0;
                foreach (var (topic, positions) in Sort(from))
                {
                    var served = Take(topic, positions);
                    count += served.Count;
                    pause = await ServeAsync(served, pause).ConfigureAwait(false);
                }

                // The consumers that were served last get time to start their next wait. Without this time, they would have to read the next events from
                // the ring.
                await time.PauseAsync(PauseFor(count, _credit > 0) / ReturnPart, stop).ConfigureAwait(false);
            }
        }
        catch (Exception e)
        {
            Fail(e);
        }
    }

    // Serves consumers, with pauses. Returns the part of the last pause that is still due. The time that the consumers' own code takes inside this method
    // counts as part of the pause.
    private async ValueTask<TimeSpan> ServeAsync(List<Waiter> waiters, TimeSpan pause)
    {
        try
        {
            for (var served = 0; served < waiters.Count;)
            {
                var some = Math.Min(ServedAtOnce, waiters.Count - served);
                var begun = time.GetTimestamp();
                for (var end = served + some; served < end; served++) waiters[served].Complete();
                pause += PauseFor(some, TryTakeCredit(some)) - time.GetElapsedTime(begun);
                if (pause < -ServicePauseMin) pause = -ServicePauseMin;
                if (pause < ServicePauseMin) continue;
                await time.PauseAsync(pause, stop).ConfigureAwait(false);
                pause = TimeSpan.Zero;
            }

            return pause;
        }
        finally
        {
            foreach (var waiter in waiters) waiter.Complete();
        }
    }

    private TimeSpan PauseFor(int served, bool isFast)
    {
        var all = RoundMax / Math.Max(1, Volatile.Read(ref _consumers));
        var pause = served * (all < PauseForEach ? all : PauseForEach);
        if (isFast) pause /= CreditTimes;

        // When the consumers are late, the pause is shorter, so that the ring does not move past them.
        var next = ring.NextRevision;
        var isLate = LatePart * (next - Volatile.Read(ref _sorted)) > next - ring.OldestRevision;
        return isLate ? pause / HurryTimes : pause;
    }

    // Called only by the loop. The credit grows by the number of consumers that the usual pace would have served since the last call.
    private bool TryTakeCredit(int served)
    {
        var now = time.GetElapsedTime(_begun);
        _credit = Math.Min(CreditMax, _credit + (now - _creditAt) / PauseForEach);
        _creditAt = now;
        var isEnough = _credit >= served;
        _credit = Math.Max(_credit - served, -CreditMax);
        return isEnough;
    }

    private ulong? Next()
    {
        lock (_sync)
        {
            _served = _sorted;
            foreach (var topic in _emptied)
            {
                if (_waiting.TryGetValue(topic, out var waiters) && waiters.Count == 0) _waiting.Remove(topic);
            }

            _emptied.Clear();
            _isRunning = _waiting.Count > 0;
            return _isRunning ? _sorted : null;
        }
    }

    private void Fail(Exception e)
    {
        Waiter[] left;
        lock (_sync)
        {
            left = [.. _waiting.Values.SelectMany(static waiters => waiters)];
            _waiting.Clear();
            _isRunning = false;
        }

        var failure = e as ReplicaUnavailableException ?? new("The replica has stopped: watch another one, from the same revision.", e);

        // The consumers continue on other threads, because this thread may be the one that stops the replica.
        foreach (var waiter in left) ThreadPool.UnsafeQueueUserWorkItem(failed => failed.TrySetException(failure), waiter, preferLocal: false);
    }

    // Returns the watched topics, each with the positions of its new events. When some events are gone, the method returns all topics without positions,
    // and the consumers have to read the ring themselves.
    private Dictionary<Topic, List<long>> Sort(ulong from)
    {
        ring.ThrowIfRefused();
        lock (_sync)
        {
            var sorted = new Dictionary<Topic, List<long>>();
            var next = ring.ReadSubjects(from, (position, subjects) =>
            {
                Add(default, position);
                if (subjects.Network is { } network) Add(new(network, null), position);
                Add(new(null, subjects.Node), position);
                if (subjects.Named != subjects.Node) Add(new(null, subjects.Named), position);
                if (subjects.AlsoNamed != subjects.Node && subjects.AlsoNamed != subjects.Named) Add(new(null, subjects.AlsoNamed), position);
            });
            _sorted = next ?? ring.NextRevision;
            return next is null ? _waiting.Keys.ToDictionary(static topic => topic, static _ => new List<long>()) : sorted;

            void Add(Topic topic, long position)
            {
                if (!_waiting.TryGetValue(topic, out var waiters) || waiters.Count == 0) return;
                if (!sorted.TryGetValue(topic, out var positions)) sorted.Add(topic, positions = []);
                positions.Add(position);
            }
        }
    }

    // Removes and returns the consumers of a topic that have to continue. Consumers that watch none of the new events stay.
    private List<Waiter> Take(Topic topic, List<long> positions)
    {
        var events = positions.Count is > 0 and <= EventsMax ? ring.ReadAt(positions) : null;
        lock (_sync)
        {
            var served = new List<Waiter>();
            if (!_waiting.TryGetValue(topic, out var waiting)) return served;
            var page = events is { } read ? new SharedPage(new(read, _sorted)) : null;
            waiting.RemoveWhere(waiter =>
            {
                if (page is not null && !waiter.TryTake(page)) return false;
                served.Add(waiter);
                return true;
            });
            if (waiting.Count == 0) _emptied.Add(topic);
            return served;
        }
    }

    // The key under which a consumer waits: the node if the filter names a node, or else the network. Both are null for consumers of all events.
    private readonly record struct Topic(NetworkId? Network, NodeId? Node);

    // The consumer's code continues inside Complete.
    private sealed class Waiter(EventDelivery delivery, ulong from, int max, WatchFilter filter) : TaskCompletionSource<SharedPage?>
    {
        private readonly bool _wantsAll = filter.Actions.Count == 0 && (filter.Network is null || filter.Node is null);

        public ulong From => from;

        public Topic Topic { get; } = filter.Node is { } node ? new(null, node) : new(filter.Network, null);

        /// <summary>The page for the consumer; null when the consumer has to read the ring itself.</summary>
        public SharedPage? Page { private get; set; }

        public void Complete() => TrySetResult(Page);

        public void GiveUp() => delivery.GiveUp(this);

        /// <summary>
        /// Takes the events that the consumer selects from a page of its topic. Returns false when the page has no such events. When the page has too many
        /// of them, the consumer has to read the ring itself.
        /// </summary>
        public bool TryTake(SharedPage shared)
        {
            var events = shared.Page.Events;
            if (!_wantsAll || shared.HasRecordsOfRequests || events[0].Revision < from)
                events = events.RemoveAll(applied => applied.Revision < from || !filter.Selects(applied));
            if (events.IsEmpty) return false;
            Page = events.Length > max ? null : events == shared.Page.Events ? shared : new(shared.Page with { Events = events });
            return true;
        }
    }
}

/// <summary>A page of events that many watchers may receive. It stores the responses that are made from it, so each response is made only once.</summary>
internal sealed class SharedPage(EventPage page)
{
    /// <summary>True when the page has events that an empty filter does not select.</summary>
    public bool HasRecordsOfRequests { get; } = page.Events.Any(static applied => applied.Event is RequestRecorded);

    public EventPage Page { get; } = page;

    /// <summary>The events as text; null until the first watcher needs it.</summary>
    public byte[]? Text { get; set; }

    /// <summary>The whole response to a request without a call number; null until the first such request.</summary>
    public byte[]? Answer { get; set; }

    /// <summary>The whole response for a watcher that receives further pages without a request.</summary>
    public byte[]? FollowedAnswer { get; set; }
}
