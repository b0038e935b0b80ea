using Membership.Replication;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;

namespace Membership.Simulator.Actors;

/// <summary>Adds the readers, wipes them, and removes and adds them again. It does not wait for the changes of the voters.</summary>
internal sealed class ReaderOperator(SimulatedCluster cluster, Operator voters)
{
    /// <summary>Changes the readers until the given time. All readers are listed and installed when the method returns.</summary>
    public Task RunAsync(TimeSpan until) => Task.WhenAll(cluster.Readers.Select(async reader =>
    {
        // A late reader may need a snapshot.
        await cluster.WaitAsync(0, cluster.Chance.Pick(100, 4_000));
        await AddAsync(reader);
        while (true)
        {
            var pause = cluster.Chance.Ms(0, 8_000);
            if (cluster.Time.Now + pause >= until) return;
            await cluster.WaitAsync(pause);
            if (cluster.Chance.OneIn(2)) Wipe(reader);
            else await RenewAsync(reader);
        }
    }));

    // A reader can start before or after its addition.
    private async Task AddAsync(Machine reader)
    {
        var startsFirst = cluster.Chance.OneIn(2);
        if (startsFirst) Install(reader);
        await voters.RepeatAsync($"add the reader {reader}", replica => replica.AddReaderAsync(reader.Address));
        if (!startsFirst) Install(reader);
        cluster.Trace.Count("added readers");
    }

    private void Wipe(Machine reader)
    {
        cluster.Trace.Write("OPERATOR", $"{reader} loses its folder");
        cluster.Trace.Count("wiped readers");
        Install(reader);
    }

    // The next reader with this id finds the removal in the log, and must not stop there.
    private async Task RenewAsync(Machine reader)
    {
        reader.IsDismissed = true;
        await voters.RepeatAsync($"remove the reader {reader}", replica => RemoveAsync(replica, reader));
        cluster.Trace.Count("removed readers");
        await cluster.WaitAsync(0, 1_000);
        reader.Retire();
        reader.IsDismissed = false;
        await AddAsync(reader);
    }

    private static async Task RemoveAsync(MembershipReplica replica, Machine reader)
    {
        try
        {
            await replica.RemoveReplicaAsync(reader.Id);
        }
        catch (ClusterChangeException e) when (e.Code == Code.ReplicaNotFound)
        {
            // An earlier attempt has succeeded.
        }

        if ((await replica.ReadAsync()).Readers.Any(listed => listed.Id == reader.Id))
            throw new ViolationException($"The cluster has answered the removal of the reader {reader}, and still lists it.");
    }

    // A reader that has missed the replacement of all voters finds the new ones only in its options.
    private void Install(Machine reader)
    {
        var known = cluster.Setting.ChangesVoters ? cluster.Machines : cluster.Machines.Take(cluster.Setting.Founders);
        reader.Install([reader, .. known.Union(reader.Source is { } source ? [source] : [])], bootstrap: false);
    }
}
