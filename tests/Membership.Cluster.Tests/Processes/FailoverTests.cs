using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>The main guarantees on real processes, sockets, timers and disks. The other tests of this folder are longer, and run in the slow tier.</summary>
public sealed class FailoverTests
{
    private const int Workers = 16;
    private const int Acknowledgements = 100;

    [Fact]
    public async Task A_killed_leader_is_replaced_restarts_and_installs_a_snapshot()
    {
        await using var cluster = await PeerCluster.StartAsync("failover", "--snapshot-bytes", "65536");
        await using var load = await Load.StartAsync(cluster, Workers);
        await load.WaitForAcknowledgementsAsync(Acknowledgements);
        var killed = await cluster.LeaderAsync();
        await cluster.KillAsync(killed);
        await load.WaitForAcknowledgementsAsync(Acknowledgements);

        // After three snapshots, the others no longer have the entries that the killed replica lacks. Large entries fill the log fastest.
        foreach (var other in cluster.Ids.Where(id => id != killed))
        {
            for (var snapshots = new HashSet<string>(); snapshots.Count < 4; snapshots.UnionWith(SnapshotsOf(cluster, other)))
                _ = await cluster.Client.SendAsync(cluster.Client.Make(Actor.Admin(), new SetExprPolicy(new(9), new byte[30_000])));
        }

        cluster.Restart(killed);
        await load.StopAsync();
        Assert.Empty(load.Violations);
        await cluster.AssertEqualDigestsAsync();
        await cluster.LoggedAsync(killed, "Installed the snapshot");
    }

    private static string[] SnapshotsOf(PeerCluster cluster, string id) => Directory.GetFiles(Path.Combine(cluster.DataOf(id), "snapshots"), "*.snapshot");
}
