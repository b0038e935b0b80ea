using System.Net;
using System.Net.Http.Json;
using System.Net.ServerSentEvents;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Queries;
using Membership.Testing;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Web;

/// <summary>Streams on routes that require a membership.</summary>
[Trait("Category", "Extended")]
public sealed class RequiredMemberTests
{
    private const string Approved = "approved";

    // After each random change, a witness gets a new tag. A stream must show that tag exactly if its route would admit the node again.
    [Fact]
    public async Task A_stream_goes_on_exactly_while_its_route_admits_the_node()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var (random, witness) = (new Random(Seed.Value), await cluster.AddNodeAsync());
        var own = await CreateAsync(cluster, witness, "own");
        var reader = await cluster.AddNodeAsync();
        await AdmitAsync(cluster, own, reader);
        var (kept, ended) = (0, 0);
        for (var round = 0; round < 16; round++)
        {
            var (node, other) = (await cluster.AddNodeAsync(), await CreateAsync(cluster, witness, $"other{round}"));
            foreach (var network in (NetworkId[])[own, other]) await AdmitAsync(cluster, network, node);
            using var http = ClientOf(service, cluster, node);
            string[] routes = [$"/tag/{own}", $"/group/{own}/peers", $"/named/{own}/{other}", $"/{other}/v1/watch", $"/{other}/v1/watch_peers"];
            var open = new List<(string Route, Lines Stream)>();
            foreach (var route in routes) open.Add((route, (await OpenAsync(route))!));
            for (var step = 0; step < 3; step++)
            {
                var (change, mark) = (await ChangeAsync(cluster, random, node, random.Next(2) == 0 ? own : other, mayDelete: other), $"mark{round}x{step}");
                (await cluster.Client.SetMemberTagsAsync(own, witness, [mark])).Require();
                foreach (var (route, stream) in open.ToArray())
                {
                    await using var fresh = await OpenAsync(route);
                    var shows = await stream.ShowsAsync(mark);
                    Assert.True(shows == fresh is not null, $"After {change}, the stream of {route} {(shows ? "goes on" : "has ended")}. Seed {Seed.Value}.");
                    kept += shows ? 1 : 0;
                    if (shows) continue;
                    Assert.Matches("\"code\":\"(not_a_member|stale_credential|node_not_found)\"", stream.Last);
                    ended++;
                    open.Remove((route, stream));
                    await stream.DisposeAsync();
                }
            }

            foreach (var (_, stream) in open) await stream.DisposeAsync();

            // The commands run with an admin's token. So only the route's requirement can end their streams.
            Task<Lines?> OpenAsync(string route) => Lines.OpenAsync(http, route, route.Split("/v1/") switch
            {
                [_, "watch"] => new() { ["network_id"] = own.Value, ["from_revision"] = cluster.Leader.Replica.Revision + 1, ["max"] = 100, ["wait_ms"] = 0 },
                [_, "watch_peers"] => new() { ["network_id"] = own.Value, ["node_id"] = reader.Id.Value },
                _ => null,
            });
        }

