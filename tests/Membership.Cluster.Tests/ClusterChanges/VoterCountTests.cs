using Membership.Cluster.Tests.Replicas;
using Membership.Replication;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.ClusterChanges;

/// <summary>A cluster has up to five voters. More than three need state version 6.</summary>
[Trait("Category", "Extended")]
public sealed class VoterCountTests(ITestOutputHelper output)
{
    private static readonly Limits Former = Limits.Production with { NewestStateVersion = 5 };

    [Fact]
    public async Task One_grows_to_five_and_shrinks_again_under_load()
    {
        await using var group = new ReplicaGroup(output, 1);
        var first = await group.StartAsync("r1");
        var (acknowledged, isOver) = (0, false);
        var load = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => Task.Run(async () =>
        {
            while (!Volatile.Read(ref isOver))
            {
                Assert.True((await first.RegisterAsync()).IsOk);
                Interlocked.Increment(ref acknowledged);
            }
        })));

        string[] others = ["r2", "r3", "r4", "r5"];
        foreach (var id in others)
        {
            var address = group.NewReplica(id, group.AddressOf("r1"));
            await group.StartAsync(id, bootstrap: false);
            await ChangeAsync(() => first.AddReplicaAsync(address));
            var before = Volatile.Read(ref acknowledged);
            Assert.InRange((await group[id].ReadAsync()).NodeCount, before, int.MaxValue);
        }

        Assert.Equal(5, ReplicaReport.ToleranceOf(await first.ClusterStatusAsync())?.Voters);
        foreach (var id in others)
        {
            await ChangeAsync(() => first.RemoveReplicaAsync(id));
            await group.KillAsync(id);
        }

        Volatile.Write(ref isOver, true);
        await load;
        Assert.Equal(acknowledged, (await first.ReadAsync()).NodeCount);
        Assert.Equal(new(1, 1), ReplicaReport.ToleranceOf(await first.ClusterStatusAsync()));

        async Task ChangeAsync(Func<Task> change)
        {
            await Wait.UntilAcceptedAsync(change, e => e is ClusterChangeException { Code: Code.NotCaughtUp }, "the change");
            var goal = Volatile.Read(ref acknowledged) + 20;
            await group.UntilAsync(() => load.IsFaulted || Volatile.Read(ref acknowledged) >= goal, "further changes");
        }
    }

    [Fact]
    public async Task A_fourth_voter_needs_the_new_release_on_every_replica()
    {
        HashSet<string> former = ["r3", "r4"];
        await using var group = new ReplicaGroup(output, 3);
        group.Configure = options => options.Limits = former.Contains(options.ReplicaId) ? Former : Limits.Production;
        await group.StartAllAsync();
        var fourth = group.NewReplica("r4", group.AddressOf("r1"));
        await group.StartAsync("r4", bootstrap: false);
        await AssertRefusedAsync(Code.TooManyVoters, "upgrade every voter");

        await UpgradeAsync("r3");
        await group.UntilAsync(() => group.Addresses.All(voter => group[voter.Id].Status.StateVersion >= 6), "the version to rise");
        await AssertRefusedAsync(Code.ReplicaNotReady, "upgrade it first");

        await UpgradeAsync("r4");
        await Wait.UntilAcceptedAsync(() => group["r1"].AddReplicaAsync(fourth), e => e is ClusterChangeException { Code: Code.ReplicaNotReady }, "the add");
        Assert.Equal(ReplicaRole.Follower, group["r4"].Status.Role);

        async Task UpgradeAsync(string id)
        {
            await group.StopAsync(id);
            former.Remove(id);
            await group.StartAsync(id, bootstrap: false);
        }

        async Task AssertRefusedAsync(Code code, string remedy)
        {
            var refused = await Assert.ThrowsAsync<ClusterChangeException>(() => group["r1"].AddReplicaAsync(fourth));
            Assert.Equal(code, refused.Code);
            Assert.Contains(remedy, refused.Message, StringComparison.Ordinal);
        }
    }

    [Fact]
    public async Task A_sixth_voter_is_refused()
    {
        await using var group = new ReplicaGroup(output, 5);
        await group.StartAllAsync();
        var sixth = group.NewReplica("r6", group.AddressOf("r1"));
        var follower = await group.FollowerAsync();
        Assert.Equal(Code.TooManyVoters, (await Assert.ThrowsAsync<ClusterChangeException>(() => follower.AddReplicaAsync(sixth))).Code);
    }

    [Fact]
    public async Task Five_do_not_found_a_cluster_with_a_replica_of_a_former_release()
    {
        await using var group = new ReplicaGroup(output, 5) { Configure = options => options.Limits = options.ReplicaId == "r5" ? Former : Limits.Production };

        // A former release refuses to found a cluster of five, so it can only run without that option.
        await Task.WhenAll(group.Addresses.Select(address => group.StartAsync(address.Id, bootstrap: address.Id != "r5")));
        await group.UntilAsync(
            () => group.Running.SkipLast(1).All(replica => replica.Status.MissingVote?.Contains("for: r5.", StringComparison.Ordinal) is true),
            "all to wait for r5");
        Assert.All(group.Running, replica => Assert.Equal(ReplicaRole.Standby, replica.Status.Role));
    }

    [Theory]
    [InlineData(2)]
    [InlineData(4)]
    [InlineData(6)]
    [InlineData(7)]
    public async Task Other_numbers_cannot_found_a_cluster(int count)
    {
        await using var group = new ReplicaGroup(output, count);
        var refused = await Assert.ThrowsAnyAsync<ArgumentException>(() => group.StartAsync("r1"));
        Assert.Contains("one, three or five", refused.Message, StringComparison.Ordinal);
    }
}
