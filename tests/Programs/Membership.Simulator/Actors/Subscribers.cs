using Membership.Events;
using Membership.Replication.Jobs;
using Membership.Simulator.Cluster;
using Membership.Simulator.Rules;
using Membership.Simulator.World;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Simulator.Actors;

/// <summary>
/// Runs one subscription on every replica, as a host does. Each leader must deliver the events in order from the stored cursor on. No event may be left out,
/// unless a gap reports it. No leader may begin a call after its successor has begun one.
/// </summary>
internal sealed class Subscribers(SimulatedCluster cluster, EventRecord record, GuestRules guests)
{
    private const string Name = "simulated";

    private readonly Dictionary<string, int> _positions = [];
    private readonly Dictionary<int, string> _ids = [];
    private long _term;

    /// <summary>The number of events of the record that were handled, or reported in a gap.</summary>
    public int Handled { get; private set; }

    /// <summary>The read model that the subscriber keeps.</summary>
    public MemberTable Table { get; } = new();

    /// <summary>Delivers events whenever this replica leads.</summary>
    public async Task RunAsync(Life life)
    {
        await life.Started.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!life.Serves) return;
        var retries = new JobRetries(Name, life.Replica.Meter, life.Process, NullLogger.Instance);
        await life.Replica.RunAsLeaderAsync(leadership => retries.RunAsync(() => DeliverAsync(leadership), leadership.Ended));

        Task DeliverAsync(Leadership leadership)
        {
            var subscriber = new Subscriber(this, life, life.Replica.Read(Name, SubscriptionCursor.Read).Next ?? 0);
            return new Subscription(life.Replica, leadership, new(), retries, call => call(subscriber), life.Process).RunAsync();
        }
    }

    private void BeginCall(Life life, long term)
    {
        if (term < _term) throw new ViolationException($"{life.Machine} begins a delivery of term {term} after one of term {_term}.");
        _term = term;
    }

    // A later cursor may have been on its way when the delivery began.
    private int Begin(Life life, ulong cursor, ulong revision)
    {
        var position = record.PositionOf(revision);
        if (revision < cursor || position > Handled)
            throw new ViolationException($"The subscription at {life.Machine} begins at revision {revision}, with the cursor {cursor} and {Handled} handled events.");
        if (position < Handled) cluster.Trace.Count("subscriptions with repeats");
        return position;
    }

    private int Accept(Life life, int position, Delivery delivery)
    {
        record.Require(position, delivery.Applied, $"The subscription at {life.Machine}");
        _ids.TryAdd(position, delivery.Id);
        _positions.TryAdd(delivery.Id, position);
        if (_ids[position] != delivery.Id || _positions[delivery.Id] != position) throw new ViolationException($"The id {delivery.Id} does not identify its event.");
        cluster.Trace.Count("subscribed events");
        return Pass(position + 1);
    }

    private int Accept(Life life, int position, DeliveryGap gap)
    {
        if (record.PositionOf(gap.FromRevision) != position || gap.State.Revision < gap.FromRevision)
            throw new ViolationException($"The subscription at {life.Machine} reports a gap from revision {gap.FromRevision} to {gap.State.Revision} after {position} events.");
        guests.Check(gap.State);
        cluster.Trace.Count("gaps in subscriptions");
        return Pass(record.PositionOf(gap.State.Revision + 1));
    }

    private int Pass(int position)
    {
        Handled = int.Max(Handled, position);
        return position;
    }

    /// <summary>The subscriber of one leadership. It is sometimes slow, and sometimes fails.</summary>
    private sealed class Subscriber(Subscribers all, Life life, ulong cursor) : ISubscriber
    {
        private readonly SimulatedCluster _cluster = life.Machine.Cluster;
        private int? _position;

        public async Task HandleAsync(Delivery delivery, CancellationToken cancel)
        {
            _cluster.Check(() => all.BeginCall(life, delivery.Term));
            var state = life.Replica.State;
            if (_cluster.Chance.OneIn(10)) await Task.Delay(_cluster.Chance.Ms(1, 200), life.Process, CancellationToken.None);
            if (_cluster.Chance.OneIn(50)) throw new InvalidOperationException("The subscriber fails.");
            if (!all.Table.TryCopy(delivery.History, delivery.Term, delivery.Event.ChangedMembers(), state)) _cluster.Trace.Count("fenced deliveries");
            _cluster.Check(() => _position = all.Accept(life, _position ?? all.Begin(life, cursor, delivery.Applied.Revision), delivery));
        }

        public Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel)
        {
            _cluster.Check(() => all.BeginCall(life, gap.Term));
            all.Table.TryCopy(gap.History, gap.Term, [Scope.Cluster], gap.State);
            _cluster.Check(() => _position = all.Accept(life, _position ?? all.Begin(life, cursor, gap.FromRevision), gap));
            return Task.CompletedTask;
        }
    }
}
