using System.Net;
using Membership.Protocol.Signing;
using Membership.Registry.Tests.Endpoint;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Web;
using Membership.Registry.Wire;
using Microsoft.Extensions.DependencyInjection;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Limiting;

/// <summary>The requests that a host passes to the handlers. <see cref="LimitTableTests"/> has each of their rate limits.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class OwnEndpointTests(SharedReplica shared)
{
    private const int Burst = 3;

    private static readonly WireOptions Slow = new() { EndPoint = TestServer.Loopback, NodeMutationsPerSecond = 1, NodeMutationsBurst = Burst };
    private static readonly RequestSource Proxy = Remote with { IsEncrypted = true };

    private readonly FakeTimeProvider _time = shared.Host.StoppedClock();

    [Fact]
    public async Task A_node_has_one_budget_for_the_port_and_the_endpoint_and_the_hosts_own_calls_have_none()
    {
        await using var app = await StartAsync(limitsOwnEndpoint: true);
        var client = new RegistryClient(shared.Host, app.Services.GetRequiredService<RegistryHandlers>());
        var node = await client.RegisterAsync();

        Assert.Equal(Burst, await CountChangesAsync(request => client.SendAsync(request, Proxy), client, node));
        Assert.Equal(0, await CountAtPortAsync(app.Services.GetRequiredService<RegistryServer>(), client, node));
        Assert.Equal(2 * Burst, await CountChangesAsync(request => client.SendAsync(request), client, node));
    }

    [Fact]
    public async Task A_host_with_its_own_limiter_turns_the_limits_off_at_its_endpoint_and_not_at_the_port()
    {
        await using var app = await StartAsync(limitsOwnEndpoint: false);
        var client = new RegistryClient(shared.Host, app.Services.GetRequiredService<RegistryHandlers>());
        var node = await client.RegisterAsync();

        Assert.Equal(2 * Burst, await CountChangesAsync(request => client.SendAsync(request, Proxy), client, node));
        Assert.Equal(Burst, await CountAtPortAsync(app.Services.GetRequiredService<RegistryServer>(), client, node));
    }

    [Fact]
    public async Task The_first_port_gives_its_limits_to_the_handlers_and_a_further_port_keeps_its_own()
    {
        var client = shared.Host.ClientAt(_time);
        await using var first = new RegistryServer(client.Handlers, Slow, time: _time);
        await using var further = new RegistryServer(client.Handlers, Slow with { NodeMutationsBurst = Burst + 1 }, time: _time);
        await further.StartAsync();
        var node = await client.RegisterAsync();

        Assert.Equal(Burst, await CountChangesAsync(request => client.SendAsync(request, Proxy), client, node));
        Assert.Equal(Burst + 1, await CountAtPortAsync(further, client, node));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_nodes_behind_one_proxy_do_not_share_a_budget(bool isStock)
    {
        var client = shared.Host.ClientAt(_time, new() { LegacySignatures = true });
        await using var port = new RegistryServer(client.Handlers, Slow, time: _time);
        for (var i = 0; i < 3 * Burst; i++)
        {
            var node = await client.RegisterAsync();
            var stock = Fields("set_task_exec", ("node_id", node.Id), ("enabled", true), ("signature", node.Key.SignText(SignedText.SetTaskExec(node.Id))));
            Ok(await client.SendAsync(isStock ? stock.ToJsonString() : ChangeOf(client, node), Proxy));
        }
    }

    [Fact]
    public async Task The_IPv4_clients_of_a_socket_for_both_families_are_different_sources()
    {
        var client = shared.Host.ClientAt(_time);
        await using var port = new RegistryServer(client.Handlers, Slow with { FailedCredentialsPerMinute = 1 }, time: _time);
        var guesser = IPAddress.Parse("192.0.2.1");
        var guess = Fields("list_networks", ("admin_token", "guess"));
        for (var i = 0; i < 2; i++) Refused(Code.AdminTokenInvalid, await client.SendAsync(guess, new(guesser.MapToIPv6(), IsEncrypted: true)));

        var checks = client.Handlers.Gate.Budgets.Value.Tokens;
        Assert.False(checks.MayCheckAtOnce(guesser));
        Assert.True(checks.MayCheckAtOnce(IPAddress.Parse("192.0.2.2").MapToIPv6()));
    }

    [Fact]
    public async Task The_tokens_of_a_guesser_wait_for_their_checks()
    {
        var client = shared.Host.ClientAt(_time);
        await using var port = new RegistryServer(client.Handlers, Slow with { FailedCredentialsPerMinute = 1 }, time: _time);
        var guess = """{"type":"status","consistency":"stale","admin_token":"guess"}""";
        for (var i = 0; i < 2; i++) Refused(Code.AdminTokenInvalid, await client.SendAsync(guess, Proxy));

        // The queue of checks then lasts for half a minute.
        using var end = new CancellationTokenSource();
        var checks = client.Handlers.Gate.Budgets.Value.Tokens;
        var queue = Enumerable.Range(0, 3_000).Select(_ => checks.WaitToCheckAsync(Proxy.Address, end.Token).AsTask()).ToList();
        var right = """{"type":"status","consistency":"stale","admin_token":"the-admin-token"}"""u8.ToArray();
        var waiting = client.Handlers.HandleAsync(right, Proxy, end.Token).AsTask();
        Assert.Equal(Code.Ok, (await client.Handlers.HandleAsync(right, Proxy with { Address = IPAddress.Loopback })).Code);
        await end.CancelAsync();

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        await Task.WhenAll(queue).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private static string ChangeOf(RegistryClient client, TestNode node) =>
        Sign(node, client.Payload(node, "set_task_exec", ("node_id", node.Id), ("enabled", true)));

    // Sends twice the burst, and returns the number of changes that have passed.
    private static async Task<int> CountChangesAsync(Func<string, Task<Protocol.Answers.Answer>> send, RegistryClient client, TestNode node)
    {
        List<Code?> codes = [];
        for (var i = 0; i < 2 * Burst; i++) codes.Add((await send(ChangeOf(client, node))).Code);
        Assert.All(codes, code => Assert.True(code is Code.Ok or Code.RateLimited, $"{code}"));
        return codes.Count(code => code == Code.Ok);
    }

    private static async Task<int> CountAtPortAsync(RegistryServer port, RegistryClient client, TestNode node)
    {
        using var connection = await RawClient.ConnectAsync(port.EndPoint);
        return await CountChangesAsync(connection.AskAsync, client, node);
    }

    private Task<ServedApplication> StartAsync(bool limitsOwnEndpoint) => ServedApplication.StartAsync(
        shared.Host,
        map: _ => { },
        options =>
        {
            options.AdminTokens.Add(AdminToken);
            options.LimitOwnEndpoint = limitsOwnEndpoint;
        },
        Slow,
        services => services.AddSingleton<TimeProvider>(_time));
}
