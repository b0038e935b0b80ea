using System.Collections.Concurrent;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Membership.Protocol.Signing;
using Membership.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using WireGuardAgent;
using HttpResults = Microsoft.AspNetCore.Http.Results;

namespace Membership.Registry.Tests.Web;

/// <summary>The sample's agent, with a machine that only records its tunnels.</summary>
public sealed class AgentTests
{
    private const string Approved = "approved";
    private const string Address = "address";

    private int _enrolments;

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_keeps_its_peers_at_a_registry_that_was_founded_anew_and_resumes_at_its_own(bool isKeyKnown)
    {
        await using var own = await MembershipTestCluster.StartAsync(1);
        await using var ownService = await StartAsync(own);
        var (key, (network, joinKey)) = (Handlers.TestNode.NewKey(), await FoundAsync(own));
        var machine = new Machine { Service = ownService };
        await using (machine.Run(key, own, joinKey)) await Wait.UntilAsync(() => machine.Mesh?.Peers.Count == 1, "the first list");

        // The machine's id is now that of another machine. Its key is unknown, or enrols under another id.
        await using var mistaken = await MembershipTestCluster.StartAsync(1);
        await using var mistakenService = await StartAsync(mistaken);
        var (_, otherJoinKey) = await FoundAsync(mistaken);
        await mistaken.AddNodeAsync();
        if (isKeyKnown) (await mistaken.Client.RegisterNodeAsync(key.PublicKey)).Require();
        var (saved, enrolments) = (machine.Mesh, _enrolments);
        machine.Service = mistakenService;
        await using (machine.Run(key, own, otherJoinKey))
        {
            await Wait.UntilAsync(() => machine.Count("wrong_cluster") >= 2, "two refusals");
            Assert.Equal((saved, enrolments), (machine.Mesh, _enrolments));

            (await own.Client.SetMemberAsync(network, await own.AddNodeAsync(), Role.Member)).Require();
            machine.Service = ownService;
            await Wait.UntilAsync(() => machine.Mesh!.Peers.Count == 2, "the new peer");
            (await own.Client.DeregisterNodeAsync(saved!.Me.Node)).Require();
            await Wait.UntilAsync(() => machine.Mesh!.Peers.Count == 0, "the end of the access");
        }
    }

    [Theory]
    [Trait("Category", "Slow")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task It_has_no_tunnels_while_it_lacks_the_tag_of_the_route_and_loses_its_access_only_once(bool isAway)
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster);
        var (key, (network, joinKey)) = (Handlers.TestNode.NewKey(), await FoundAsync(cluster));
        var machine = new Machine { Service = service };
        await using var first = machine.Run(key, cluster, joinKey);
        await Wait.UntilAsync(() => machine.Mesh?.Peers.Count == 1, "the first list");
        if (isAway) await first.DisposeAsync();

        var node = machine.Mesh!.Me.Node;
        (await cluster.Client.SetMemberTagsAsync(network, node, [])).Require();
        await using var second = isAway ? machine.Run(key, cluster, joinKey) : null;
        await Wait.UntilAsync(() => machine.Count("403 .") >= 1, "a refusal without a list");
        Assert.Empty(machine.Mesh.Peers);

