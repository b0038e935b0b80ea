using System.Net;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Queries;
using Membership.Registry.Wire;
using Membership.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Web;

/// <summary>The route with which a host streams a node's peers in its own form.</summary>
[Trait("Category", "Extended")]
public sealed class PeerRouteTests
{
    private int _renderings;

    [Fact]
    public async Task Nodes_share_the_rendering_of_a_list_and_of_a_change_and_only_a_removal_ends_a_stream()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var (network, nodes) = await CreateAsync(cluster, 5);
        var streams = await Task.WhenAll(nodes.Select(node => OpenAsync(service, cluster, node, $"/{network}/peers")));
        var lists = await Task.WhenAll(streams.Select(stream => stream.NextAsync()));
        Assert.Equal("""["2 at ","3 at ","4 at ","5 at "]""", lists[0]["peers"]!.ToJsonString());
        Assert.All(lists, list => Assert.True((bool)list["reset"]!));

        // The owner's role could show it further values, so it has a sight of its own.
        Assert.Equal(4 + 5, _renderings);
        (await cluster.Client.SetValueAsync(nodes[0].Id, "at", "here")).Require();
        foreach (var stream in streams[1..]) Assert.Equal("""["1 at here"]""", (await stream.NextChangeAsync())["peers"]!.ToJsonString());
        Assert.Equal(4 + 5 + 1, _renderings);

        (await cluster.Client.KickMemberAsync(network, nodes[4])).Require();
        Assert.Equal("not_a_member", (string?)(await streams[4].NextChangeAsync())["code"]);
        (await cluster.Client.RotateNodeKeyAsync(nodes[3], cluster.NewKey())).Require();
        while (await streams[3].NextChangeAsync() is var page && page["removed"] is { } removed) Assert.Equal("[5]", removed.ToJsonString());
        Assert.Equal("stale_credential", (string?)streams[3].Last["code"]);

