using Membership.Simulator.Cluster;
using Membership.Simulator.Rules;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>The watches, the subscription and the guests of a run. The last two add changes, so only some runs have them.</summary>
internal sealed class EventUsers
{
    private readonly SimulatedCluster _cluster;
    private readonly EventRecord _record;
    private readonly GuestRules _guests;
    private readonly Watch[] _watches;
    private readonly Subscribers? _subscribers;

    /// <summary>Must be called before the first replica starts.</summary>
    public EventUsers(SimulatedCluster cluster)
    {
        (_cluster, _record) = (cluster, new(cluster));
        _guests = new(cluster, _record);
        var actions = new HashSet<string> { "network.joined", "network.left", "invite.created" };
        _watches = [new(cluster, _record, _guests, new()), new(cluster, _record, _guests, new() { Actions = actions })];
        if (!cluster.Chance.OneIn(5)) return;
        _subscribers = new(cluster, _record, _guests);
        cluster.Starting += life => cluster.RunBeside(() => _subscribers.RunAsync(life));
    }

    /// <summary>Starts the watches, which last as long as the run. Invites guests until the given time.</summary>
    public Task RunAsync(Client client, Keys keys, TimeSpan until)
    {
        foreach (var watch in _watches) _cluster.RunBeside(watch.RunAsync);
        return _cluster.Chance.OneIn(3) ? new Guests(_cluster, client, keys, _guests).RunAsync(until) : Task.CompletedTask;
    }

    /// <summary>Waits until everything with an end has expired, and the events until then were delivered.</summary>
    /// <exception cref="ViolationException">This takes too long, or the state does not match the events.</exception>
    public async Task FinishAsync(Client client)
    {
        await WaitAsync(
            () => !_guests.AwaitsExpiry || (_cluster.Leader?.Life is { Serves: true } leader && _guests.AreAllDeferred(leader.Replica.State)),
            "A guest does not expire.");
        _guests.Check(await client.ReadAsync());
        var count = _record.Events.Count;
        await WaitAsync(() => _watches.All(watch => watch.HasPassed(count)), "A watch does not receive all events.");
        await WaitAsync(() => _subscribers is null || _subscribers.Handled >= count, "The subscription does not receive all events.");
        if (_subscribers is null) return;

        // A request with an unknown outcome may still take effect, so the table is compared with a state whose events are all handled.
        var state = await client.ReadAsync();
        await WaitAsync(() => _subscribers.Handled >= _record.PositionOf(state.Revision + 1), "The subscription does not receive the last events.");
        if (_record.PositionOf(state.Revision + 1) == _record.Events.Count) _subscribers.Table.Require(state);
    }

    // After a clock jump, cluster time can stand still for 10 s.
    private async Task WaitAsync(Func<bool> isDone, string violation)
    {
        var limit = _cluster.Time.Now + TimeSpan.FromSeconds(25);
        while (!isDone())
        {
            if (_cluster.Time.Now > limit) throw new ViolationException(violation);
            await _cluster.WaitAsync(10, 50);
        }
    }
}
