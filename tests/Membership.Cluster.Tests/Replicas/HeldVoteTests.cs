using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>A disk that does not store a vote. The test traces this process, which slows all of its threads.</summary>
[Collection(Alone.Name)]
public sealed class HeldVoteTests(ITestOutputHelper output)
{
    [Trait("Category", "Slow")]
    [StraceFact]
    public async Task A_vote_that_the_disk_does_not_store_counts_as_a_pause()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var follower = await group.FollowerAsync();
        var vote = VoteFile.PathIn(Path.Combine(group.FolderOf(follower.Status.ReplicaId), "log"));
        await using var held = await HeldWrites.BeginAsync(Environment.ProcessId, TimeSpan.FromSeconds(30), vote);

        // All remaining replicas have to store the next term.
        await group.StopAsync(leader.Status.ReplicaId);
        await Wait.UntilAsync(() => follower.Status.DiskPause >= TimeSpan.FromSeconds(2), "the pause to be named with its length");
        var health = await follower.CheckReadyAsync();
        Assert.Matches(@"disk_answers: The disk has not responded for [2-9]\.\d s", health.Description);
    }
}
