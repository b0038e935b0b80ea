using System.Net;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Wire;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Endpoint;

/// <summary>The limits of one source address do not affect other sources. The tests use several loopback addresses as sources.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class SourceLimitTests(SharedReplica shared)
{
    private static readonly IPAddress Other = IPAddress.Parse("127.0.0.2");

    private readonly RegistryClient _client = shared.Host.ClientAt(new FakeTimeProvider(shared.Host.Time.GetUtcNow()));

    [FactNeeding(Needs.SecondLoopback)]
    public async Task A_source_has_a_limited_number_of_connections()
    {
        await using var server = await TestServer.StartAsync(Options with { ConnectionsPerSourceMax = 2, StallTimeout = Wait.Limit });
        using (var first = await server.ConnectAsync())
        using (var second = await server.ConnectAsync())
        {
            await first.AskAsync(Json.Status(1));
            await second.AskAsync(Json.Status(2));
            using var third = await server.ConnectAsync();
            Assert.Equal(Code.Overloaded, (await third.AnswerAsync()).Code);
            Assert.Null(await third.ReceiveAsync());
            using var other = await RawClient.ConnectAsync(server.Server.EndPoint, from: Other);
            Assert.Equal(3u, (await other.AskAsync(Json.Status(3))).Revision);
        }

        await Wait.UntilAsync(() => server.Server.ConnectionCount == 0, "all to be gone");
        await server.AssertServesAsync();
    }

    [Fact]
    public async Task Ended_connections_leave_nothing_in_memory()
    {
        await using var server = await TestServer.StartAsync(Options with { ConnectionsPerSourceMax = 1, StallTimeout = TimeSpan.FromHours(1) });
        for (var i = 0; i < 20; i++)
        {
            using var served = await server.ConnectAsync();
            await served.AskAsync(Json.Status(i));
            using var refused = await server.ConnectAsync();
            Assert.Equal(Code.Overloaded, (await refused.AskAsync(Json.ListNetworks(i))).Code);
            refused.Dispose();
            served.Dispose();
            await Wait.UntilAsync(() => server.Server.ConnectionCount == 0, "both to be gone");
        }

        await Wait.UntilAsync(() => server.Server.ClosingConnectionCount == 0, "nothing to be kept");
    }

    [FactNeeding(Needs.SecondLoopback)]
    public async Task A_source_has_a_limited_number_of_requests_in_flight()
    {
        await using var server = await TestServer.StartAsync(Options with { InFlightPerSourceMax = 3 });
        using var first = await server.ConnectAsync();
        using var second = await server.ConnectAsync();
        using var other = await RawClient.ConnectAsync(server.Server.EndPoint, from: Other);
        server.Handlers.Hold("list_networks");
        await first.SendTogetherAsync(Json.ListNetworks(1), Json.ListNetworks(2), Json.ListNetworks(3));
        await Wait.UntilAsync(() => server.Handlers.Running == 3, "three of them");
        Assert.Equal(Code.Overloaded, (await second.AskAsync(Json.Rename(4))).Code);
        Assert.Equal(5u, (await other.AskAsync(Json.Status(5))).Revision);
        server.Handlers.Release("list_networks");
        for (var i = 1u; i <= 3; i++) Assert.Equal(i, (await first.AnswerAsync()).Revision);
        for (var i = 6u; i <= 20; i++) Assert.Equal(i, (await second.AskAsync(Json.Status((int)i))).Revision);
    }

    [Fact]
    public async Task A_valid_credential_works_after_many_invalid_ones()
    {
        await using var server = await ServeAsync(Options with { FailedCredentialsPerMinute = 3 });
        var right = Fields("list_networks", ("admin_token", AdminToken)).ToJsonString();
        var wrong = Fields("list_networks", ("admin_token", "wrong")).ToJsonString();
        var node = await _client.RegisterAsync();
        var forger = new TestNode(node.Id, TestNode.NewKey());
        using var guesser = await RawClient.ConnectAsync(server.EndPoint);
        for (var i = 0; i < 10; i++) Refused(Code.AdminTokenInvalid, await guesser.AskAsync(wrong));
        Refused(Code.SignatureInvalid, await guesser.AskAsync(Sign(forger, _client.Payload(forger, "list_networks"))));
        using var neighbour = await RawClient.ConnectAsync(server.EndPoint);
        Ok(await neighbour.AskAsync(right));
        Ok(await neighbour.AskAsync(Sign(node, _client.Payload(node, "list_networks"))));
    }

    [Fact]
    public async Task After_many_invalid_credentials_checks_are_slowed_down()
    {
        var limits = new TokenChecks(Options with { FailedCredentialsPerMinute = 3 }, new FakeTimeProvider());
        for (var i = 0; i < 4; i++) limits.CountFailure(Other);
        var tries = new List<Task>();
        await Wait.UntilAsync(
            () =>
            {
                for (var i = 0; i < 20; i++) tries.Add(limits.WaitToCheckAsync(Other, new(1, 1), Never, default).AsTask());
                return tries.Any(attempt => !attempt.IsCompleted);
            },
            "a check that must wait");
        Assert.True(limits.WaitToCheckAsync(IPAddress.Loopback, new(1, 1), Never, default).AsTask().IsCompleted);

        // A connection waits for one check at a time. A token that the connection has already proven needs no check.
        using var connection = new SemaphoreSlim(1, 1);
        var first = limits.WaitToCheckAsync(Other, connection, Never, default).AsTask();
        var second = limits.WaitToCheckAsync(Other, connection, Never, default).AsTask();
        await first;
        await Task.WhenAll([.. tries, second]);
        await limits.WaitToCheckAsync(Other, connection, isProven: static () => true, default);
    }

    [Fact]
    public async Task An_invalid_join_token_counts_as_a_failure()
    {
        var owner = await _client.RegisterAsync();
        var network = Ok(await _client.AdminAsync("create_network", ("node_id", owner.Id), ("name", "guessed"),
            ("join_rule", "token"), ("token", "right"))).Number("network_id");
        var node = await _client.RegisterAsync();
        await using var server = await ServeAsync(Options);
        using var guesser = await RawClient.ConnectAsync(server.EndPoint);
        Ok(await guesser.AskAsync(Sign(node, _client.Payload(node, "list_networks"))));
        string Join() => Sign(node, _client.Payload(node, "join_network", ("node_id", node.Id), ("network_id", network), ("token", "wrong")));
        Refused(Code.JoinTokenInvalid, await guesser.AskAsync(Join()));
        Assert.Contains("Rejected the credential of join_network", shared.Host.Log.Text, StringComparison.Ordinal);

        // An address can fail ten times in a row, and after that once a second.
        for (var i = 0; i < 10; i++) await guesser.AskAsync(Join());
        Refused(Code.RateLimited, await guesser.AskAsync(Join()));
    }

    [Fact]
    public void The_slow_down_ends_after_a_while()
    {
        var time = new FakeTimeProvider();
        var limits = new TokenChecks(Options with { FailedCredentialsPerMinute = 600 }, time);
        for (var i = 0; i < 600; i++) limits.CountFailure(Other);
        time.Advance(TimeSpan.FromMilliseconds(100));
        limits.CountFailure(Other);
        Assert.True(limits.MayCheckAtOnce(Other));
        limits.CountFailure(Other);
        Assert.False(limits.MayCheckAtOnce(Other));
        Assert.True(limits.MayCheckAtOnce(IPAddress.Loopback));
        time.Advance(TimeSpan.FromMinutes(10));
        Assert.True(limits.MayCheckAtOnce(Other));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(64)]
    public void Nodes_at_two_addresses_leave_room_for_an_admin_and_keep_their_shares(uint nodes)
    {
        var limits = new SourceLimits(Options with { ConnectionsMax = 64, ConnectionsPerSourceMax = 32 }, new FakeTimeProvider());
        var evicted = new List<uint>();
        foreach (var i in Enumerable.Range(0, 64).Select(i => (uint)i))
        {
            Assert.True(limits.TryConnect(new([10, 0, 0, (byte)(i % 2)]), out var lease, () => evicted.Add(i)));
            lease!.SetAuthenticated(Payer.Of(Actor.ForNode(new(1 + (i % nodes)))));
        }

        Assert.True(limits.TryConnect(IPAddress.Loopback, out _));
        Assert.Equal([nodes == 1 ? 4u : 56u], evicted);
    }

    [Fact]
    public void The_reserve_has_few_connections_and_the_oldest_makes_room_after_a_while()
    {
        var time = new FakeTimeProvider();
        var limits = new SourceLimits(Options with { ConnectionsMax = 1 }, time);
        Assert.True(limits.TryConnect(IPAddress.Loopback, out _));
        var evicted = new List<int>();

        int[] admitted = [.. Enumerable.Range(0, 6).Select(source => Enumerable.Range(0, 20).Count(i => TryConnect(source, (100 * source) + i)))];
        Assert.Equal([8, 8, 8, 8, 0, 0], admitted);
        time.Advance(TimeSpan.FromSeconds(3));
        Assert.True(TryConnect(source: 1, id: -1));
        Assert.True(TryConnect(source: 5, id: -1));

        Assert.Equal([100, 0], evicted);
        Assert.Equal(1, limits.Connections);

        bool TryConnect(int source, int id) => limits.TryConnect(new([10, 0, 0, (byte)source]), out _, () => evicted.Add(id), mayUseReserve: true);
    }

    [Fact]
    public void An_IPv6_network_of_64_bits_is_one_source()
    {
        var limits = new SourceLimits(Options with { ConnectionsPerSourceMax = 1 });
        Assert.True(limits.TryConnect(IPAddress.Parse("2001:db8:1:2::1"), out var taken));
        Assert.False(limits.TryConnect(IPAddress.Parse("2001:db8:1:2:ffff::9"), out _));
        Assert.True(limits.TryConnect(IPAddress.Parse("2001:db8:1:3::1"), out _));
        Assert.True(limits.TryConnect(null, out var none));
        Assert.Null(none);
        taken!.Dispose();
        Assert.True(limits.TryConnect(IPAddress.Parse("2001:db8:1:2:ffff::9"), out _));
    }

    private static Func<bool> Never => static () => false;

    private static WireOptions Options => new() { EndPoint = TestServer.Loopback };

    private async Task<RegistryServer> ServeAsync(WireOptions options)
    {
        var server = new RegistryServer(_client.Handlers, options);
        await server.StartAsync();
        return server;
    }
}