        await using var resumed = await OpenAsync(service, cluster, nodes[1], "/peers", (string)lists[1]["cursor"]!);
        var missed = await resumed.NextAsync();
        Assert.Equal(("""["1 at here","4 at "]""", "[5]", null), (missed["peers"]!.ToJsonString(), missed["removed"]!.ToJsonString(), missed["reset"]));
        foreach (var stream in streams) await stream.DisposeAsync();
    }

    [Theory]
    [InlineData("hidden")]
    [InlineData("bad")]
    public async Task A_peer_that_the_host_does_not_render_counts_as_removed(string value)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var (_, nodes) = await CreateAsync(cluster, 3);
        await using var stream = await OpenAsync(service, cluster, nodes[0], "/peers");
        await stream.NextAsync();

        (await cluster.Client.SetValueAsync(nodes[1].Id, "at", value)).Require();

        Assert.Equal("[2]", (await stream.NextChangeAsync())["removed"]!.ToJsonString());
        await using var later = await OpenAsync(service, cluster, nodes[0], "/peers");
        Assert.Equal("""["3 at "]""", (await later.NextAsync())["peers"]!.ToJsonString());
    }

    [Fact]
    public async Task A_long_list_comes_in_pages_and_needs_no_kept_state()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var (network, nodes) = await CreateAsync(cluster, 12);
        foreach (var node in nodes) (await cluster.Client.SetValueAsync(node.Id, "at", new string('x', 40_000))).Require();
        var selection = new PeerSelection(nodes[0]) { Values = ["at"] };

        await using var stream = await OpenAsync(service, cluster, nodes[0], $"/{network}/peers");
        var sizes = new List<int>();
        do sizes.Add((await stream.NextAsync())["peers"]!.AsArray().Count);
        while (stream.Last["partial"] is not null);
        Assert.Equal([2, 2, 2, 2, 2, 1], sizes);

        // Each list has another revision, and a replica keeps only eight states.
        for (var i = 0; i < 20; i++)
        {
            var revision = (await cluster.Client.SetMemberTagsAsync(network, nodes[1], [$"tag{i}"])).Revision;
            var list = await cluster.Client.As(Actor.ForNode(nodes[0])).GetPeersAsync(selection, i % 2 == 0 ? null : QueryOptions.Stale);
            Assert.Equal(nodes.Skip(1).Select(node => node.Id), list.Require().Select(peer => peer.Node));
            Assert.Equal((true, $"tag{i}"), (list.Revision >= revision, list.Require()[0].Networks[0].Tags[0]));
        }

        (await cluster.Client.DeclareValueAsync(new("at") { Readers = ValueAccess.Peers, Quiet = true })).Require();
        Assert.Equal(11, (await cluster.Client.GetPeersAsync(selection)).Require().Count(peer => peer.ValueOf("at") is not null));
    }

    [Fact]
    public async Task A_wrong_request_is_refused_with_its_code()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var ((network, nodes), stranger) = (await CreateAsync(cluster, 1), await cluster.AddNodeAsync());

        Assert.Equal("401", await service.AskAsync(new(HttpMethod.Get, "/peers", [], null)));
        Assert.Equal((HttpStatusCode.NotFound, "not_a_member"), await RefusalAsync(stranger, $"/{network}/peers"));
        Assert.Equal((HttpStatusCode.BadRequest, "invalid_argument"), await RefusalAsync(nodes[0], "/ops/peers"));
        Assert.Equal((HttpStatusCode.BadRequest, "invalid_argument"), await RefusalAsync(nodes[0], "/peers", cursor: "seven"));
        Assert.Equal("413 invalid_frame",
            await service.AskAsync(await SignedService.SignAsync(nodes[0].Key, cluster.Time, "/peers", host: "localhost") with { Body = "x" }));
        await Assert.ThrowsAsync<ArgumentException>(() => SignedService.StartAsync(
            services => services.UseMembershipTestReplica(cluster.Leader), web => web.MapMembershipPeers("/peers", ["Upper"], _ => 1)));

        async Task<(HttpStatusCode, string?)> RefusalAsync(TestNode node, string path, string? cursor = null)
        {
            await using var refused = await OpenAsync(service, cluster, node, path, cursor);
            return await refused.RefusalAsync();
        }
    }

    [Fact]
    public async Task The_route_has_the_limits_of_streams_connections_and_signed_requests()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var limits = new WireOptions
        {
            EndPoint = new(IPAddress.Loopback, 0), ConnectionsMax = 32, ConnectionsPerSourceMax = 4, InFlightPerSourceMax = 1, NodeMutationsPerSecond = 1,
            NodeMutationsBurst = 3,
        };
        await using var server = new RegistryServer(cluster.Leader.Handlers, limits, time: new FakeTimeProvider());
        await using var service = await StartAsync(cluster, server);
        var (_, nodes) = await CreateAsync(cluster, 4);
        var streams = new List<Events>();
        foreach (var node in (int[])[0, 0, 0, 0, 1, 2, 3]) streams.Add(await OpenAsync(service, cluster, nodes[node], "/peers"));

        Assert.Equal([200, 200, 429, 429, 200, 200, 503], streams.Select(stream => (int)stream.Status));
        foreach (var stream in streams) await stream.DisposeAsync();
        await Wait.UntilAsync(() => server.Services.Limits.Budgets.Streams.Count == 0, "the end of the streams");
    }

    internal static async Task<(NetworkId Network, IReadOnlyList<TestNode> Nodes)> CreateAsync(MembershipTestCluster cluster, int count)
    {
        var nodes = await cluster.AddNodesAsync(count);
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = nodes[0], Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        (await cluster.Client.DeclareValueAsync(new("at") { Readers = ValueAccess.Peers })).Require();
        foreach (var node in nodes.Skip(1)) (await cluster.Client.JoinNetworkAsync(node, network)).Require();
        await Wait.UntilAsync(() => cluster.Leader.Replica.State.FoundingId != 0, "the founding id, which a cursor covers");
        return (network, nodes);
    }

    internal static async Task<Events> OpenAsync(SignedService service, MembershipTestCluster cluster, TestNode node, string path, string? cursor = null)
    {
        var http = new HttpClient(new NodeSigningHandler(node.Key, new SocketsHttpHandler()) { Time = cluster.Time }) { BaseAddress = service.Address };
        if (cursor is not null) http.DefaultRequestHeaders.Add("Last-Event-ID", cursor);
        return new(http, await http.GetAsync(path, HttpCompletionOption.ResponseHeadersRead));
    }

    private Task<SignedService> StartAsync(MembershipTestCluster cluster, RegistryServer? limits = null) => SignedService.StartAsync(
        services =>
        {
            services.UseMembershipTestReplica(cluster.Leader).AddAuthentication().AddNodeSignatures();
            if (limits is not null) services.AddSingleton(limits).AddSingleton(cluster.Leader.Handlers);
        },
        web =>
        {
            web.MapMembershipPeers("/{network}/peers", ["at"], Render);
            web.MapMembershipPeers("/peers", ["at"], Render);
        });

    private JsonNode? Render(Peer peer)
    {
        Interlocked.Increment(ref _renderings);
        return $"{peer.ValueOf("at")}" switch { "hidden" => null, "bad" => throw new FormatException(), var at => (JsonNode)$"{peer.Node} at {at}" };
    }

    internal sealed class Events(HttpClient http, HttpResponseMessage answer) : IAsyncDisposable
    {
        private IAsyncEnumerator<SseItem<string>>? _events;

        public HttpStatusCode Status => answer.StatusCode;

        public JsonNode Last { get; private set; } = null!;

        public async Task<(HttpStatusCode, string?)> RefusalAsync() => (Status, (string?)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["code"]);

        public async Task<JsonNode> NextAsync()
        {
            _events ??= SseParser.Create(await answer.EnsureSuccessStatusCode().Content.ReadAsStreamAsync()).EnumerateAsync().GetAsyncEnumerator();
            Assert.True(await _events.MoveNextAsync().AsTask().WaitAsync(Wait.Limit));
            Last = JsonNode.Parse(_events.Current.Data)!;
            Assert.Equal((string?)Last["cursor"], _events.Current.EventId);
            return Last;
        }

        /// <summary>Skips the pages that only show that the stream is alive.</summary>
        public async Task<JsonNode> NextChangeAsync()
        {
            do await NextAsync();
            while (Last["peers"] is JsonArray { Count: 0 } && Last["removed"] is JsonArray { Count: 0 } && Last["self"] is null);
            return Last;
        }

        public async ValueTask DisposeAsync()
        {
            if (_events is not null) await _events.DisposeAsync();
            answer.Dispose();
            http.Dispose();
        }
    }
}
