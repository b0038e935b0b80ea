using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Load;

namespace Membership.Benchmarks.Replicas;

/// <summary>Replicas with nodes and networks, and a process with clients.</summary>
internal sealed class LoadedCluster : IAsyncDisposable
{
    /// <summary>The number of networks that the load uses, with ids from 1.</summary>
    public const int Networks = 256;

    private const int Nodes = 1024;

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
        await leader.AskAsync<bool>("seed", new SeedOrder(1 + Nodes, Networks));
        return new(replicas, clients);
    }

    /// <summary>The ports at which the replicas serve clients.</summary>
    public int[] WirePorts => [.. Enumerable.Range(0, _replicas.Count).Select(_replicas.WirePortOf)];

    /// <summary>Returns the port at which the leader serves clients.</summary>
    public async Task<int> LeaderPortAsync() => _replicas.WirePortOf(await _replicas.LeaderAsync());

    /// <summary>Returns the leader's revision.</summary>
    public async Task<ulong> RevisionAsync() =>
        (await _replicas.Processes[await _replicas.LeaderAsync()].AskAsync<ReplicaReport>("status")).Revision;

    /// <summary>Makes changes at the current leader.</summary>
    public async Task<ClusterRun> RunAsync(int clients, TimeSpan length)
    {
        // The first node owns the networks.
        var order = new LoadOrder(clients, length.TotalSeconds, FirstNode: 2, Networks, await LeaderPortAsync());
        var before = _replicas.Processes.Sum(process => process.CpuSeconds());
        var load = await _clients.AskAsync<LoadResult>("load", order);
        return new(load, _replicas.Processes.Sum(process => process.CpuSeconds()) - before);
    }

    public async ValueTask DisposeAsync()
    {
        await _clients.DisposeAsync();
        await _replicas.DisposeAsync();
    }
}

/// <summary>One run, with the processor time of all replicas.</summary>
internal sealed record ClusterRun(LoadResult Load, double CpuSeconds);
