using Membership.Replication;
using Membership.Simulator.Cluster;

namespace Membership.Simulator.Actors;

/// <summary>Founds the cluster and changes it, as the manual says. The operator repeats each change until it is done, and makes one change at a time.</summary>
internal sealed class Operator(SimulatedCluster cluster)
{
    private readonly List<Machine> _voters = [.. cluster.Machines.Take(cluster.Setting.Founders)];

    /// <summary>The change in progress; null when there is none.</summary>
    public string? Doing { get; private set; }

    public Task FoundAsync() => Task.WhenAll(_voters.Select(async (machine, index) =>
    {
        if (index > 0) await cluster.WaitAsync(0, 100);
        machine.Install(_voters, bootstrap: true);
    }));

    /// <summary>Makes changes until the given time, and completes the last one.</summary>
    public async Task RunAsync(TimeSpan until)
    {
        var chance = cluster.Chance;
        while (true)
        {
            await cluster.WaitAsync(0, 2_000);
            if (cluster.Time.Now >= until) return;
            if (!cluster.Setting.ChangesVoters || (_voters.Count > 1 && chance.OneIn(5))) await HandOverAsync(chance.Pick(_voters));
            else if (_voters.Count > 1 && chance.OneIn(3)) await ReplaceAsync(chance.Pick(_voters));
            else await ResizeAsync(_voters.Count == 3 ? chance.Pick(1, 5, 5, 5) : 3);
        }
    }

    /// <summary>Repeats a change at random voters until it is done.</summary>
    public async Task RepeatAsync(string change, Func<MembershipReplica, Task> run)
    {
        while (!await TryAsync(change, run)) await cluster.WaitAsync(10, 200);
    }

    /// <summary>Gives a voter that has lost its folder its vote back.</summary>
    public async Task RejoinAsync(Machine machine)
    {
        await RemoveAsync(machine);
        await AddAsync(machine);
    }

    private async Task HandOverAsync(Machine successor)
    {
        if (await TryAsync($"hand over to {successor}", replica => replica.TransferLeadershipAsync(successor.Id))) cluster.Trace.Count("hand-overs");
    }

    private async Task ResizeAsync(int count)
    {
        while (_voters.Count < count)
        {
            var machine = cluster.Chance.Pick([.. cluster.Machines.Except(_voters)]);
            machine.Install([machine, .. _voters], bootstrap: false);
            await AddAsync(machine);
        }

        while (_voters.Count > count)
        {
            var machine = cluster.Chance.Pick(_voters);
            await RemoveAsync(machine);
            await cluster.WaitAsync(0, cluster.Chance.Pick(10, 1_000));
            machine.Retire();
        }
    }

    // The wiped replica runs for a while under its old id. An operator may even have left Bootstrap set.
    private async Task ReplaceAsync(Machine machine)
    {
        cluster.Trace.Write("OPERATOR", $"{machine} loses its folder");
        cluster.Trace.Count("wiped replicas");
        machine.Install(_voters, bootstrap: cluster.Chance.OneIn(2));
        await cluster.WaitAsync(0, 2_000);
        await RejoinAsync(machine);
    }

    private async Task AddAsync(Machine machine)
    {
        await RepeatAsync($"add {machine}", replica => replica.AddReplicaAsync(machine.Address));
        _voters.Add(machine);
        cluster.Trace.Count("added voters");
    }

    private async Task RemoveAsync(Machine machine)
    {
        await RepeatAsync($"remove {machine}", replica => replica.RemoveReplicaAsync(machine.Id));
        _voters.Remove(machine);
        cluster.Trace.Count("removed voters");
    }

    private async Task<bool> TryAsync(string change, Func<MembershipReplica, Task> run)
    {
        var machine = cluster.Chance.Pick(_voters);
        cluster.Trace.Write("OPERATOR", Doing = $"{change}, at {machine}");
        var result = await machine.CallAsync(async replica =>
        {
            try
            {
                await run(replica);
                return "done";
            }
            catch (Exception e) when (e is ClusterChangeException or ReplicaUnavailableException)
            {
                return e.Message;
            }
        });
        cluster.Trace.Write("OPERATOR", $"{change}: {result ?? "no answer"}");
        await cluster.WaitAsync(TimeSpan.Zero);
        Doing = null;
        return result == "done";
    }
}
