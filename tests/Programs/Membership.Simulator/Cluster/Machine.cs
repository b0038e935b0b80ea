using System.Net;
using Membership.Replication;
using Membership.Simulator.World;

namespace Membership.Simulator.Cluster;

/// <summary>A machine with a data folder, a wall clock, and at most one running replica.</summary>
internal sealed class Machine(SimulatedCluster cluster, int number)
{
    private Machine[] _replicas = [];
    private bool _bootstrap;
    private int _wipes;

    public SimulatedCluster Cluster => cluster;

    public string Id { get; } = $"r{number}";

    public int RaftPort { get; set; } = 10 * number;

    public int PeerPort { get; set; } = 10 * number + 1;

    public ReplicaAddress Address => new(Id, new IPEndPoint(IPAddress.Loopback, RaftPort), new IPEndPoint(IPAddress.Loopback, PeerPort));

    /// <summary>The data folder. Each installation has a new one.</summary>
    public string Folder => Path.Combine(cluster.Folder, $"{Id}-{_wipes}");

    /// <summary>The fault, other than a removal, with which a schedule expects the replica to stop.</summary>
    public ReplicaFaultKind? ExpectedFault { get; set; }

    /// <summary>The replica that runs or is paused; null while the machine is down.</summary>
    public Life? Life { get; private set; }

    /// <summary>All replicas that have run here.</summary>
    public List<Life> Lives { get; } = [];

    /// <summary>True while the operator wants a replica to run here.</summary>
    public bool IsInUse { get; private set; }

    public bool IsReader { get; init; }

    /// <summary>The replica from which a reader prefers to copy the log; null for any voter.</summary>
    public Machine? Source { get; set; }

    /// <summary>True from the request to remove a reader until the operator ends it.</summary>
    public bool IsDismissed { get; set; }

    public TimeSpan ClockError { get; set; }

    public WriteSpeed LogWrites { get; } = new(() => cluster.Chance.Ms(0.1, cluster.Setting.WriteMsMax));

    public WriteSpeed VoteWrites { get; } = new(() => cluster.Chance.Ms(0.1, cluster.Setting.WriteMsMax));

    /// <summary>Sets the time that each write of the log or of a vote takes in addition.</summary>
    public void SlowDiskBy(TimeSpan delay) => LogWrites.Delay = VoteWrites.Delay = delay;

    /// <summary>Lets the replica run only for moments, as on a throttled processor, until a task has completed.</summary>
    public async Task ThrottleAsync(TimeSpan pause, Task until)
    {
        while (!until.IsCompleted && Life?.Process is { } process)
        {
            process.Pause();
            await Task.WhenAny(cluster.WaitAsync(pause * (0.5 + cluster.Chance.NextDouble())), until);
            process.Resume(cluster.Chance);
            await cluster.WaitAsync(20, 100);
        }
    }

    /// <summary>Starts a replica on an empty folder. An earlier replica crashes, and its folder is lost.</summary>
    public void Install(IEnumerable<Machine> replicas, bool bootstrap)
    {
        Retire();
        (_replicas, _bootstrap, IsInUse) = ([.. replicas], bootstrap, true);
        _wipes++;
        Start();
    }

    /// <summary>Ends the replica for good.</summary>
    public void Retire()
    {
        Crash();
        IsInUse = false;
    }

    /// <summary>Starts the replica again, unless it runs or has retired.</summary>
    public void Start()
    {
        if (Life is not null || !IsInUse) return;
        cluster.Trace.Write(Id, "starts");
        var options = new MembershipReplicaOptions
        {
            ClusterId = "simulated",
            ReplicaId = Id,
            DataFolder = Folder,
            Bootstrap = _bootstrap,
            Reader = IsReader,
            SegmentBytes = cluster.Setting.HasLargestChanges ? 8 << 20 : 128 << 10,
            SnapshotBytes = cluster.Setting.SnapshotBytes,
            CheckpointEntries = cluster.Setting.CheckpointEntries,
            RequestLimitMs = cluster.Setting.RequestLimitMs,
            WatchEventsMax = 64,
        };
        foreach (var replica in _replicas) options.Replicas.Add(replica.Address);
        if (Source is not null) options.ReaderSources.Add(Source.Id);
        cluster.Configure?.Invoke(options);
        Lives.Add(Life = new(this, options));
    }

    /// <summary>Freezes the replica for good. Its log loses the frames that wait for the disk.</summary>
    public void Crash()
    {
        Life?.Kill();
        Life = null;
    }

    /// <summary>Stops the replica as its host does. A leader hands leadership over first.</summary>
    public async Task StopAsync()
    {
        if (Life is not { Serves: true, Process.IsRunning: true } life) return;
        life.IsStopping = true;
        await await Task.WhenAny(life.Replica.StopAsync().AsTask(), life.Process.Killed);
        await cluster.WaitAsync(TimeSpan.Zero);
        if (Life == life) Crash();
    }

    /// <summary>Calls the replica. A paused one gets the call after the pause.</summary>
    /// <returns>The result; the default value if the replica takes no calls, or has crashed during the call.</returns>
    public async Task<T?> CallAsync<T>(Func<MembershipReplica, Task<T>> call)
    {
        if (Life is not { Serves: true } life) return default;
        var calling = CallWhenRunningAsync();
        return await Task.WhenAny(calling, life.Process.Killed) == calling ? await calling : default;

        async Task<T?> CallWhenRunningAsync()
        {
            await life.Process.WhenRunning();
            return life.Serves ? await call(life.Replica) : default;
        }
    }

    public override string ToString() => Id;
}
