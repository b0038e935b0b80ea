using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;

namespace Membership.Benchmarks.Replicas;

/// <summary>Replicas in a hidden mode of this program, on loopback.</summary>
internal sealed class ReplicaGroup : ProcessCluster
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(20);

    private readonly GroupSetup _setup;
    private readonly int[][]? _behindRelays;
    private readonly List<DelayRelay> _relays = [];

    public ReplicaGroup(Options options, int count, GroupSetup? setup = null)
        : base(Enumerable.Range(0, count).Select(ReplicaPlan.IdOf), options.MakeFolder().FullName)
    {
        _setup = setup ?? new();
        Launcher = launch => Build.Start(launch.Arguments, Folder);
        if (_setup.RoundTrip == TimeSpan.Zero) return;
        _behindRelays = [.. LoopbackPorts.Take(2 * count).Select(address => address.Port).Chunk(2)];
        foreach (var (known, behind) in Ids.Select(PortsOf).Zip(_behindRelays))
            _relays.AddRange(new(known.Raft.Port, behind[0], _setup.RoundTrip), new(known.Peer.Port, behind[1], _setup.RoundTrip));
    }

    /// <summary>The build of the hosts.</summary>
    public HostBuild Build { get; init; } = HostBuild.Own;

    /// <summary>The size of the log after which a snapshot is taken. The default is that of the library.</summary>
    public long SnapshotBytes { get; init; } = 64L << 20;

    public int Count => Ids.Count;

    public IReadOnlyList<ChildProcess> Processes => [.. Ids.Select(ProcessOf)];

    public int[] ProcessIds => [.. Processes.Select(process => process.Id)];

    /// <summary>Starts new replicas, and returns when one of them leads.</summary>
    public static async Task<ReplicaGroup> StartAsync(Options options, GroupSetup? setup = null, HostBuild? build = null)
    {
        var group = new ReplicaGroup(options, options.Voters, setup) { Build = build ?? HostBuild.Own };
        await group.FoundAsync();
        return group;
    }

    /// <summary>Starts all replicas as a new cluster, and returns when one of them leads.</summary>
    public async Task FoundAsync()
    {
        await Task.WhenAll(Enumerable.Range(0, Count).Select(index => StartReplicaAsync(index, bootstrap: true)));
        await LeaderAsync();
    }

    /// <summary>Starts a replica, and returns when it has joined the cluster.</summary>
    public Task StartReplicaAsync(int index, bool bootstrap)
    {
        int[] ports = [.. Ids.Select(PortsOf).SelectMany(one => new[] { one.Raft.Port, one.Peer.Port, one.Wire.Port })];
        var plan = new ReplicaPlan(index, ports, DataOf(Ids[index]), bootstrap, SnapshotBytes) { Setup = _setup, BehindRelays = _behindRelays?[index] };
        Launch(Ids[index], HiddenMode.ArgumentsOf(ReplicaProcess.Mode, plan));
        return ProcessOf(Ids[index]).ReadyAsync<bool>();
    }

    /// <summary>The port at which a replica serves clients.</summary>
    public int WirePortOf(int index) => PortsOf(Ids[index]).Wire.Port;

    /// <summary>Returns the index of the leader, once all replicas know it.</summary>
    public async Task<int> LeaderAsync()
    {
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Limit; await Task.Delay(PollPause))
        {
            var reports = await Task.WhenAll(Processes.Select(process => process.AskAsync<ReplicaReport>("status")));
            if (reports.FirstOrDefault(report => report.Fault is not null) is { } failed) throw new InvalidOperationException(failed.Fault);
            if (reports.All(report => report.HasLeader) && reports.Count(report => report.IsLeader) == 1)
                return Array.FindIndex(reports, report => report.IsLeader);
        }

        throw new TimeoutException("No replica leads.");
    }

    /// <summary>Cuts the Raft links between one replica and the others in both directions.</summary>
    public Task IsolateAsync(int index) => Task.WhenAll(Processes.Select((process, i) => process.AskAsync<bool>(
        "cut", i == index ? Enumerable.Range(0, Count).Where(other => other != index).Select(ReplicaPlan.IdOf) : [ReplicaPlan.IdOf(index)])));

    /// <summary>Restores all links.</summary>
    public Task MendAsync() => Task.WhenAll(Processes.Select(process => process.AskAsync<bool>("mend")));

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _relays.ForEach(relay => relay.Dispose());
    }
}
