using System.Globalization;
using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>A replica process whose disk cannot store a vote.</summary>
[Trait("Category", "Slow")]
[Trait("Category", "Heavy")]
public sealed class FailedVoteTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    [StraceFact]
    public async Task A_replica_that_cannot_store_its_vote_stops_and_recovers_at_the_next_start()
    {
        await using var cluster = await ProcessCluster.StartAsync("failed-vote");
        await using var load = await Load.StartAsync(cluster, workers: 4);
        await load.WaitForAcknowledgementsAsync(20, Limit);
        var leader = await cluster.Client.FindLeaderAsync();
        Assert.NotNull(leader);
        var follower = cluster.Ids.First(id => id != leader);
        var process = cluster.ProcessIdOf(follower).ToString(CultureInfo.InvariantCulture);
        await using (await HeldWrites.FailAsync(cluster.ProcessIdOf(follower), VoteOf(cluster, follower)))
        {
            // No leader can be elected without this replica's vote, so it must vote or stand for election.
            await cluster.KillAsync(leader);
            await Wait.UntilAsync(() => !Directory.Exists(Path.Combine("/proc", process)), "the replica to stop", Limit);
        }

        Assert.Equal(ReplicaExitCode.TryAgain, cluster.ExitCodeOf(follower));
        cluster.Restart(leader);
        cluster.Restart(follower);
        await load.WaitForAcknowledgementsAsync(20, Limit);
        await load.StopAsync();
        Assert.Empty(load.Violations);
        Assert.Single((await cluster.WaitForEqualDigestsAsync(Limit)).Distinct());
    }

    private static string VoteOf(ProcessCluster cluster, string id) => Membership.Replication.Storage.VoteFile.PathIn(Path.Combine(cluster.FolderOf(id), "log"));
}
