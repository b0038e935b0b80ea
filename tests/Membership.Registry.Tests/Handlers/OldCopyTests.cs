using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Registry.Requests;
using Membership.Registry.Tests.Client;
using Membership.Registry.Tests.Endpoint;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>A copy of a request with a token takes no effect after its session has ended.</summary>
public sealed class OldCopyTests
{
    [Fact]
    public async Task A_copy_of_a_kick_does_not_remove_a_member_that_has_joined_again()
    {
        await using var host = await ReplicaHost.StartAsync();
        var registry = host.Client();
        var network = await registry.CreateAsync(await registry.RegisterAsync(), ("enterprise", true));
        var member = await registry.JoinAsync(network);

        // The request comes from the library's client, and a scripted replica keeps the copy.
        await using var recorder = ScriptedReplica.Start(request => request.Ok("\"network_id\":1,\"target_node_id\":2"));
        await using (var client = new MembershipClient(Clients.Options(recorder) with { TimeProvider = host.Time }, ClientIdentity.AdminToken(AdminToken)))
            (await client.KickMemberAsync(new((ushort)network), member.Id)).Require();
        var copy = Assert.Single(recorder.Requests).Text;

        Ok(await registry.SendAsync(copy));
        Ok(await registry.AdminAsync("join_network", ("network_id", network), ("node_id", member.Id)));
        for (var i = 0; i < 25; i++)
        {
            host.Time.Advance(TimeSpan.FromSeconds(10));
            await registry.RegisterAsync();
        }

        Refused(Code.RequestExpired, await registry.SendAsync(copy));
        Ok(await registry.AdminAsync("get_member_role", ("network_id", network), ("target_node_id", member.Id)));
    }

    [Theory]
    [InlineData(-600)]
    [InlineData(600)]
    public async Task An_admin_with_a_wrong_clock_can_still_make_changes(int seconds)
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var server = new RegistryServer(host.Client().Handlers, new() { EndPoint = TestServer.Loopback });
        await server.StartAsync();
        var options = Clients.Options() with
        {
            Replicas = [new("127.0.0.1", server.EndPoint.Port)],
            TimeProvider = new ShiftedTime { Offset = TimeSpan.FromSeconds(seconds) },
        };
        await using var client = new MembershipClient(options, ClientIdentity.AdminToken(AdminToken));
        for (var i = 1u; i <= 2; i++) Assert.Equal(i, (await client.RegisterNodeAsync(TestNode.NewKey().PublicKey)).Require().Node.Value);
    }

    [Fact]
    public async Task A_request_without_a_time_is_not_taken_from_a_connection_that_has_waited_during_a_pause()
    {
        await using var host = await ReplicaHost.StartAsync();
        var clock = new ShiftedTime();
        using var pauses = new ProcessPauses(clock);
        var handlers = new RegistryHandlers(host.Replica, new() { AdminTokens = { AdminToken } }, host.Secret) { Pauses = pauses };
        await using var server = new RegistryServer(handlers, new() { EndPoint = TestServer.Loopback });
        await server.StartAsync();
        using var client = await RawClient.ConnectAsync(server.EndPoint);
        Ok(await client.AskAsync(Registration(1).ToJsonString()));

        clock.Offset = TimeSpan.FromSeconds(200);
        var timed = Registration(2);
        timed["issued_at"] = host.Time.UnixSeconds;
        Ok(await client.AskAsync(timed.ToJsonString()));
        Refused(Code.Unavailable, await client.AskAsync(Registration(3).ToJsonString()));
        Assert.Null(await client.ReceiveAsync());
        Assert.Equal(2, host.Replica.State.NodeCount);

        static JsonObject Registration(ulong sequence) => Fields(
            "register_node", ("public_key", TestNode.NewKey().PublicKey.ToString()), ("admin_token", AdminToken), ("request_id", $"{new RequestId(7, sequence)}"));
    }
}
