using Membership.Protocol.Answers;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

public sealed class ConsistencyTests
{
    [Fact]
    public async Task A_query_waits_up_to_two_seconds_for_a_fresh_state()
    {
        await using var host = await ReplicaHost.StartAsync();
        var time = new FakeTimeProvider(host.Time.GetUtcNow());
        var client = host.ClientAt(time);
        await client.RegisterAsync();
        var revision = host.Replica.State.Revision;
        foreach (var consistency in new[] { "linearizable", "leader", "stale" })
            Assert.Equal(revision, Ok(await client.SendAsync(Fields("list_networks", ("consistency", consistency)))).Revision);
        Ok(await client.SendAsync(Fields("list_networks", ("consistency", "stale"), ("min_revision", revision), ("max_lag_ms", 0))));

        var waiting = client.SendAsync(Fields("list_networks", ("consistency", "stale"), ("min_revision", revision + 1)));
        await host.Client().RegisterAsync();
        Assert.Equal(revision + 1, Ok(await waiting.WaitAsync(Wait.Limit)).Revision);

        waiting = client.SendAsync(Fields("list_networks", ("consistency", "stale"), ("min_revision", revision + 2)));
        time.Advance(TimeSpan.FromSeconds(1.9));
        await host.Replica.ReadAsync();
        Assert.False(waiting.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(0.1));
        Refused(Code.Unavailable, await waiting.WaitAsync(Wait.Limit));
    }

    [Fact]
    public async Task A_confirmation_serves_bounded_reads_until_it_is_as_old_as_their_bound()
    {
        await using var host = await ReplicaHost.StartAsync();
        var time = new FakeTimeProvider(host.Time.GetUtcNow().AddHours(1));
        var client = host.ClientAt(time);
        Task<Answer> ReadAsync() => client.SendAsync(Fields("list_networks", ("consistency", "stale"), ("max_lag_ms", 1_000)));
        Ok(await ReadAsync());

        await host.Replica.StopAsync();
        time.Advance(TimeSpan.FromMilliseconds(999));
        Ok(await ReadAsync());
        time.Advance(TimeSpan.FromMilliseconds(1));
        Refused(Code.Unavailable, await ReadAsync());
    }

    [Fact]
    public async Task Cluster_time_ahead_of_the_clock_does_not_prove_freshness()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.Client();
        host.Time.Advance(TimeSpan.FromHours(1));
        await client.RegisterAsync();
        await host.Replica.StopAsync();
        host.Time.Advance(TimeSpan.FromHours(-1));
        Refused(Code.Unavailable, await client.SendAsync(Fields("list_networks", ("consistency", "stale"), ("max_lag_ms", 1_000))));
    }

    [Theory]
    [InlineData("status")]
    [InlineData("cluster_status")]
    [InlineData("watch")]
    public async Task Status_and_watch_respect_the_consistency(string type)
    {
        await using var host = await ReplicaHost.StartAsync();
        var time = new FakeTimeProvider(host.Time.GetUtcNow());
        var client = host.ClientAt(time);
        var revision = (await client.AdminAsync("register_node", ("public_key", TestNode.NewKey().PublicKey.ToString()))).Revision;
        (string, object?)[] own = type == "watch" ? [("from_revision", 1), ("max", 1), ("wait_ms", 0)] : [];
        Task<Answer> AskAsync(params (string, object?)[] freshness) => client.AdminAsync(type, [.. freshness, .. own]);
        foreach (var consistency in new[] { "linearizable", "leader", "stale" })
            Assert.Equal(revision, Ok(await AskAsync(("consistency", consistency))).Revision);
        Refused(Code.Unavailable, await time.RunUntilAsync(AskAsync(("consistency", "stale"), ("min_revision", revision + 1)), TimeSpan.FromSeconds(1)));
        await host.Replica.StopAsync();
        Refused(Code.Unavailable, await AskAsync(("consistency", "linearizable")));
        Refused(Code.NotLeader, await AskAsync(("consistency", "leader")));
        if (type == "status") Ok(await AskAsync());
        if (type == "watch") Refused(Code.Unavailable, await AskAsync());
    }

    [Fact]
    public async Task A_replica_without_a_leader_reports_its_status()
    {
        await using var host = await ReplicaHost.StartAsync();
        var client = host.Client();
        var node = await client.RegisterAsync();
        await host.Replica.StopAsync();
        Refused(Code.Unavailable, await client.SendAsync(Fields("list_networks")));
        Refused(Code.NotLeader, await client.SendAsync(Fields("list_networks", ("consistency", "leader"))));
        Ok(await client.SendAsync(Fields("list_networks", ("consistency", "stale"))));
        Ok(await client.SendAsync(Fields("status")));
        Refused(Code.Unavailable, await client.SignedAsync(node, "set_task_exec", ("node_id", node.Id), ("enabled", true)));
        Refused(Code.Unavailable, await client.SignedAsync(new(new(9), node.Key), "set_task_exec", ("node_id", node.Id), ("enabled", true)));
        Refused(Code.Unavailable, await client.SendAsync(Fields("cluster_remove", ("replica", "r1"), ("admin_token", AdminToken))));
    }

    [Fact]
    public async Task A_replica_that_is_not_started_is_unavailable()
    {
        await using var replica = new Replication.MembershipReplica(new());
        using var secret = new Membership.Protocol.Tokens.ClusterSecret(new byte[32]);
        var handlers = new RegistryHandlers(replica, new(), secret);
        var answer = await handlers.HandleAsync("""{"type":"status"}"""u8.ToArray(), RequestSource.InProcess);
        Assert.True(Membership.Protocol.Answers.Answer.TryParse(answer.Content, out var parsed));
        Refused(Code.Unavailable, parsed);
    }
}
