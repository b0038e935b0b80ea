using System.Diagnostics;
using System.Text.Json;
using System.Threading.Channels;
using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.Postgres;
using Npgsql;

namespace Membership.Benchmarks.Real;

/// <summary>The loads of real use.</summary>
internal enum RealOperation
{
    /// <summary>All clients make nine reads for each change, as fast as they can.</summary>
    Mix,

    /// <summary>All clients make changes, as fast as they can.</summary>
    Changes,

    /// <summary>One client at a follower makes a change and then a read.</summary>
    ChangeAndRead,

    /// <summary>One client at the leader makes changes. The time ends when a watcher at a follower has the event.</summary>
    Event,

    /// <summary>All clients renew leases, as fast as they can.</summary>
    Renewals,
}

/// <summary>The settings of one run.</summary>
/// <param name="Operation">The load.</param>
/// <param name="Seconds">The length of the run.</param>
/// <param name="PauseMsMax">A single client pauses for a random time up to this one after each operation.</param>
/// <param name="Leader">The index of the leader.</param>
/// <param name="PoolSize">The number of connections that the callers of PostgreSQL share.</param>
internal sealed record RealOrder(RealOperation Operation, double Seconds = 0, int PauseMsMax = 0, int Leader = 0, int PoolSize = 0);

/// <summary>The systems that are compared.</summary>
internal enum SystemKind
{
    Membership,
    Etcd,
    Postgres,
}

/// <summary>The system that a process of clients calls.</summary>
internal sealed record RealPlan(SystemKind Kind, int[] Ports, CertificateFolder Tls, Fleet Fleet)
{
    /// <summary>True when the callers act for all nodes and share their connections, as those within a host do. Otherwise each caller is one node.</summary>
    public bool IsApplication { get; init; }
}

/// <summary>The hidden mode <c>real-load</c>: the same loads for the clients of all systems.</summary>
internal sealed class RealLoad(RealPlan plan)
{
    public const string Mode = "real-load";

    /// <summary>The number of clients that make changes. Their numbers begin at 1.</summary>
    public const int Clients = 256;

    private const int ReadsPerChange = 9;

    private readonly Dictionary<int, IRealClient> _clients = [];
    private readonly Dictionary<int, EtcdClient> _shared = [];
    private NpgsqlDataSource? _pool;
    private int _poolSize;

    public static async Task<int> RunAsync(string planText)
    {
        var load = new RealLoad(JsonSerializer.Deserialize<RealPlan>(planText)!);
        await new CommandLoop().On<RealOrder>("load", async order => await load.RunAsync(order)).RunAsync(ready: true);
        return 0;
    }

    /// <summary>Returns the next operation of a client in the mix.</summary>
    public static Func<ValueTask<string?>> Mix(IRealClient client, RealOrder order, int turn) => order.Operation switch
    {
        RealOperation.Changes => client.ChangeAsync,
        RealOperation.Renewals => client.RenewAsync,
        _ => () => ++turn % (ReadsPerChange + 1) == 0 ? client.ChangeAsync() : client.ReadAsync(),
    };

    // The operation counts itself, so that it can leave out a part of its time.
    private static async Task<LoadResult> RepeatAsync(RealOrder order, Func<Tally, long, Task> operation)
    {
        var (tally, clock) = (new Tally(), Stopwatch.StartNew());
        while (clock.Elapsed.TotalSeconds < order.Seconds)
        {
            await operation(tally, Stopwatch.GetTimestamp());
            if (order.PauseMsMax > 0) await Task.Delay(1 + Random.Shared.Next(order.PauseMsMax));
        }

        return tally.ToResult(clock.Elapsed);
    }

    private async Task<LoadResult> RunAsync(RealOrder order)
    {
        if (order.PoolSize != _poolSize) await ReplacePoolAsync(order.PoolSize);
        var follower = (order.Leader + 1) % plan.Ports.Length;
        if (order.Operation is RealOperation.Mix or RealOperation.Changes or RealOperation.Renewals) return await MixAsync(order);
        if (order.Operation == RealOperation.Event) return await WatchAsync(order, follower);
        var client = await ClientAsync(IndexAt(follower));
        return await RepeatAsync(order, async (tally, began) => tally.Add(began, await client.ChangeAsync() ?? await client.ReadAsync()));
    }

    // The connections are opened before the run.
    private async Task ReplacePoolAsync(int size)
    {
        if (_pool is not null) await _pool.DisposeAsync();
        _pool = PostgresGroup.Connect(plan.Ports[0], plan.Tls, size);
        _poolSize = size;
        var connections = await Task.WhenAll(Enumerable.Range(0, size).Select(_ => _pool.OpenConnectionAsync().AsTask()));
        foreach (var connection in connections) await connection.DisposeAsync();
    }

    private async Task<LoadResult> MixAsync(RealOrder order)
    {
        var clients = new List<Func<ValueTask<string?>>>();
        for (var i = 1; i <= Clients; i++) clients.Add(Mix(await ClientAsync(i), order, turn: i));
        return await ClosedLoop.RunAsync(clients, TimeSpan.FromSeconds(order.Seconds));
    }

    private async Task<LoadResult> WatchAsync(RealOrder order, int follower)
    {
        var changes = Channel.CreateUnbounded<bool>();
        var writer = await ClientAsync(IndexAt(order.Leader));
        await using var watcher = await ConnectAsync(0, plan.Ports[follower]);
        await watcher.WatchAsync(IndexAt(order.Leader), () => changes.Writer.TryWrite(true));

        // The first change waits for the watcher's connection, so it does not count.
        await ChangeAsync(new(), 0);
        return await RepeatAsync(order, ChangeAsync);

        async Task ChangeAsync(Tally tally, long began)
        {
            var change = writer.ChangeAsync();
            await changes.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(10));
            tally.Add(began, failure: null);
            if (await change is { } failure) tally.Add(began, failure);
        }
    }

    // Client i calls replica i modulo the number of replicas.
    private int IndexAt(int replica) => plan.Ports.Length + replica;

    private async Task<IRealClient> ClientAsync(int index)
    {
        if (_clients.TryGetValue(index, out var client)) return client;
        _clients[index] = client = await ConnectAsync(index, plan.Ports[index % plan.Ports.Length]);
        return await client.ReadAsync() is { } failure ? throw new InvalidOperationException(failure) : client;
    }

    private async Task<IRealClient> ConnectAsync(int index, int port)
    {
        var share = plan.IsApplication ? FleetShare.OfCaller(plan.Fleet, index) : FleetShare.OfNode(plan.Fleet, index);
        if (plan.Kind == SystemKind.Membership) return new NodeClient(share, port, plan.Tls);
        if (plan.Kind == SystemKind.Postgres) return await PostgresUser.CreateAsync(() => _pool!, share);
        if (!plan.IsApplication) return new EtcdUser(await EtcdClient.ConnectAsync(port, plan.Tls, EtcdUser.NameOf(index)), share);
        if (!_shared.TryGetValue(port, out var connection)) _shared[port] = connection = await EtcdClient.ConnectAsync(port, plan.Tls);
        return new EtcdUser(connection, share);
    }
}
