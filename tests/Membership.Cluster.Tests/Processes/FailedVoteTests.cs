using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>A replica process whose disk cannot store a vote.</summary>
[Trait("Category", "Slow")]
public sealed class FailedVoteTests
{
    [StraceFact]
    public async Task A_replica_that_cannot_store_its_vote_stops_and_recovers_at_the_next_start()
    {
        await using var cluster = await PeerCluster.StartAsync("failed-vote");
        await using var load = await Load.StartAsync(cluster, workers: 4);
        await load.WaitForAcknowledgementsAsync(20);
        var leader = await cluster.LeaderAsync();
        var follower = cluster.Ids.First(id => id != leader);
        var (process, others) = (cluster.ProcessOf(follower), cluster.Ids.Where(id => id != follower).ToArray());
        await using (await HeldWrites.FailAsync(process.Id, VoteOf(cluster, follower)))
        {
            // An election may have made the follower the leader. Without the others, it does not lead in any case.
            await cluster.KillAsync(others);
            await cluster.WaitForPeersAsync(all => process.HasExited || all.Any(status => status is { IsLeader: false }), "a replica without a leader");

            // No leader can be elected without this replica's vote, so it must vote or stand for election.
            cluster.Restart(others[0]);
            Assert.Equal(ReplicaExitCode.TryAgain, await process.Exit.WaitAsync(Wait.Limit));
        }

        cluster.Restart(others[1]);
        cluster.Restart(follower);
        await load.WaitForAcknowledgementsAsync(20);
        await load.StopAsync();
        Assert.Empty(load.Violations);
        await cluster.AssertEqualDigestsAsync();
    }

    private static string VoteOf(PeerCluster cluster, string id) => Replication.Storage.VoteFile.PathIn(Path.Combine(cluster.DataOf(id), "log"));
}