        Assert.True(kept > 20 && ended > 20, $"Only {kept} streams went on, and {ended} ended.");
    }

    [Fact]
    public async Task The_feed_of_the_page_ends_with_the_tag_of_its_reader()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var (witness, node) = (await cluster.AddNodeAsync(), await cluster.AddNodeAsync());
        var network = await CreateAsync(cluster, witness, "own");
        await AdmitAsync(cluster, network, node);
        using var http = ClientOf(service, cluster, node);
        await using var feed = (await Lines.OpenAsync(http, $"/{network}/page/api/feed", command: null))!;

        (await cluster.Client.SetMemberTagsAsync(network, witness, ["earlier"])).Require();
        Assert.True(await feed.ShowsAsync("earlier"));
        (await cluster.Client.SetMemberTagsAsync(network, node, [])).Require();
        (await cluster.Client.SetMemberTagsAsync(network, witness, ["too-late"])).Require();
        Assert.False(await feed.ShowsAsync("too-late"));
    }

    // An agent of 0.7.0 drops its peers and enrols after each not_a_member. So only a node that still has a list gets this code.
    [Fact]
    public async Task A_forbidden_node_is_told_to_drop_the_list_that_it_resumes()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var (network, nodes) = await PeerRouteTests.CreateAsync(cluster, 2);
        await using var first = await PeerRouteTests.OpenAsync(service, cluster, nodes[0], $"/group/{network}/peers");
        var cursor = (string)(await first.NextAsync())["cursor"]!;

        await using var resumed = await PeerRouteTests.OpenAsync(service, cluster, nodes[0], $"/tag/{network}", cursor);
        Assert.Equal((HttpStatusCode.Forbidden, "not_a_member"), await resumed.RefusalAsync());
        Assert.Equal("403", await service.AskAsync(await SignedService.SignAsync(nodes[0].Key, cluster.Time, $"/tag/{network}", host: "localhost")));
    }

    private static Task<SignedService> StartAsync(MembershipTestCluster cluster) => SignedService.StartAsync(
        services =>
        {
            services.UseMembershipTestReplica(cluster.Leader).AddAuthentication().AddNodeSignatures().AddMemberCertificates();
            services.AddAuthorizationBuilder().AddPolicy("staff", policy => policy.AddAuthenticationSchemes(NodeSignatureOptions.Scheme)
                .AddRequirements(new MemberRequirement { RouteParameter = "other", Role = Role.Admin, Tag = Approved }));
        },
        web =>
        {
            web.MapMembershipPeers("/tag/{network}", [], Render).RequireMember(tag: Approved);
            web.MapGroup("/group/{network}").RequireMember(Role.Admin).MapMembershipPeers("/peers", [], Render);
            web.MapMembershipPeers("/named/{network}/{other}", [], Render).RequireAuthorization("staff");
            web.MapMembershipApi("/{network}/v1").RequireMember(tag: Approved);
            web.MapMembershipPage("/{network}/page").RequireMember(tag: Approved);
        });

    private static JsonNode Render(Peer peer) => string.Join(' ', peer.Networks.SelectMany(network => network.Tags));

    private static HttpClient ClientOf(SignedService service, MembershipTestCluster cluster, TestNode node) =>
        new(new NodeSigningHandler(node.Key, new SocketsHttpHandler { MaxResponseDrainSize = 0 }) { Time = cluster.Time }) { BaseAddress = service.Address };

    private static async Task<NetworkId> CreateAsync(MembershipTestCluster cluster, NodeId owner, string name) =>
        (await cluster.Client.CreateNetworkAsync(new() { Creator = owner, Name = name, Enterprise = true })).Require().Network;

    private static async Task AdmitAsync(MembershipTestCluster cluster, NetworkId network, NodeId node)
    {
        (await cluster.Client.SetMemberAsync(network, node, Role.Admin)).Require();
        (await cluster.Client.SetMemberTagsAsync(network, node, [Approved])).Require();
    }

    // A change may be rejected. It then changes nothing, and all streams must go on.
    private static async Task<string> ChangeAsync(MembershipTestCluster cluster, Random random, NodeId node, NetworkId network, NetworkId mayDelete)
    {
        var (admin, lifetime) = (cluster.Client, TimeSpan.FromSeconds(random.Next(2) == 0 ? 60 : 3_600));
        (string Name, Func<Task> Run)[] changes =
        [
            ("no tags", async () => _ = await admin.SetMemberTagsAsync(network, node, [])),
            ("more tags", async () => _ = await admin.SetMemberTagsAsync(network, node, [Approved, "more"])),
            ("a demotion", async () => _ = await admin.DemoteMemberAsync(network, node)),
            ("a kick", async () => _ = await admin.KickMemberAsync(network, node)),
            ("a departure", async () => _ = await admin.LeaveNetworkAsync(node, network)),
            ("a member's expiry", async () => _ = await admin.SetMemberExpiryAsync(network, node, lifetime)),
            ("a node's expiry", async () => _ = await admin.SetNodeExpiryAsync(node, lifetime)),
            ("a deletion", async () => _ = await admin.DeleteNetworkAsync(mayDelete)),
            ("a member's suspension", async () => _ = await admin.SetMemberSuspendedAsync(mayDelete, node, suspended: true)),
            ("a node's suspension", async () => _ = await admin.SetNodeSuspendedAsync(node, suspended: true)),
            ("a deregistration", async () => _ = await admin.DeregisterNodeAsync(node)),
            ("a new key", async () => _ = await admin.RotateNodeKeyAsync(node, cluster.NewKey())),
            ("a value", async () => _ = await admin.SetValueAsync(node, "note", $"{random.Next()}")),
        ];
        var (name, run) = changes[random.Next(changes.Length)];
        await run();
        await cluster.AdvanceAsync(TimeSpan.FromSeconds(61));
        return $"{name} in network {network}";
    }

    private sealed class Lines(HttpResponseMessage answer, IAsyncEnumerator<SseItem<string>> events) : IAsyncDisposable
    {
        public string Last { get; private set; } = "";

        /// <summary>Returns null when the route does not admit the node.</summary>
        public static async Task<Lines?> OpenAsync(HttpClient http, string route, JsonObject? command)
        {
            using var request = new HttpRequestMessage(command is null ? HttpMethod.Get : HttpMethod.Post, route);
            if (command is not null)
            {
                command["follow"] = true;
                command["admin_token"] = MembershipTestCluster.AdminToken;
                request.Content = JsonContent.Create(command);
            }

            var answer = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead);
            if (answer.IsSuccessStatusCode)
                return new(answer, SseParser.Create(await answer.Content.ReadAsStreamAsync()).EnumerateAsync().GetAsyncEnumerator());
            using (answer) Assert.Contains((int)answer.StatusCode, (int[])[401, 403, 404]);
            return null;
        }

        /// <summary>Reads until an event has a text. Returns false when the stream ends first.</summary>
        public async Task<bool> ShowsAsync(string text)
        {
            while (await events.MoveNextAsync().AsTask().WaitAsync(Wait.Limit))
            {
                Last = events.Current.Data;
                if (Last.Contains(text, StringComparison.Ordinal)) return true;
            }

            return false;
        }

        public async ValueTask DisposeAsync()
        {
            await events.DisposeAsync();
            answer.Dispose();
        }
    }
}
