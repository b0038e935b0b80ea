using System.Net;
using System.Reflection;
using System.Text;
using Membership.Registry.Admission;
using Membership.Registry.Requests;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Readme;
using Membership.Registry.Wire;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Limiting;

/// <summary>Every limit holds at every entrance. The limits and the entrances come from the code, so a new one fails until it has a row here.</summary>
[Collection(SharedReplicaCollection.Name)]
[Trait("Category", "Extended")]
public sealed class LimitTableTests(SharedReplica shared)
{
    private static readonly WireOptions Usual = new() { EndPoint = new(IPAddress.Loopback, 0) };
    private static readonly TimeSpan Short = TimeSpan.FromMilliseconds(200);

    // The page has no request bodies and no mutations.
    private static readonly string[] NotOfPage =
    [
        nameof(Usual.UnansweredBytesMax), nameof(Usual.FrameBytesMax), nameof(Usual.AnonymousFrameBytesMax), nameof(Usual.NodeMutationsPerSecond),
        nameof(Usual.NodeMutationsBurst), nameof(Usual.CallerWorkPerSecond), nameof(Usual.CallerWorkBurst), nameof(Usual.IdleTimeout),
    ];

    // A host's own endpoint has the rate limits. The host reads its requests, and so limits their number and their size.
    private static readonly string[] Rates =
    [
        nameof(Usual.FailedCredentialsPerMinute), nameof(Usual.NodeMutationsPerSecond), nameof(Usual.NodeMutationsBurst), nameof(Usual.CallerWorkPerSecond),
        nameof(Usual.CallerWorkBurst),
    ];

    private readonly RegistryClient _client = shared.Host.Client();

    // The option that the log must name at the end of the test; null for none.
    private string? _logged;

    public static TheoryData<string> Entrances =>
    [
        Entrance.Tcp,
        .. typeof(MembershipApiEndpoints).Assembly.GetExportedTypes().SelectMany(type => type.GetMethods(BindingFlags.Public | BindingFlags.Static))
            .Select(method => method.Name).Where(name => name.StartsWith("Map", StringComparison.Ordinal)).Distinct()

            // These routes each take one kind of request. EnrolmentRouteTests, PeerRouteTests and the tests of enrolments below have their limits.
            // The renewal route only checks a signature, so it has the limits of every signed route.
            .Except([Entrance.Enrolment, nameof(MembershipPeerEndpoints.MapMembershipPeers), nameof(MembershipEnrolmentEndpoints.MapMembershipRenewal)])

            // This call maps those three and further signed routes, whose limits MachineRouteTests has.
            .Except([nameof(MembershipMachineEndpoints.MapMembershipMachines)]),
    ];

    public static TheoryData<string, string> Table()
    {
        var table = new TheoryData<string, string>();
        foreach (var limit in CodeTables.PropertiesOf(typeof(WireOptions)).Where(option => option.PropertyType.IsValueType))
        {
            foreach (string entrance in Entrances)
            {
                if (entrance != Entrance.Page || !NotOfPage.Contains(limit.Name)) table.Add(limit.Name, entrance);
            }

            if (Rates.Contains(limit.Name)) table.Add(limit.Name, Entrance.Own);
        }

        return table;
    }

