using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Client;

namespace Membership.Benchmarks.Replicas;

/// <summary>The hidden mode <c>load</c>: clients in their own process.</summary>
internal static class LoadProcess
{
    public const string Mode = "load";

    // The number of requests that a replica reads in advance.
    private const int CallersPerConnection = 64;

    public static async Task<int> RunAsync()
    {
        var callers = new CallerPool();
        var clients = new Dictionary<int, List<MembershipClient>>();
        var loop = new CommandLoop().On<LoadOrder>("load", async order =>
        {
            if (!clients.TryGetValue(order.Port, out var open)) clients[order.Port] = open = [];
            var needed = (order.Clients + CallersPerConnection - 1) / CallersPerConnection;
            while (open.Count < needed) open.Add(Connect(order.Port));
            return await callers.RunAsync(order, i => new ClientTarget(open[i % needed]));
        });
        await loop.RunAsync(ready: true);
        return 0;
    }

    public static MembershipClient Connect(int port)
    {
        // The callers are independent, like those of etcd's client, whose concurrent requests have no order either.
        var options = new MembershipClientOptions { Cluster = ReplicaPlan.ClusterId, Replicas = [new("127.0.0.1", port)], AnyOrder = true };
        return new(options, ClientIdentity.AdminToken(ReplicaPlan.AdminToken));
    }
}

/// <summary>Performs operations as an admin.</summary>
internal sealed class ClientTarget(IMembership client) : IMembershipTarget
{
    public async ValueTask<string?> JoinAsync(NodeId node, NetworkId network) => Judge(await client.JoinNetworkAsync(node, network));

    public async ValueTask<string?> LeaveAsync(NodeId node, NetworkId network) => Judge(await client.LeaveNetworkAsync(node, network));

    public async ValueTask<string?> SetTagsAsync(NodeId node, NetworkId network, string tag) =>
        Judge(await client.SetMemberTagsAsync(network, node, [tag]));

    private static string? Judge<T>(ClientOutcome<T> outcome) => outcome is Done<T> ? null : outcome.ToString();
}
