using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;

namespace Membership.Benchmarks.Etcd;

/// <summary>The operation of the clients of etcd.</summary>
internal enum EtcdOperation
{
    /// <summary>Puts of 100 bytes.</summary>
    Put,

    /// <summary>The transaction of a join.</summary>
    Transaction,

    /// <summary>Linearizable gets.</summary>
    Get,

    /// <summary>Nine gets per put.</summary>
    Mix,
}

/// <summary>The settings of one run against etcd.</summary>
internal sealed record EtcdOrder(EtcdOperation Operation, int Clients, double Seconds, int Port);

/// <summary>The hidden mode <c>etcd-load</c>: clients of etcd in their own process.</summary>
internal static class EtcdLoad
{
    public const string Mode = "etcd-load";

    // etcd is fastest with about this number, among 4, 16, 32, 64 and 256.
    private const int ClientsPerConnection = 64;

    private static long s_member;

    public static async Task<int> RunAsync()
    {
        var connections = new Dictionary<int, List<EtcdClient>>();
        await new CommandLoop()
            .On<EtcdOrder>("load", async order =>
            {
                if (!connections.TryGetValue(order.Port, out var open)) connections[order.Port] = open = [];
                var needed = (order.Clients + ClientsPerConnection - 1) / ClientsPerConnection;
                while (open.Count < needed) open.Add(await EtcdClient.ConnectAsync(order.Port));
                var clients = Enumerable.Range(0, order.Clients).Select(i => ToClient(open[i % needed], order.Operation)).ToList();
                return await ClosedLoop.RunAsync(clients, TimeSpan.FromSeconds(order.Seconds));
            })
            .RunAsync(ready: true);
        return 0;
    }

    private static Func<ValueTask<string?>> ToClient(EtcdClient client, EtcdOperation operation)
    {
        var turn = 0;
        return operation switch
        {
            EtcdOperation.Mix => () => new(++turn % (MembershipCaller.ReadsPerMutation + 1) == 0 ? client.PutAsync(AnyKey()) : client.GetAsync(AnyKey())),
            EtcdOperation.Put => () => new(client.PutAsync(AnyKey())),
            EtcdOperation.Transaction => () => new(client.JoinAsync((ulong)Interlocked.Increment(ref s_member))),
            _ => () => new(client.GetAsync(AnyKey())),
        };
    }

    private static int AnyKey() => Random.Shared.Next(EtcdClient.StandingKeys);
}