    [Theory]
    [MemberData(nameof(Table))]
    public Task A_limit_holds_at_an_entrance_and_is_logged(string limit, string entrance)
    {
        Assert.Contains(entrance, new[] { Entrance.Tcp, Entrance.Api, Entrance.Page, Entrance.Own });
        _logged = LoggedAs(limit);
        return limit switch
        {
            nameof(Usual.ConnectionsMax) => TryAsync(entrance, Usual with { ConnectionsMax = 1 }, SecondConnectionIsRefusedAsync),
            nameof(Usual.ConnectionsPerSourceMax) => TryAsync(entrance, Usual with { ConnectionsPerSourceMax = 1 }, SecondConnectionIsRefusedAsync),
            nameof(Usual.InFlightPerSourceMax) => TryAsync(entrance, Usual with { InFlightPerSourceMax = 1 }, SecondRequestIsRefusedAsync),
            nameof(Usual.InFlightMax) => entrance == Entrance.Tcp
                ? TryAsync(entrance, Usual with { InFlightMax = 1 }, SecondFrameWaitsAsync)
                : TryAsync(entrance, Usual with { InFlightMax = 1 }, BurstOnOneConnectionIsServedAsync, HttpProtocols.Http2),
            nameof(Usual.FailedCredentialsPerMinute) => TryAsync(entrance, Usual with { FailedCredentialsPerMinute = 2 }, GuessesAreSlowedAsync),
            nameof(Usual.UnansweredBytesMax) => TryAsync(entrance, Usual with { UnansweredBytesMax = 20_000 }, StrangersGetHalfOfTheMemoryAsync),
            nameof(Usual.FrameBytesMax) => TryAsync(
                entrance, Usual with { FrameBytesMax = 3_000, AnonymousFrameBytesMax = 1_000 }, at => SizeIsLimitedAsync(at, 3_000, AdminToken)),
            nameof(Usual.AnonymousFrameBytesMax) => TryAsync(entrance, Usual with { AnonymousFrameBytesMax = 1_000 }, at => SizeIsLimitedAsync(at, 1_000, null)),
            nameof(Usual.NodeMutationsPerSecond) or nameof(Usual.NodeMutationsBurst) =>
                TryAsync(entrance, Usual with { NodeMutationsPerSecond = 1, NodeMutationsBurst = 3 }, NodeIsSlowedAsync),
            nameof(Usual.CallerWorkPerSecond) or nameof(Usual.CallerWorkBurst) =>
                TryAsync(entrance, Usual with { CallerWorkPerSecond = 1, CallerWorkBurst = 100 }, TokenIsSlowedAsync),
            nameof(Usual.IdleTimeout) => TryAsync(entrance, Usual with { IdleTimeout = Short }, HalfRequestEndsAsync),
            nameof(Usual.StallTimeout) =>
                TryAsync(entrance, Usual with { StallTimeout = Short, IdleTimeout = TimeSpan.MaxValue }, DeafClientIsDisconnectedAsync),
            _ => throw new InvalidOperationException($"The limit {limit} has no row."),
        };
    }

    [Theory]
    [MemberData(nameof(Entrances))]
    public Task A_silent_stranger_makes_room_for_an_admin(string entrance) => TryAsync(entrance, Usual with { ConnectionsMax = 1, StallTimeout = Short }, async at =>
    {
        using var stranger = await at.ConnectAsync();
        await Wait.UntilAsync(() => at.Server.ConnectionCount == 1, "the stranger");
        at.Time.Advance(Short);
        await ServesAsync(at);
        Assert.Null(await stranger.ReceiveAsync());
    });

    // The clock stands still, so no refused connection grows old enough to make room for that reason.
    [Theory]
    [InlineData(Entrance.Tcp)]
    [InlineData(Entrance.Api)]
    public Task Refused_clients_that_keep_their_connections_do_not_keep_a_health_check_out(string entrance) =>
        TryAsync(entrance, Usual with { ConnectionsPerSourceMax = 1 }, async at =>
        {
            List<EntranceClient> clients = [];
            for (var i = 0; i < 3 * HealthReserve.PerSource; i++)
            {
                clients.Add(await at.ConnectAsync());
                var code = await clients[^1].AskAsync(at.Small());
                Assert.True(i == 0 ? code == Code.Ok : code is null or Code.Overloaded, $"{code}");
            }

            await Wait.ForAsync(AskForHealthAsync, code => code == Code.Ok, "a health check to be served");
            clients.ForEach(client => client.Dispose());

            async Task<Code?> AskForHealthAsync()
            {
                using var admin = await at.ConnectAsync();
                return await admin.AskAsync(at.Command("cluster_status", "{}", AdminToken));
            }
        });

