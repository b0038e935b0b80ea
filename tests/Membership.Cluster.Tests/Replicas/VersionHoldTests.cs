using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Membership.State;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>A voter with <see cref="MembershipReplicaOptions.HoldStateVersion"/> keeps the cluster at that version.</summary>
public sealed class VersionHoldTests(ITestOutputHelper output)
{
    private const uint Held = 8;

    [Trait("Category", "Slow")]
    [Fact]
    public async Task One_voter_holds_the_cluster_also_while_it_is_down()
    {
        await using var group = new ReplicaGroup(output, 3) { Configure = options => options.HoldStateVersion = options.ReplicaId == "r3" ? Held : null };
        await group.StartAllAsync();
        Assert.Equal([null, null, Held], (await group["r1"].ClusterStatusAsync()).Select(report => report.HeldStateVersion));
        foreach (var leader in new[] { "r3", "r1" })
        {
            await group["r1"].TransferLeadershipAsync(leader);
            await AssertHeldAsync();
        }

        await group.StopAsync("r3");
        await AssertHeldAsync();

        group.Configure = null;
        await group.StartAsync("r3");
        await Wait.UntilAsync(() => group.Running.All(replica => replica.State is { Version: MembershipState.NewestVersion, FoundingId: not 0 }), "the rise");

        async Task AssertHeldAsync()
        {
            await Task.Delay(2 * Replication.Requests.VersionUpgrade.Period);
            await group.AgreeAsync((await group["r1"].RegisterAsync()).Revision);
            Assert.All(group.Running, replica => Assert.Equal((Held, 0ul), (replica.State.Version, replica.State.FoundingId)));
        }
    }

    [Fact]
    public async Task A_late_hold_leaves_the_version_and_the_replica_serves()
    {
        await using var group = new ReplicaGroup(output, 1);
        await group.StartAllAsync();
        await group.StopAsync("r1");
        group.Configure = options => options.HoldStateVersion = Held;
        var replica = await group.StartAsync("r1");
        Assert.True((await replica.RegisterAsync()).IsOk);
        Assert.Equal((MembershipState.NewestVersion, Held), (replica.Status.StateVersion, replica.Status.HeldStateVersion));
    }

    [Theory]
    [InlineData(0u)]
    [InlineData(Held - 1)]
    [InlineData(MembershipState.NewestVersion + 1)]
    public async Task A_version_without_a_way_back_is_refused(uint version)
    {
        await using var group = new ReplicaGroup(output, 1) { Configure = options => options.HoldStateVersion = version };
        var refusal = await Assert.ThrowsAsync<ArgumentException>(() => group.StartAsync("r1"));
        Assert.Contains(nameof(MembershipReplicaOptions.HoldStateVersion), refusal.Message, StringComparison.Ordinal);
    }
}
