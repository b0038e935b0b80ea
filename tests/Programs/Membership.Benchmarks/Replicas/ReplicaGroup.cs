using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;

namespace Membership.Benchmarks.Replicas;

/// <summary>Replica processes on loopback, each with its own folder.</summary>
internal sealed class ReplicaGroup : IAsyncDisposable
{
    // The default of MembershipReplicaOptions.
    private const long SnapshotBytes = 64L << 20;

    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(20);

    private readonly DirectoryInfo _folder;
    private readonly int[] _ports;
    private readonly ChildProcess[] _processes;
    private readonly GroupSetup _setup;
    private readonly string? _runtimeConfig;
    private readonly int[][]? _behindRelays;
    private readonly List<DelayRelay> _relays = [];

    private ReplicaGroup(int count, DirectoryInfo folder, GroupSetup setup)
    {
        var ports = FreePorts.Take(count * (ReplicaPlan.PortsPerReplica + 2));
        _ports = ports[..(count * ReplicaPlan.PortsPerReplica)];
        _processes = new ChildProcess[count];
        _folder = folder;
        _setup = setup;
        _runtimeConfig = setup.HasRuntimeDefaults ? ChildProcess.WriteRuntimeDefaults(folder.FullName) : null;
        if (setup.RoundTrip == TimeSpan.Zero) return;
        _behindRelays = [.. ports[_ports.Length..].Chunk(2)];
        for (var i = 0; i < count; i++)
            _relays.AddRange(_behindRelays[i].Select((port, kind) => new DelayRelay(_ports[ReplicaPlan.PortsPerReplica * i + kind], port, setup.RoundTrip)));
    }

    public int Count => _processes.Length;

    public IReadOnlyList<ChildProcess> Processes => _processes;

    /// <summary>Starts new replicas, and returns when one of them leads.</summary>
    public static async Task<ReplicaGroup> StartAsync(Options options, GroupSetup? setup = null)
    {
        var group = new ReplicaGroup(options.Voters, options.MakeFolder(), setup ?? new());
        for (var i = 0; i < group.Count; i++) group.Start(i, bootstrap: true);
        await Task.WhenAll(group._processes.Select(process => process.ReadyAsync<bool>()));
        await group.LeaderAsync();
        return group;
    }

    /// <summary>The port at which a replica serves clients.</summary>
    public int WirePortOf(int index) => PlanOf(index, bootstrap: false).WirePort;

    /// <summary>Returns the index of the leader, once all replicas know it.</summary>
    public async Task<int> LeaderAsync()
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Limit; await Task.Delay(PollPause))
        {
            var reports = await Task.WhenAll(_processes.Select(process => process.AskAsync<ReplicaReport>("status")));
            if (reports.FirstOrDefault(report => report.Fault is not null) is { } failed) throw new InvalidOperationException(failed.Fault);
            if (reports.All(report => report.HasLeader) && reports.Count(report => report.IsLeader) == 1)
                return Array.FindIndex(reports, report => report.IsLeader);
        }

        throw new TimeoutException("No replica leads.");
    }

    /// <summary>Kills a replica with SIGKILL.</summary>
    public async Task KillAsync(int index)
    {
        await _processes[index].KillAsync();
        await _processes[index].DisposeAsync();
    }

    /// <summary>Restarts a killed replica, and returns when it has joined the cluster.</summary>
    public async Task RestartAsync(int index)
    {
        Start(index, bootstrap: false);
        await _processes[index].ReadyAsync<bool>();
    }

    /// <summary>Cuts the Raft links between one replica and the others in both directions.</summary>
    public Task IsolateAsync(int index) => Task.WhenAll(_processes.Select((process, i) => process.AskAsync<bool>(
        "cut", i == index ? Enumerable.Range(0, Count).Where(other => other != index).Select(ReplicaPlan.IdOf) : [ReplicaPlan.IdOf(index)])));

    /// <summary>Restores all links.</summary>
    public Task MendAsync() => Task.WhenAll(_processes.Select(process => process.AskAsync<bool>("mend")));

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.DisposeAsync();
        _relays.ForEach(relay => relay.Dispose());
        _folder.Delete(recursive: true);
    }

    private void Start(int index, bool bootstrap) =>
        _processes[index] = ChildProcess.Start(ReplicaPlan.IdOf(index), ReplicaProcess.Mode, PlanOf(index, bootstrap), _runtimeConfig);

    private ReplicaPlan PlanOf(int index, bool bootstrap) =>
        new(index, _ports, Path.Combine(_folder.FullName, ReplicaPlan.IdOf(index)), bootstrap, SnapshotBytes) { Setup = _setup, BehindRelays = _behindRelays?[index] };
}
