using System.Net;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Wire;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Endpoint;

/// <summary>A repeated request does not count towards the rate limit of its node, but towards the limit of the address that it comes from.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class RepeatedMutationTests(SharedReplica shared)
{
    private const int Burst = 3;
    private static readonly IPAddress Elsewhere = IPAddress.Parse("127.0.0.2");

    private readonly RegistryClient _client = shared.Host.Client(new() { LegacySignatures = true });

    [FactNeeding(Needs.SecondLoopback)]
    public async Task A_captured_request_counts_only_once_for_its_node()
    {
        var node = await _client.RegisterAsync();
        await using var server = await StartAsync();
        using var own = await RawClient.ConnectAsync(server.EndPoint);
        using var thief = await RawClient.ConnectAsync(server.EndPoint, from: Elsewhere);
        var captured = Sign(node, Enable(node));
        Assert.Equal("set_task_exec_ok", (await own.AskAsync(captured)).Type);
        for (var i = 0; i < Burst; i++) Assert.Equal("set_task_exec_ok", (await thief.AskAsync(captured)).Type);
        Refused(Code.RateLimited, await thief.AskAsync(captured));
        for (var i = 1; i < Burst; i++) Assert.Equal("set_task_exec_ok", (await own.AskAsync(Sign(node, Enable(node)))).Type);
        Refused(Code.RateLimited, await own.AskAsync(Sign(node, Enable(node))));
    }

    [FactNeeding(Needs.SecondLoopback)]
    public async Task A_captured_renewal_does_not_count_for_its_node_after_a_later_one()
    {
        var node = await _client.RegisterAsync();
        await using var server = await StartAsync();
        using var own = await RawClient.ConnectAsync(server.EndPoint);
        using var thief = await RawClient.ConnectAsync(server.EndPoint, from: Elsewhere);
        var renewals = Enumerable.Range(0, Burst).Select(_ => Sign(node, _client.Payload(node, "renew_node", ("node_id", node.Id)))).ToList();
        foreach (var renewal in renewals[..^1]) Ok(await own.AskAsync(renewal));

        foreach (var renewal in renewals[..^1]) Ok(await thief.AskAsync(renewal));

        Ok(await own.AskAsync(renewals[^1]));
    }

    [FactNeeding(Needs.SecondLoopback)]
    public async Task Concurrent_copies_of_a_request_count_only_once()
    {
        var node = await _client.RegisterAsync();
        await using var server = await StartAsync();
        using var thief = await RawClient.ConnectAsync(server.EndPoint, from: Elsewhere);
        var captured = Sign(node, Enable(node));
        await thief.SendTogetherAsync([.. Enumerable.Repeat(captured, 1 + Burst)]);
        for (var i = 0; i < 1 + Burst; i++) Assert.Equal("set_task_exec_ok", (await thief.AnswerAsync()).Type);
        using var own = await RawClient.ConnectAsync(server.EndPoint);
        for (var i = 1; i < Burst; i++) Assert.Equal("set_task_exec_ok", (await own.AskAsync(Sign(node, Enable(node)))).Type);
    }

    [FactNeeding(Needs.SecondLoopback)]
    public async Task An_expired_request_counts_only_for_its_address()
    {
        var node = await _client.RegisterAsync();
        await using var server = await StartAsync();
        using var thief = await RawClient.ConnectAsync(server.EndPoint, from: Elsewhere);
        var old = Enable(node);
        old["issued_at"] = shared.Host.Time.UnixSeconds - 300;
        for (var i = 0; i < Burst; i++) Refused(Code.RequestExpired, await thief.AskAsync(Sign(node, old)));
        Refused(Code.RateLimited, await thief.AskAsync(Sign(node, old)));
        using var own = await RawClient.ConnectAsync(server.EndPoint);
        for (var i = 0; i < Burst; i++) Assert.Equal("set_task_exec_ok", (await own.AskAsync(Sign(node, Enable(node)))).Type);
    }

    [FactNeeding(Needs.SecondLoopback)]
    public async Task A_captured_legacy_signature_does_not_count_for_the_node_elsewhere()
    {
        var node = await _client.RegisterAsync();
        await using var server = await StartAsync();
        using var thief = await RawClient.ConnectAsync(server.EndPoint, from: Elsewhere);
        using var own = await RawClient.ConnectAsync(server.EndPoint);
        var captured = Fields(
            "set_task_exec", ("node_id", node.Id), ("enabled", true), ("signature", node.Key.SignText(SignedText.SetTaskExec(node.Id)))).ToJsonString();
        for (var i = 0; i < Burst; i++) Assert.Equal("set_task_exec_ok", (await thief.AskAsync(captured)).Type);
        Refused(Code.RateLimited, await thief.AskAsync(captured));
        for (var i = 0; i < Burst; i++) Assert.Equal("set_task_exec_ok", (await own.AskAsync(captured)).Type);
    }

    private System.Text.Json.Nodes.JsonObject Enable(TestNode node) =>
        _client.Payload(node, "set_task_exec", ("node_id", node.Id), ("enabled", true));

    private async Task<RegistryServer> StartAsync()
    {
        var options = new WireOptions { EndPoint = TestServer.Loopback, NodeMutationsBurst = Burst, NodeMutationsPerSecond = 1 };
        var server = new RegistryServer(_client.Handlers, options, time: shared.Host.StoppedClock());
        await server.StartAsync();
        return server;
    }
}
