using System.Net;
using System.Security.Cryptography.X509Certificates;
using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>A real replica with an endpoint on loopback, and an admin's client.</summary>
internal sealed class ServedReplica : IAsyncDisposable
{
    private readonly RegistryServer _server;

    private readonly MembershipClientOptions _options;

    private ServedReplica(RegistryServer server, MembershipClientOptions options, string adminToken)
    {
        (_server, _options) = (server, options);
        Admin = Connect(adminToken);
    }

    public MembershipClient Admin { get; }

    public static Task<ServedReplica> StartAsync(ReplicaHost host, X509Certificate2? certificate = null)
    {
        var registry = new RegistryOptions { Registration = RegistrationMode.Proof, AdminTokens = { RegistryClient.AdminToken } };
        var handlers = new RegistryHandlers(host.Replica, registry, host.Secret, host.Time);
        return StartAsync(handlers, ReplicaHost.ClusterId, host.Time, RegistryClient.AdminToken, certificate);
    }

    public static Task<ServedReplica> StartAsync(Testing.TestReplica replica, X509Certificate2? certificate = null) =>
        StartAsync(replica.Handlers, replica.Cluster.Topology.ClusterId, replica.Cluster.Time, Testing.MembershipTestCluster.AdminToken, certificate);

    public MembershipClient As(TestNode node) => Admin.As(ClientIdentity.Node(node.Id, node.Key));

    /// <summary>Returns a client with its own connections.</summary>
    public MembershipClient Connect(string token, string? cluster = null) => new(_options with { Cluster = cluster ?? _options.Cluster }, ClientIdentity.AdminToken(token));

    /// <summary>Registers a new node.</summary>
    public async Task<TestNode> RegisterAsync()
    {
        var key = TestNode.NewKey();
        return new((await Admin.RegisterNodeAsync(key.PublicKey)).Require().Node, key);
    }

    public async ValueTask DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _server.DisposeAsync();
    }

    public static async Task<ServedReplica> StartAsync(RegistryHandlers handlers, string clusterId, TimeProvider time, string adminToken, X509Certificate2? certificate)
    {
        var server = new RegistryServer(handlers, new() { EndPoint = new(IPAddress.Loopback, 0), Certificate = certificate });
        await server.StartAsync();
        var options = new MembershipClientOptions
        {
            Cluster = clusterId,
            Replicas = [new(server.EndPoint.Address.ToString(), server.EndPoint.Port)],
            Tls = certificate is null ? null : new() { Authorities = [certificate], ServerName = "replica.test" },
            TimeProvider = time,
            RequestLimit = Wait.Limit,
            AnswerLimit = Wait.Limit,
            ConnectLimit = Wait.Limit,
        };
        return new(server, options, adminToken);
    }
}
