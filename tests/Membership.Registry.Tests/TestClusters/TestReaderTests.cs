using Membership.Client;
using Membership.Protocol.Requests;
using Membership.Testing;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>The readers of a test cluster, and the age that their clients see.</summary>
[Trait("Category", "Extended")]
public sealed class TestReaderTests
{
    private static readonly QueryOptions Stale = new() { Consistency = Consistency.Stale };

    [Fact]
    public async Task A_reader_serves_clients_and_says_how_old_a_stale_answer_is()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(3);
        var node = await cluster.AddNodeAsync();
        var reader = await cluster.AddReaderAsync();
        Assert.Equal([reader], cluster.Readers);
        Assert.Equal(2, cluster.Followers.Count);
        (await reader.Client.CreateNetworkAsync(new() { Creator = node, Name = "ops" })).Require();
        Assert.True(await reader.Client.GetNodeAsync(node) is { IsDone: true, Age: null });
        Assert.True(await cluster.Client.GetNodeAsync(node, Stale) is { IsDone: true, Age: null });

        await reader.CutOffAsync();
        await cluster.AdvanceAsync(TimeSpan.FromHours(1));
        var stale = await reader.Client.GetNodeAsync(node, Stale);
        Assert.InRange(stale.Age!.Value, TimeSpan.FromHours(1), TimeSpan.FromHours(2));
        Assert.Equal(Code.Ok, (await reader.Client.GetNodeAsync(node, Stale with { MaxLagMs = 7_200_000 })).Code);
        Assert.Equal(Code.Unavailable, (await reader.Client.GetNodeAsync(node, Stale with { MaxLagMs = 60_000 })).Code);
        Assert.Equal(Code.Unavailable, (await reader.Client.GetNodeAsync(node)).Code);

        await cluster.HealAsync();
        await cluster.Leader.KillAsync();
        await reader.RestartAsync();
        Assert.Equal(Code.Ok, (await reader.Client.GetNodeAsync(node)).Code);
        Assert.Equal(cluster.Leader.Id, reader.Replica.Status.Leader);
    }

    [Fact]
    public async Task A_state_that_was_kept_for_pages_has_its_own_age()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var node = await cluster.AddNodeAsync();
        var reader = await cluster.AddReaderAsync();
        var time = new FakeTimeProvider(cluster.Time.GetUtcNow());
        var client = new RegistryHandlers(reader.Replica, new(), cluster.Secret, time).CreateClient();
        (await reader.Client.GetNodeAsync(node)).Require();
        var kept = await client.GetNodeAsync(node, Stale with { AtRevision = 0 });
        time.Advance(TimeSpan.FromSeconds(3));
        await cluster.AddNodeAsync();
        (await reader.Client.GetNodeAsync(node)).Require();

        var again = await client.GetNodeAsync(node, Stale with { AtRevision = 0 });
        var fresh = await client.GetNodeAsync(node, Stale with { AtRevision = 0, MaxLagMs = 2_000 });

        Assert.Equal((kept.Revision, kept.Age!.Value + TimeSpan.FromSeconds(3)), (again.Revision, again.Age!.Value));
        Assert.True(fresh.Revision > kept.Revision, $"{fresh}");
    }
}
