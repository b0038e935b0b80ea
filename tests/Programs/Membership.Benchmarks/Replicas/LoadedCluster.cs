using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;

namespace Membership.Benchmarks.Replicas;

/// <summary>Replicas with nodes and networks, and a process with clients.</summary>
internal sealed class LoadedCluster : IAsyncDisposable
{
    /// <summary>The number of networks that the load uses, with ids from 1.</summary>
    public const int Networks = 256;

    private const int ClientsMax = 1024;

    private readonly ReplicaGroup _replicas;
    private readonly ChildProcess _clients;

    private LoadedCluster(ReplicaGroup replicas, ChildProcess clients)
    {
        _replicas = replicas;
        _clients = clients;
    }

    public static async Task<LoadedCluster> StartAsync(Options options)
    {
        var replicas = await ReplicaGroup.StartAsync(options);
        var clients = HiddenMode.Start(LoadProcess.Mode, new());
        await clients.ReadyAsync<bool>();
        var leader = replicas.Processes[await replicas.LeaderAsync()];
        await leader.AskAsync<bool>("seed", new SeedOrder([], 1 + ClientsMax * (replicas.Count + 1), Networks));
        return new(replicas, clients);
    }

    /// <summary>The ports at which the replicas serve clients.</summary>
    public int[] WirePorts => [.. Enumerable.Range(0, _replicas.Count).Select(_replicas.WirePortOf)];

    /// <summary>Returns the port at which the leader serves clients.</summary>
    public async Task<int> LeaderPortAsync() => _replicas.WirePortOf(await _replicas.LeaderAsync());

    /// <summary>Returns the leader's revision.</summary>
    public async Task<ulong> RevisionAsync() =>
        (await _replicas.Processes[await _replicas.LeaderAsync()].AskAsync<ReplicaReport>("status")).Revision;

    /// <summary>Performs one run against the current leader.</summary>
    public async Task<ClusterRun> RunAsync(Operation operation, int clients, TimeSpan length, bool isThroughWire)
    {
        var leader = await _replicas.LeaderAsync();
        // Each process has its own nodes. The first node owns the networks, so their nodes begin after it.
        var place = isThroughWire ? _replicas.Count : leader;
        var order = new LoadOrder(
            operation, clients, length.TotalSeconds, (uint)(2 + place * ClientsMax), Networks, _replicas.WirePortOf(leader));
        var before = Measure(leader);
        var load = await (isThroughWire ? _clients : _replicas.Processes[leader]).AskAsync<LoadResult>("load", order);
        var after = Measure(leader);
        return new(load, after.Leader - before.Leader, after.Followers - before.Followers, after.Clients - before.Clients, _replicas.Count - 1);
    }

    public async ValueTask DisposeAsync()
    {
        await _clients.DisposeAsync();
        await _replicas.DisposeAsync();
    }

    private (ProcessUsage Leader, ProcessUsage Followers, ProcessUsage Clients) Measure(int leader)
    {
        var followers = _replicas.Processes.Where((_, i) => i != leader).Select(process => process.Usage()).ToList();
        return (
            _replicas.Processes[leader].Usage(),
            new(followers.Sum(f => f.CpuSeconds), followers.Sum(f => f.BytesToDisk)),
            _clients.Usage());
    }
}

/// <summary>One run of a load against a cluster, with the resources that the processes used.</summary>
internal sealed record ClusterRun(LoadResult Load, ProcessUsage Leader, ProcessUsage Followers, ProcessUsage Clients, int FollowerCount)
{
    /// <summary>The CPU seconds of the leader per 1 000 operations.</summary>
    public double CpuOfLeader => Per1000(Leader.CpuSeconds);

    /// <summary>The CPU seconds of one follower per 1 000 operations.</summary>
    public double CpuOfFollower => Per1000(Followers.CpuSeconds / FollowerCount);

    /// <summary>The CPU seconds of the clients' process per 1 000 operations. Nearly zero when the clients run in the leader's process.</summary>
    public double CpuOfClients => Per1000(Clients.CpuSeconds);

    /// <summary>The number of bytes that the leader wrote to storage per operation.</summary>
    public double DiskBytesPerOperation => (double)Leader.BytesToDisk / Math.Max(1, Load.Done);

    private double Per1000(double seconds) => 1000 * seconds / Math.Max(1, Load.Done);
}
