using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Queries;
using Membership.Registry.Tests.Client;
using Membership.Registry.Tests.Web;
using Membership.Testing;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>A cluster in memory with one network, whose first node is the owner. A follower serves TCP, and a host's routes over HTTP.</summary>
internal sealed class Mesh : IAsyncDisposable
{
    /// <summary>The name of the members' numbers.</summary>
    public const string Address = "address";

    private ServedReplica _tcp = null!;
    private int _renderings;

    public MembershipTestCluster Cluster { get; private set; } = null!;

    public SignedService Http { get; private set; } = null!;

    public NetworkId Network { get; private set; }

    public IReadOnlyList<TestNode> Nodes { get; private set; } = [];

    /// <summary>The client of an admin, over TCP.</summary>
    public MembershipClient Admin => _tcp.Admin;

    /// <summary>The number of peers that the host has rendered.</summary>
    public int Renderings => Volatile.Read(ref _renderings);

    /// <summary>Starts a network with one member for each tag.</summary>
    public static async Task<Mesh> StartAsync(string[] tags, MembershipTestClusterOptions? options = null)
    {
        var mesh = new Mesh { Cluster = await MembershipTestCluster.StartAsync(3, options) };
        (mesh.Network, mesh.Nodes) = await PeerRouteTests.CreateAsync(mesh.Cluster, tags.Length);
        var setup = new Transaction().DeclareValue(new(Address) { Unique = true, Readers = ValueAccess.Peers });
        foreach (var (node, tag) in mesh.Nodes.Zip(tags)) setup.SetMemberTags(mesh.Network, node, [tag]);
        (await mesh.Cluster.Client.RunTransactionAsync(setup)).Require();

        var follower = mesh.Cluster.Followers[0];
        mesh._tcp = await ServedReplica.StartAsync(follower);
        mesh.Http = await SignedService.StartAsync(services => services.UseMembershipTestReplica(follower).AddAuthentication().AddNodeSignatures(), mesh.Map);
        return mesh;
    }

    /// <summary>Returns the client of a node, over TCP.</summary>
    public MembershipClient As(TestNode node) => Admin.As(ClientIdentity.Node(node.Id, node.Key));

    /// <summary>Returns rules from texts such as <c>laptop:server</c>.</summary>
    public static PeerRules Rules(params string[] pairs) => new(pairs.Select(pair => new TagPair(pair.Split(':')[0], pair.Split(':')[1])));

    /// <summary>Opens the stream of the route <c>peers</c> or <c>guarded</c>.</summary>
    public Task<PeerRouteTests.Events> OpenAsync(TestNode node, string route = "peers", string? cursor = null) =>
        PeerRouteTests.OpenAsync(Http, Cluster, node, $"/{Network}/{route}", cursor);

    /// <summary>Sends a signed GET request, and returns the text of a success or the status.</summary>
    public async Task<string> AskAsync(TestNode node, string path) =>
        await Http.AskAsync(await SignedService.SignAsync(node.Key, Cluster.Time, path, host: "localhost"));

    public async ValueTask DisposeAsync()
    {
        await Http.DisposeAsync();
        await _tcp.DisposeAsync();
        await Cluster.DisposeAsync();
    }

    private void Map(WebApplication web)
    {
        web.MapMembershipPeers("/{network}/peers", [Address], Render, self => $"{self.ValueOf(Address, Network)}");
        web.MapMembershipPeers("/{network}/guarded", [], Render).RequireMember();
    }

    private JsonNode Render(Peer peer)
    {
        Interlocked.Increment(ref _renderings);
        return peer.Node.Value;
    }
}
