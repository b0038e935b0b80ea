using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>A follower acknowledges an entry only when the entry is on its disk.</summary>
public sealed class FollowerFlushTests : IDisposable
{
    private readonly TestFolder folder = new();
    private readonly ListStateMachine machine = new();

    public void Dispose() => folder.Dispose();

    [FactNeeding(Needs.Unix)]
    public async Task Durable_follower_acknowledges_after_fsync()
    {
        await using var log = Logs.Durable(folder["log"], machine);
        await log.SetTermAsync(1);
        machine.Stall.Hold();

        var append = log.FollowAsync(1, 1);
        await machine.Stall.Holding.WaitAsync(Logs.Soon);
        Assert.False(append.IsCompleted);
        Assert.NotNull(log.WriteInProgress);

        machine.Stall.Release();
        await append.WaitAsync(Logs.Soon);
        Assert.Null(log.WriteInProgress);
        Assert.True(log.LastFlush > TimeSpan.Zero);
        await using var afterKill = Logs.Durable(folder.Image(folder["log"]), new ListStateMachine());
        Assert.Equal(1, afterKill.LastEntryIndex);
    }

    [FactNeeding(Needs.Unix)]
    public async Task A_commit_waits_for_the_followers_disks()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        await leader.ReplicateAsync("before");
        var followers = cluster.Others(leader);
        foreach (var follower in followers)
        {
            await Wait.UntilAsync(() => follower.Machine.Payloads.Contains("before"), "the followers to apply");
            follower.Machine.Stall.Hold();
        }

        _ = leader.ReplicateAsync("held");
        await Task.WhenAll(followers.Select(follower => follower.Machine.Stall.Holding)).WaitAsync(Logs.Soon);
        Assert.DoesNotContain("held", leader.Machine.Payloads);
    }
}