    // Over HTTP, the large body of a network's token counts as that of a stranger.
    [Fact]
    public Task A_caller_with_slow_large_requests_leaves_memory_for_another() =>
        TryAsync(Entrance.Tcp, Usual with { UnansweredBytesMax = 200_000, AnonymousFrameBytesMax = 1_000 }, async at =>
        {
            var (greedy, other) = (await NewTenantAsync(), await NewTenantAsync());
            using EntranceClient slow = await ProveAsync(greedy), second = await ProveAsync(greedy), neighbour = await ProveAsync(other);
            await slow.SendAsync(RequestOf(greedy, 80_000).AsMemory(..^20));
            await Wait.UntilAsync(() => at.Server.BufferedBytes > 79_000, "the start of a request that is larger than a share");

            Assert.Equal(Code.Overloaded, await second.AskAsync(RequestOf(greedy, 10_000)));
            Assert.Equal(Code.Ok, await neighbour.AskAsync(RequestOf(other, 50_000)));
            await slow.SendAsync(RequestOf(greedy, 80_000).AsMemory(^20..));
            Assert.Equal(Code.Ok, await slow.ReceiveAsync());

            async Task<(string Fields, string Token)> NewTenantAsync()
            {
                var token = $"token-{Guid.NewGuid():n}";
                return ($"\"network_id\":{await _client.CreateAsync(await _client.RegisterAsync(), ("network_admin_token", token))}", token);
            }

            byte[] RequestOf((string Fields, string Token) tenant, int bytes) =>
                at.Command("list_join_keys", $$"""{{{tenant.Fields}},"traceparent":"{{new string('x', bytes)}}"}""", tenant.Token);

            async Task<EntranceClient> ProveAsync((string Fields, string Token) tenant)
            {
                var client = await at.ConnectAsync();
                Assert.Equal(Code.Ok, await client.AskAsync(RequestOf(tenant, 0)));
                return client;
            }
        });

    [Fact]
    public Task A_frame_without_room_costs_its_size_as_a_refusal() =>
        TryAsync(Entrance.Tcp, Usual with { UnansweredBytesMax = 20_000 }, async at =>
        {
            // The first four requests use up the budget.
            var request = at.Padded(240 << 10, null);
            for (var i = 0; i < 4; i++)
            {
                using var client = await at.ConnectAsync();
                await client.SendAsync(request.AsMemory(0, 30_000));
                Assert.Equal(Code.Overloaded, await client.ReceiveAsync());
            }

            using var late = await at.ConnectAsync();
            await late.SendAsync(request.AsMemory(0, 30_000));
            var answer = late.ReceiveAsync();
            await Wait.UntilAsync(() => at.Server.Services.Limits.Budgets.Refusals.Charge(Payer.Of(IPAddress.Loopback), 0) > TimeSpan.Zero, "a debt");
            await ServesAsync(at);
            Assert.False(answer.IsCompleted);
            Assert.Equal(Code.Overloaded, await at.Time.RunUntilAsync(answer, Short));
        });

