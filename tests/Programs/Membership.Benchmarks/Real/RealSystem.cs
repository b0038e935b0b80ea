using Membership.Benchmarks.Etcd;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;
using Membership.Benchmarks.MachineLimits;
using Membership.Benchmarks.Postgres;
using Membership.Benchmarks.Replicas;
using Membership.Benchmarks.Reporting;
using Membership.Replication.Peers;

namespace Membership.Benchmarks.Real;

/// <summary>Replicas or members of etcd with TLS and with a credential for each client, and a process with these clients.</summary>
internal sealed class RealSystem(IAsyncDisposable[] servers, RealPlan plan, int[] processIds, Func<Task<int>> leader) : IAsyncDisposable
{
    private readonly ChildProcess _clients = HiddenMode.Start(RealLoad.Mode, plan);
    private bool _isReady;

    /// <summary>The numbers of all clients, with the watcher.</summary>
    public static IEnumerable<int> Indexes => Enumerable.Range(0, RealLoad.Clients + 1);

    /// <summary>The median of the resident memory of the servers, in bytes.</summary>
    public double ResidentBytes => new Spread(processIds.Select(id => (double)ProcessUsage.ResidentBytesOf(id))).Median;

    /// <summary>The processor time of all servers since their start.</summary>
    public double CpuSeconds => processIds.Sum(id => ProcessUsage.Of(id).CpuSeconds);

    private static SeedOrder Seed => new([.. Indexes.Select(PublicKeyOf)], 0, LoadedCluster.Networks);

    /// <summary>Writes the certificates of all servers and clients into a folder.</summary>
    public static GroupSetup Secure(Options options, DirectoryInfo folder)
    {
        string[] names = [.. Enumerable.Range(0, options.Voters).Select(ReplicaPlan.IdOf), .. Indexes.Select(EtcdUser.NameOf), EtcdClient.Root];
        DevelopmentCertificates.Write(folder.FullName, names, DateTimeOffset.UtcNow, TimeSpan.FromDays(1));
        return new(new(folder.FullName));
    }

    /// <summary>Starts replicas that have the nodes of all clients.</summary>
    public static async Task<ReplicaGroup> SeedReplicasAsync(Options options, GroupSetup setup)
    {
        var group = await ReplicaGroup.StartAsync(options, setup);
        await group.Processes[await group.LeaderAsync()].AskAsync<bool>("seed", Seed);
        return group;
    }

    public static async Task<RealSystem> StartReplicasAsync(Options options, GroupSetup setup)
    {
        var group = await SeedReplicasAsync(options, setup);
        var plan = new RealPlan(SystemKind.Membership, [.. Enumerable.Range(0, group.Count).Select(group.WirePortOf)], setup.Tls!);
        return new([group], plan, [.. group.Processes.Select(process => process.Id)], group.LeaderAsync);
    }

    public static async Task<RealSystem> StartServersAsync(Options options, GroupSetup setup, ServerBuild build)
    {
        var group = new ServerGroup(options, options.Voters, setup.Tls);
        await group.StartAsync(build, "--bootstrap");
        await using (var admin = group.Connect()) await Seed.RunAsync(admin);
        return new([group], new(SystemKind.Membership, group.ClientPorts, setup.Tls!), group.ProcessIds, group.LeaderAsync);
    }

    /// <summary>Starts clients of the primary. The caller owns the group.</summary>
    public static RealSystem Connect(PostgresGroup group, GroupSetup setup, int poolSize) =>
        new([], new(SystemKind.Postgres, [group.PrimaryPort], setup.Tls!) { PoolSize = poolSize }, [], () => Task.FromResult(0));

    public static async Task<RealSystem> StartEtcdAsync(Options options, GroupSetup setup, bool sharesConnections = false)
    {
        var group = await EtcdGroup.StartAsync(options, setup, keys: RealLoad.Clients + 1);
        using (var root = await group.ConnectAsync()) await root.RequireUsersAsync(Indexes.Select(EtcdUser.NameOf));
        var plan = new RealPlan(SystemKind.Etcd, group.ClientPorts, setup.Tls!) { SharesConnections = sharesConnections };
        return new([group], plan, group.ProcessIds, async () => Array.IndexOf(group.ClientPorts, await group.LeaderPortAsync()));
    }

    public static async Task<RealSystem> StartEchoAsync(Options options, GroupSetup setup)
    {
        var servers = Enumerable.Range(0, options.Voters).Select(_ => Echo.Start(setup.Tls)).ToArray();
        var ports = await Task.WhenAll(servers.Select(server => server.ReadyAsync<int>()));
        return new([.. servers], new(SystemKind.Echo, ports, setup.Tls!), [.. servers.Select(server => server.Id)], () => Task.FromResult(0));
    }

    /// <summary>Performs one run.</summary>
    public async Task<RealRun> RunAsync(RealOrder order)
    {
        _isReady = _isReady || await _clients.ReadyAsync<bool>();
        order = order with { Leader = await leader() };
        var (before, clients) = (CpuSeconds, _clients.Usage().CpuSeconds);
        var load = await _clients.AskAsync<LoadResult>("load", order);
        return new(load, 1e6 * (CpuSeconds - before) / load.Done, 1e6 * (_clients.Usage().CpuSeconds - clients) / load.Done);
    }

    public async ValueTask DisposeAsync()
    {
        await _clients.DisposeAsync();
        foreach (var server in servers) await server.DisposeAsync();
    }

    private static string PublicKeyOf(int index)
    {
        using var key = NodeClient.KeyOf(index);
        var bytes = new byte[PublicKey.Length];
        key.PublicKey.CopyTo(bytes);
        return Convert.ToBase64String(bytes);
    }
}

/// <summary>One run, with the processor time for each operation in µs.</summary>
internal sealed record RealRun(LoadResult Load, double ServersCpu, double ClientsCpu);