        (await cluster.Client.SetMemberTagsAsync(network, node, [Approved])).Require();
        await Wait.UntilAsync(() => machine.Mesh.Peers.Count == 1, "the peers");
        Assert.Equal(1, machine.Count("not_a_member"));
    }

    [Fact]
    public async Task The_stream_brings_the_present_address_also_during_a_suspension_and_after_a_restart()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await StartAsync(cluster, tag: null);
        var key = Handlers.TestNode.NewKey();
        var (_, joinKey) = await FoundAsync(cluster);
        var machine = new Machine { Service = service };
        (await cluster.Client.DeclareValueAsync(new(Address) { Readers = ValueAccess.Peers })).Require();
        await using var first = machine.Run(key, cluster, joinKey);
        await SeeAsync("at ", peers: 1);
        var node = machine.Mesh!.Me.Node;

        (await cluster.Client.SetValueAsync(node, Address, "1")).Require();
        await SeeAsync("at 1", peers: 1);
        (await cluster.Client.SetNodeSuspendedAsync(node, suspended: true)).Require();
        await SeeAsync("at 1", peers: 0);

        await first.DisposeAsync();
        (await cluster.Client.SetValueAsync(node, Address, "2")).Require();
        await using var second = machine.Run(key, cluster, joinKey);
        await SeeAsync("at 2", peers: 0);
        await Wait.UntilAsync(() => machine.Count("is suspended") > 0, "the report of the suspension");
        (await cluster.Client.SetNodeSuspendedAsync(node, suspended: false)).Require();
        await SeeAsync("at 2", peers: 1);
        Assert.Equal(node, machine.Mesh.Me.Node);

        Task SeeAsync(string address, int peers) =>
            Wait.UntilAsync(() => machine.Mesh is { Addresses: [var own] } mesh && own == address && mesh.Peers.Count == peers, $"{peers} peers {address}");
    }

    [Theory]
    [InlineData("192.0.2.1:1", "a2V5=\t203.0.113.9:40000", false)]
    [InlineData("192.0.2.1:2", "a2V5=\t203.0.113.9:40000", true)]
    [InlineData("192.0.2.1:1", "a2V5=\t(none)", true)]
    [InlineData("192.0.2.1:1", "b3RoZXI=\t192.0.2.2:1", true)]
    [InlineData("192.0.2.1:1", "", true)]
    public void WireGuard_gets_an_endpoint_only_if_it_is_new_or_the_interface_has_none(string published, string shown, bool isPassed)
    {
        var endpoints = new PublishedEndpoints();
        endpoints.Remember(["", Config("Endpoint = 192.0.2.1:1\n")]);

        var line = $"Endpoint = {published}\n";
        Assert.Equal(Config(isPassed ? line : ""), endpoints.Configure(["", Config(line)], shown));

        static string Config(string endpoint) => $"[Peer]\nPublicKey = a2V5=\n{endpoint}AllowedIPs = fd00::1/128\n";
    }

    [Fact]
    public async Task It_does_not_retry_before_the_delay_that_the_service_asks_for()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        await using var service = await SignedService.StartAsync(_ => { }, web => web.MapPost("/enrol", http =>
        {
            http.Response.StatusCode = 503;
            if (Interlocked.Increment(ref _enrolments) == 1) http.Response.Headers.RetryAfter = "60";
            return Task.CompletedTask;
        }));
        var machine = new Machine { Service = service };
        var (_, joinKey) = await FoundAsync(cluster);
        await using var running = machine.Run(Handlers.TestNode.NewKey(), cluster, joinKey);
        await Wait.UntilAsync(() => machine.Count("503") > 0, "the rejection");

        var undelayed = new Machine { Service = service };
        await using var retrying = undelayed.Run(Handlers.TestNode.NewKey(), cluster, joinKey);
        await Wait.UntilAsync(() => undelayed.Count("503") >= 3, "the retries of a machine that was given no delay");

        Assert.Equal(1, machine.Count("503"));
    }

    private static async Task<(NetworkId Network, string JoinKey)> FoundAsync(MembershipTestCluster cluster)
    {
        var (network, _) = await PeerRouteTests.CreateAsync(cluster, 1);
        return (network, (await cluster.Client.CreateJoinKeyAsync(network, new() { Enrols = true, Tags = [Approved] })).Require().Key);
    }

    private Task<SignedService> StartAsync(MembershipTestCluster cluster, string? tag = Approved) => SignedService.StartAsync(
        services => services.UseMembershipTestReplica(cluster.Leader).AddAuthentication().AddNodeSignatures(),
        web =>
        {
            web.MapMembershipEnrolment("/enrol", async machine =>
            {
                Interlocked.Increment(ref _enrolments);
                var enrolled = await machine.EnrolAsync();
                return HttpResults.Ok(new { enrolled.Node, enrolled.Network, Address = $"in {enrolled.Network}", Suspended = enrolled.IsSuspended });
            });
            var peers = web.MapMembershipPeers("/networks/{network}/wireguard/peers", [Address],
                peer => new JsonObject { ["node"] = peer.Node.Value, ["config"] = "" },
                self => new JsonObject { ["addresses"] = new JsonArray($"at {self.ValueOf(Address)}") });
            if (tag is not null) peers.RequireMember(tag: tag);
            web.MapPut("/me/tunnel", () => HttpResults.NoContent()).RequireAuthorization();
            web.MapPost("/me/renewal", () => HttpResults.NoContent()).RequireAuthorization();
        });

    private sealed class Machine : IMachine
    {
        private readonly ConcurrentQueue<string> _problems = [];

        /// <summary>The service that answers at the agent's address.</summary>
        public required SignedService Service { get; set; }

        public Mesh? Mesh { get; private set; }

        public Tunnel Tunnel { get; } = new("key", "192.0.2.1:1");

        public Mesh? Load() => Mesh;

        public void Apply(Mesh mesh) => Mesh = mesh;

        public void Report(string problem) => _problems.Enqueue(problem);

        public int Count(string text) => _problems.Count(problem => problem.Contains(text, StringComparison.Ordinal));

        public Running Run(NodeKey key, MembershipTestCluster cluster, string joinKey) => new(async stop =>
        {
            var connections = new SocketsHttpHandler { ConnectCallback = ConnectAsync, PooledConnectionLifetime = TimeSpan.Zero, UseProxy = false };
            using var service = new Service(Service.Address, key, connections, cluster.Time);
            await new Agent(service, this, cluster.Leader.Replica.ClusterId, joinKey).RunAsync(stop);
        });

        private async ValueTask<Stream> ConnectAsync(SocketsHttpConnectionContext context, CancellationToken cancel)
        {
            var socket = new Socket(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            await socket.ConnectAsync(Service.Address.Host, Service.Address.Port, cancel);
            return new NetworkStream(socket, ownsSocket: true);
        }
    }

    private sealed class Running : IAsyncDisposable
    {
        private readonly CancellationTokenSource _stop = new();
        private readonly Task _agent;

        public Running(Func<CancellationToken, Task> run) => _agent = run(_stop.Token);

        public async ValueTask DisposeAsync()
        {
            if (_stop.IsCancellationRequested) return;
            await _stop.CancelAsync();
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => _agent);
            _stop.Dispose();
        }
    }
}