    [Fact]
    public Task Streams_on_one_connection_leave_its_places_to_requests() => TryAsync(
        Entrance.Api,
        Usual with { InFlightMax = 1, InFlightPerSourceMax = 1 },
        async at =>
        {
            var watch = Encoding.UTF8.GetString(at.Endless()).Split("\r\n\r\n")[1];
            using HttpResponseMessage first = await SendOverHttp2Async(at, "watch", watch), second = await SendOverHttp2Async(at, "watch", watch);
            using var request = await SendOverHttp2Async(at, "status", "{}");
            Assert.All([first, second, request], answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        },
        HttpProtocols.Http2);

    [Fact]
    public Task A_refusal_says_how_long_to_wait() => TryAsync(Entrance.Api, Usual with { CallerWorkPerSecond = 1, CallerWorkBurst = 100 }, async at =>
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync(), ("network_admin_token", "token-of-the-network"));
        at.Server.Services.Limits.Budgets.Work.Charge(new(ActorKind.NetworkAdmin, (uint)network), 141.5);
        at.Application.Http.DefaultRequestHeaders.Authorization = new("Bearer", "token-of-the-network");
        using var body = new StringContent($$"""{"network_id":{{network}},"key_id":1}""", Encoding.UTF8, "application/json");

        using var answer = await at.Application.Http.PostAsync("/v1/revoke_join_key", body);

        Assert.Equal((HttpStatusCode.TooManyRequests, TimeSpan.FromSeconds(42)), (answer.StatusCode, answer.Headers.RetryAfter?.Delta));
        Assert.Contains("\"retry_after_ms\":41500", await answer.Content.ReadAsStringAsync(), StringComparison.Ordinal);
    });

    [Theory]
    [InlineData(Entrance.Tcp)]
    [InlineData(Entrance.Api)]
    public Task A_caller_has_a_sixteenth_of_the_streams(string entrance) => TryAsync(entrance, Usual with { ConnectionsMax = 32 }, async at =>
    {
        var (busy, other, clients) = (await _client.RegisterAsync(), await _client.RegisterAsync(), new List<EntranceClient>());
        Code?[] codes = [await OpenAsync(busy), await OpenAsync(busy), await OpenAsync(busy), await OpenAsync(other)];
        Assert.Equal([Code.Ok, Code.Ok, Code.RateLimited, Code.Ok], codes);
        clients.ForEach(client => client.Dispose());
        await Wait.UntilAsync(() => at.Server.Services.Limits.Budgets.Streams.Count == 0, "the end of the streams");

        async Task<Code?> OpenAsync(TestNode node)
        {
            clients.Add(await at.ConnectAsync());
            var request = Sign(node, _client.Payload(node, "watch_peers", ("node_id", node.Id), ("follow", true)));
            return await clients[^1].AskAsync(at.Command("watch_peers", request, null));
        }
    });

    [Theory]
    [InlineData(Entrance.Tcp)]
    [InlineData(Entrance.Api)]
    [InlineData(Entrance.Enrolment)]
    [InlineData(Entrance.Own)]
    public Task An_address_has_a_rate_of_enrolments_that_its_wrong_keys_do_not_use_up(string entrance) => TryAsync(
        entrance, Usual with { FailedCredentialsPerMinute = 2, NodeMutationsPerSecond = 1, NodeMutationsBurst = 1 }, async at =>
    {
        var key = await CreateEnrollingKeyAsync();
        using var client = await at.ConnectAsync();
        for (var i = 0; i < 6; i++) Assert.Equal(Code.JoinTokenInvalid, await EnrolAsync($"{key[..^32]}{i:x32}"));
        Assert.False(at.Server.Services.Limits.Budgets.Tokens.MayCheckAtOnce(IPAddress.Loopback));
        for (var i = 0; i < 4; i++) Assert.Equal(Code.Ok, await EnrolAsync(key));
        Assert.Equal(Code.RateLimited, await EnrolAsync(key));
        at.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(Code.Ok, await EnrolAsync(key));

        Task<Code?> EnrolAsync(string joinKey) => client.AskAsync(at.Enrol(_client, new(NodeId.Nobody, TestNode.NewKey()), joinKey));
    });

    [Theory]
    [InlineData(Entrance.Tcp)]
    [InlineData(Entrance.Api)]
    [InlineData(Entrance.Enrolment)]
    [InlineData(Entrance.Own)]
    public Task A_machine_that_enrols_without_pause_leaves_the_rate_of_its_address_to_others(string entrance) => TryAsync(
        entrance, Usual with { NodeMutationsPerSecond = 1, NodeMutationsBurst = 3 }, async at =>
    {
        var (key, busy) = (await CreateEnrollingKeyAsync(), new TestNode(NodeId.Nobody, TestNode.NewKey()));
        using var client = await at.ConnectAsync();
        for (var i = 0; i < 15; i++) Assert.Equal(i < 11 ? Code.Ok : Code.RateLimited, await client.AskAsync(at.Enrol(_client, busy, key)));
        Assert.Equal(Code.Ok, await client.AskAsync(at.Enrol(_client, new(NodeId.Nobody, TestNode.NewKey()), key)));
    });

    [Fact]
    public Task A_step_that_enrols_does_not_free_a_transaction_from_its_work() => TryAsync(
        Entrance.Tcp, Usual with { CallerWorkPerSecond = 1, CallerWorkBurst = 100 }, async at =>
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync(), ("network_admin_token", "token-of-the-network"));
        var steps = Enumerable.Repeat(Fields("enrol_node", ("public_key", ""), ("key", $"mjk_{network}_1_{0:x32}")), 20);
        var request = at.Command("run_transaction", Fields("run_transaction", ("steps", steps)).ToJsonString(), "token-of-the-network");
        using var client = await at.ConnectAsync();
        Assert.Equal(Code.NotAuthorized, await client.AskAsync(request));
        Assert.Equal(Code.RateLimited, await client.AskAsync(request));
    });

    [Theory]
    [InlineData(192L << 20, 1 << 20, 1_536, 16L << 20)]
    [InlineData(16L << 30, 1_024, 512, 256L << 20)]
    [InlineData(16L << 30, 1 << 20, 131_072, 256L << 20)]
    [InlineData(256L << 30, 1 << 20, 1_000_000, 256L << 20)]
    public void Default_limits_follow_the_heap_and_the_open_files(long heap, long files, int connections, long bytes)
    {
        var limits = new WireOptions(new Replication.ProcessResources(heap, files)) { EndPoint = Usual.EndPoint };
        Assert.Equal((connections, connections / 2, bytes), (limits.ConnectionsMax, limits.ConnectionsPerSourceMax, limits.UnansweredBytesMax));
    }

    // A rate and its burst are one budget. The other limits here refuse nothing.
    private static string? LoggedAs(string limit) => limit switch
    {
        nameof(Usual.NodeMutationsBurst) => nameof(Usual.NodeMutationsPerSecond),
        nameof(Usual.CallerWorkBurst) => nameof(Usual.CallerWorkPerSecond),
        nameof(Usual.InFlightMax) or nameof(Usual.IdleTimeout) or nameof(Usual.StallTimeout) => null,
        _ => limit,
    };

    // The commands are those of `membership health`.
    private static async Task HealthIsServedAsync(Entrance at)
    {
        if (at.Name == Entrance.Page) return;
        foreach (var command in (string[])["status", "cluster_status", "get_audit"])
        {
            using var admin = await at.ConnectAsync();
            Assert.Equal(Code.Ok, await admin.AskAsync(at.Command(command, "{}", AdminToken)));
        }
    }

    private static async Task SecondConnectionIsRefusedAsync(Entrance at)
    {
        using (var first = await at.ConnectAsync())
        {
            Assert.Equal(Code.Ok, await first.AskAsync(at.Small()));
            using var second = await at.ConnectAsync();
            Assert.True(await second.AskAsync(at.Small()) is null or Code.Overloaded);
            await HealthIsServedAsync(at);
            Assert.Equal(Code.Ok, await first.AskAsync(at.Small()));
        }

        await ServesAsync(at);
    }

    private static async Task SecondRequestIsRefusedAsync(Entrance at)
    {
        using var first = await at.ConnectAsync();
        using var second = await at.ConnectAsync();
        if (at.Name == Entrance.Api)
        {
            await first.SendAsync(at.Padded(6_000, null).AsMemory(..^20));
            await Wait.UntilAsync(() => at.Server.BufferedBytes > 5_000, "the start of the request");
        }
        else
        {
            Assert.Equal(Code.Ok, await first.AskAsync(at.Endless()));
        }

        Assert.Equal(Code.Overloaded, await second.AskAsync(at.Small()));
        await HealthIsServedAsync(at);
    }

    // The first request waits for a revision that never comes. Without the limit, the second one would overtake it.
    private static async Task SecondFrameWaitsAsync(Entrance at)
    {
        using var client = await at.ConnectAsync();
        await client.SendAsync(at.Command("list_networks", """{"consistency":"stale","min_revision":1000000000,"call":1}""", null));
        await client.SendAsync(at.Command("status", """{"call":2}""", null));
        using var other = await at.ConnectAsync();
        for (var i = 0; i < 20; i++) Assert.Equal(Code.Ok, await other.AskAsync(at.Small()));
        Assert.Equal(Code.Unavailable, await at.Time.RunUntilAsync(client.ReceiveAsync(), step: TimeSpan.FromMilliseconds(50)));
        Assert.Equal(Code.Ok, await client.ReceiveAsync());
    }

    // A proxy sends the requests of all its clients over one connection. The first request here waits for a revision that never comes, or is the page's feed.
    private static async Task BurstOnOneConnectionIsServedAsync(Entrance at)
    {
        using var end = new CancellationTokenSource();
        var waiting = SendOverHttp2Async(at, "list_networks", """{"consistency":"stale","min_revision":1000000000}""", end.Token);
        await Wait.UntilAsync(() => at.Server.BufferedBytes > 0 || waiting.IsCompleted, "the first request");

        var answers = await Task.WhenAll(Enumerable.Range(0, 80).Select(_ => SendOverHttp2Async(at, "list_networks", """{"limit":1}""", end.Token)));

        Assert.All(answers, answer => Assert.Equal(HttpStatusCode.OK, answer.StatusCode));
        Assert.Equal(1, at.Server.ConnectionCount);
        await end.CancelAsync();
        await ((Task)waiting).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
    }

    private static async Task<HttpResponseMessage> SendOverHttp2Async(Entrance at, string command, string fields, CancellationToken end = default)
    {
        using var request = at.Name == Entrance.Page ? new HttpRequestMessage(HttpMethod.Get, "/membership/api/feed") : new(HttpMethod.Post, $"/v1/{command}")
        {
            Content = new StringContent(fields, Encoding.UTF8, "application/json"),
        };
        (request.Version, request.VersionPolicy) = (HttpVersion.Version20, HttpVersionPolicy.RequestVersionExact);
        request.Headers.Add("Authorization", Web.ServedApplication.Password(AdminToken).Value);
        return await at.Application.Http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, end);
    }

    private static async Task GuessesAreSlowedAsync(Entrance at)
    {
        using var client = await at.ConnectAsync();
        Assert.True(at.Server.Services.Limits.Budgets.Tokens.MayCheckAtOnce(IPAddress.Loopback));
        for (var i = 0; i < 4; i++) Assert.Equal(Code.AdminTokenInvalid, await client.AskAsync(at.Small($"guess {i}")));
        Assert.False(at.Server.Services.Limits.Budgets.Tokens.MayCheckAtOnce(IPAddress.Loopback));
        await ServesAsync(at);
    }

    private static async Task StrangersGetHalfOfTheMemoryAsync(Entrance at)
    {
        using var slow = await at.ConnectAsync();
        await slow.SendAsync(at.Padded(9_900, null).AsMemory(..^20));
        await Wait.UntilAsync(() => at.Server.BufferedBytes > 9_800, "the start of the request");
        using var stranger = await at.ConnectAsync();
        Assert.Equal(Code.Overloaded, await stranger.AskAsync(at.Padded(6_000, null)));
        using var admin = await at.ConnectAsync();
        Assert.Equal(Code.Ok, await admin.AskAsync(at.Small()));
        Assert.Equal(Code.Ok, await admin.AskAsync(at.Padded(6_000, AdminToken)));
    }

    private static async Task SizeIsLimitedAsync(Entrance at, int bytesMax, string? token)
    {
        using var client = await at.ConnectAsync();
        Assert.Equal(Code.Ok, await client.AskAsync(at.Small(token)));
        Assert.Equal(Code.Ok, await client.AskAsync(at.Padded(bytesMax - 100, token)));
        Assert.Equal(Code.InvalidFrame, await client.AskAsync(at.Padded(bytesMax, token)));
    }

    private static async Task HalfRequestEndsAsync(Entrance at)
    {
        using var client = await at.ConnectAsync();

        // The request is large, so that the web server's own minimum rate does not end it.
        await client.SendAsync(at.Padded(200_000, null).AsMemory(..^1));
        await Wait.UntilAsync(() => at.Server.BufferedBytes > 199_000, "the start of the request");
        Assert.Null(await at.Time.RunUntilAsync(client.ReceiveAsync(), Short));
        await Wait.UntilAsync(() => at.Server is { ConnectionCount: 0, BufferedBytes: 0 }, "its memory to be free");
    }

    private static Task<Code?> ServesAsync(Entrance at) => Wait.ForAsync(
        async () =>
        {
            using var client = await at.ConnectAsync();
            return await client.AskAsync(at.Small());
        },
        code => code == Code.Ok,
        "an admin to be served");

    private async Task<string> CreateEnrollingKeyAsync()
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync());
        return Ok(await _client.AdminAsync("create_join_key", ("network_id", network), ("enrols", true), ("uses", 0))).Text("key")!;
    }

    private async Task NodeIsSlowedAsync(Entrance at)
    {
        var node = await _client.RegisterAsync();
        using var client = await at.ConnectAsync();
        for (var i = 0; i < 3; i++) Assert.Equal(Code.Ok, await ChangeAsync());
        Assert.Equal(Code.RateLimited, await ChangeAsync());
        at.Time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((Code.Ok, Code.RateLimited), (await ChangeAsync(), await ChangeAsync()));

        Task<Code?> ChangeAsync() =>
            client.AskAsync(at.Command("set_task_exec", Sign(node, _client.Payload(node, "set_task_exec", ("node_id", node.Id), ("enabled", true))), null));
    }

    private async Task TokenIsSlowedAsync(Entrance at)
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync(), ("network_admin_token", "token-of-the-network"));
        var steps = Enumerable.Repeat(Fields("revoke_join_key", ("network_id", network), ("key_id", 1)), 200);
        var request = at.Command("run_transaction", Fields("run_transaction", ("steps", steps)).ToJsonString(), "token-of-the-network");
        using var client = await at.ConnectAsync();
        Assert.Equal(Code.JoinKeyNotFound, await client.AskAsync(request));
        Assert.Equal(Code.RateLimited, await client.AskAsync(request));
    }

    private async Task DeafClientIsDisconnectedAsync(Entrance at)
    {
        var network = await _client.CreateAsync(await _client.RegisterAsync(), ("expr_policy", new { version = 1, rules = new[] { new string('x', 60_000) } }));
        var large = at.Name == Entrance.Page ? Entrance.Get("page.js", AdminToken) : at.Command("get_expr_policy", $$"""{"network_id":{{network}}}""", null);
        using var client = await at.ConnectAsync();
        await Wait.UntilAsync(() => at.Server.ConnectionCount == 1, "the connection");
        await Wait.ForAsync(
            async () =>
            {
                await at.Time.RunUntilEndedAsync(client.SendAsync(Enumerable.Repeat(large, 200).SelectMany(bytes => bytes).ToArray()), Short);
                at.Time.Advance(Short);
                return at.Server.ConnectionCount;
            },
            count => count == 0,
            "the connection to be aborted");
        await Wait.UntilAsync(() => at.Server.BufferedBytes == 0, "its memory to be free");
    }

    private async Task TryAsync(string entrance, WireOptions limits, Func<Entrance, Task> check, HttpProtocols protocols = HttpProtocols.Http1)
    {
        await using var at = await Entrance.StartAsync(entrance, shared.Host, limits, protocols);
        await check(at);
        if (_logged is null) return;
        Assert.Single(at.Log.Split('\n'), line => line.Contains($"A client at 127.0.0.1 has reached the limit {_logged}.", StringComparison.Ordinal));
    }
}
