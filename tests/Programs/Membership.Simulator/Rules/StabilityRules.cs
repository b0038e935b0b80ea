using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Rules;

/// <summary>The rule that brief faults cause no election, in an idle, a quiet or a busy cluster.</summary>
internal sealed class StabilityRules(SimulatedCluster cluster)
{
    private ulong _session = 2_000_000;

    /// <summary>Causes brief faults in a healthy cluster.</summary>
    /// <exception cref="ViolationException">The leadership has ended.</exception>
    public async Task CheckAsync(Machine leader, Func<BriefFaults, Task> cause)
    {
        var voters = cluster.Machines.Where(machine => machine.IsInUse).ToList();
        var term = leader.Life!.Engine!.Term;

        // Long usual delays would leave no part of the timeouts for the faults.
        var usual = cluster.Setting;
        cluster.Setting = usual with { NetworkMsMax = int.Min(usual.NetworkMsMax, 5), WriteMsMax = int.Min(usual.WriteMsMax, 10) };
        var ended = new TaskCompletionSource();
        var load = LoadAsync(voters, ended.Task);
        await cluster.WaitAsync(100, 300);
        await cause(new(cluster, voters, leader));

        // A leader gives way some timeouts after the cause.
        await cluster.WaitAsync(2_000, 2_500);
        if (cluster.Leader != leader || voters.Exists(machine => machine.Life!.Engine!.Term != term))
            throw new ViolationException($"Brief faults have ended the leadership of {leader} in term {term}.");
        ended.SetResult();
        await load;
        cluster.Setting = usual;
    }

    private Task LoadAsync(List<Machine> voters, Task until) => cluster.Chance.Next(4) switch
    {
        0 => Task.CompletedTask,
        1 => ChangeAsync(cluster.Chance.Pick(voters), cluster.Chance.Ms(500, 1_000), until),
        2 => ChangeAsync(cluster.Chance.Pick(voters), cluster.Chance.Ms(20, 100), until),
        _ => Task.WhenAll(voters.Select(machine => new Probe(machine, ++_session, cluster.Chance.Pick(8_000, 80_000)).RunAsync(until))),
    };

    private async Task ChangeAsync(Machine machine, TimeSpan pause, Task until)
    {
        var session = ++_session;
        for (var sequence = 1UL; !until.IsCompleted; sequence++)
        {
            var proposal = new Proposal(new(session, sequence), default, Actor.Admin(), Probe.Change);
            _ = await machine.CallAsync(replica => replica.ProposeAsync(proposal));
            await cluster.WaitAsync(pause);
        }
    }
}
