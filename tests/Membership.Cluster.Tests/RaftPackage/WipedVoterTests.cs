using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>A node that restarts with an empty folder under its old address has forgotten what it acknowledged.</summary>
[Trait("Category", "Slow")]
public sealed class WipedVoterTests
{
    [Fact]
    public async Task Wiped_voter_helps_to_elect_a_leader_that_lacks_an_acknowledged_entry()
    {
        await using var cluster = await TestCluster.StartAsync(3);
        var leader = await cluster.LeaderAsync();
        await leader.ReplicateAsync("known to all");
        var wiped = cluster.Others(leader)[0];
        var behind = cluster.Others(leader, wiped)[0];
        await Wait.UntilAsync(() => behind.Machine.Payloads.Contains("known to all"), "all to apply");
        await behind.StopAsync();
        await leader.ReplicateAsync("acknowledged");
        await leader.StopAsync();
        await wiped.StopAsync();

        Directory.Delete(wiped.Folder, recursive: true);
        await wiped.StartAsync(cluster.Addresses);
        await behind.StartAsync(cluster.Addresses);
        var next = await behind.LeadAsync();
        await next.ReplicateAsync("after");

        Assert.DoesNotContain("acknowledged", next.Machine.Payloads);
    }
}
