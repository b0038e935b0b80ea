using System.Collections.Concurrent;
using System.Net;
using Membership.Replication;
using Membership.Replication.Storage;
using Microsoft.Extensions.Logging;
using ThreeNodeCluster;
using Xunit;
using Xunit.Abstractions;

namespace Membership.TestSupport;

/// <summary>The real parts that a <see cref="ReplicaGroup"/> uses. Its disks are always real.</summary>
[Flags]
internal enum Real
{
    /// <summary>The network is in memory, and an <see cref="Elector"/> holds the elections.</summary>
    None = 0,

    /// <summary>The replicas connect by TCP on loopback. <see cref="ReplicaGroup.Links"/> has no effect.</summary>
    Sockets = 1,

    /// <summary>The replicas elect leaders by their own timers, after 500 to 1 000 ms. So a busy machine can cause an election.</summary>
    Timeouts = 2,
}

/// <summary>The test cluster: whole replicas in this process, each with its own folder and clock. Tests can start, stop, kill and wipe them.</summary>
internal sealed class ReplicaGroup : IAsyncDisposable
{
    /// <summary>The size of the log's files.</summary>
    public const int SegmentBytes = 256 << 10;

    // Ports in memory differ between groups, so that a test can move replicas to the addresses of another group.
    private static int s_lastPort;

    private readonly TestFolder _folder = new();
    private readonly ConcurrentDictionary<string, MembershipReplica> _running = new();
    private readonly ConcurrentDictionary<string, MembershipReplicaOptions> _optionsOf = new();
    private readonly List<ReplicaAddress> _addresses = [];
    private readonly Dictionary<string, ReplicaAddress[]> _listOf = [];
    private readonly Elector? _elector;

    public ReplicaGroup(ITestOutputHelper? output, int count, Real real = Real.None, string clusterId = "alpha")
    {
        (Log, Real, ClusterId) = (new(output), real, clusterId);
        _addresses.AddRange(Enumerable.Range(1, count).Select(i => NewAddress($"r{i}")));
        if (!real.HasFlag(Real.Timeouts)) _elector = new(() => _running, Links);
    }

    public TestLog Log { get; }

    /// <summary>Receives the log of all replicas instead of <see cref="Log"/>.</summary>
    public ILoggerFactory? Loggers { get; init; }

    public Real Real { get; }

    public string ClusterId { get; }

    /// <summary>Changes the options of each replica that starts later.</summary>
    public Action<MembershipReplicaOptions>? Configure { get; set; }

    /// <summary>The key that the replicas share. It is null in tests that connect as an additional replica.</summary>
    public byte[]? PeerKey { get; init; } = new byte[32];

    /// <summary>The clock of each replica.</summary>
    public Dictionary<string, ShiftedTime> Clocks { get; } = [];

    /// <summary>The disk under each replica's log.</summary>
    public ConcurrentDictionary<string, DiskFaults> Disks { get; } = new();

    public MemoryNetwork Network { get; } = new();

    /// <summary>The links between the replicas.</summary>
    public LinkFaults Links => Network.Links;

    /// <summary>The first members.</summary>
    public IReadOnlyList<ReplicaAddress> Addresses => _addresses;

    /// <summary>The replicas that have started, in the order of their ids.</summary>
    public IReadOnlyCollection<MembershipReplica> Running => [.. _running.ToArray().OrderBy(pair => pair.Key).Select(pair => pair.Value)];

    public MembershipReplica this[string id] => _running[id];

    public string FolderOf(string id) => _folder[id];

    /// <summary>The address of one of the first members.</summary>
    public ReplicaAddress AddressOf(string id) => _addresses.Single(address => address.Id == id);

    public MembershipReplicaOptions OptionsOf(string id, bool bootstrap = true)
    {
        var options = new MembershipReplicaOptions
        {
            ClusterId = ClusterId,
            ReplicaId = id,
            DataFolder = FolderOf(id),
            Bootstrap = bootstrap,
            ElectionTimeoutMinMs = 500,
            ElectionTimeoutMaxMs = 1000,
            FoundingPauseMs = 0,
            PeerKey = PeerKey,
            DiskFaults = Disks.GetOrAdd(id, _ => new()),
            SegmentBytes = SegmentBytes,
        };
        if (_elector is not null) Elector.SwitchTimersOff(options);
        foreach (var address in _listOf.GetValueOrDefault(id) ?? [.. _addresses]) options.Replicas.Add(address);
        Configure?.Invoke(options);
        var raft = options.Replicas.FirstOrDefault(replica => replica.Id == id)?.RaftEndPoint as IPEndPoint;
        if (!Real.HasFlag(Real.Sockets)) options.Peers = options.Peers with { Network = Network.For(id, raft?.Port ?? 0) };
        return options;
    }

    /// <summary>Adds a first member with a given address, such as one that a stored folder names.</summary>
    public void Add(ReplicaAddress address)
    {
        Clocks.Add(address.Id, new());
        _addresses.Add(address);
    }

    /// <summary>Creates a replica with its own ports. Its options name one other replica, and the options of the others do not name it.</summary>
    public ReplicaAddress NewReplica(string id, ReplicaAddress other)
    {
        var address = NewAddress(id);
        _listOf[id] = [address, other];
        return address;
    }

    /// <summary>Starts one replica, without waiting for others. A sole voter is a whole cluster, so the method waits for its state version.</summary>
    public async Task<MembershipReplica> StartAsync(string id, bool bootstrap = true)
    {
        var replica = new MembershipReplica(_optionsOf[id] = OptionsOf(id, bootstrap), Loggers ?? Log.For(id), Clocks[id]);
        await replica.StartAsync();
        Assert.True(_running.TryAdd(id, replica));
        if (replica.Engine.Cluster is { IsVoter: true, Members.Count: 1 })
            await Wait.UntilAsync(() => replica.Status is var s && (s.StateVersion == s.NewestStateVersion || s.Fault is not null), "the state version");
        return replica;
    }

    /// <summary>
    /// Starts the first members, and returns when the cluster is ready. All replicas then follow a leader, and have the newest state version that all of them
    /// know. The entry that raises the version changes the digest, so a test must not begin before it.
    /// </summary>
    public async Task StartAllAsync()
    {
        await Task.WhenAll(_addresses.Select(address => StartAsync(address.Id)));
        var version = Running.Min(replica => replica.Status.NewestStateVersion);
        await Wait.UntilAsync(
            () => Running.Any(IsLeader) && Running.All(replica => (IsLeader(replica) || IsFollowing(replica)) && replica.Status.StateVersion >= version),
            "the cluster to be ready");
    }

    /// <summary>Stops a replica. A leader hands leadership over first.</summary>
    public async Task StopAsync(string id)
    {
        await _running[id].StopAsync();
        _running.TryRemove(id, out _);

        // A process that another test starts has copies of all sockets for a moment.
        int[] ports = Real.HasFlag(Real.Sockets) ? [_optionsOf[id].RaftListen.Port, _optionsOf[id].PeerListen.Port] : [];
        await Wait.UntilAsync(() => ports.All(LoopbackPorts.IsFree), "the replica's ports to be free");
    }

    /// <summary>Stops a replica without a hand-over. Unlike a killed process, the replica completes its writes.</summary>
    public Task KillAsync(string id)
    {
        _optionsOf[id].HandOverLimitMs = 0;
        return StopAsync(id);
    }

    /// <summary>Stops all replicas at once.</summary>
    public Task StopAllAsync() => Task.WhenAll(_running.Keys.Select(KillAsync));

    public void Wipe(string id) => Directory.Delete(FolderOf(id), recursive: true);

    /// <summary>Returns the leader, once there is one. Of several leaders, it is the one with the newest term.</summary>
    public Task<MembershipReplica> LeaderAsync() => Wait.ForAsync(() => Running.Where(IsLeader).MaxBy(replica => replica.Status.Term), "a leader");

    /// <summary>Returns a replica that follows a known leader.</summary>
    public async Task<MembershipReplica> FollowerAsync()
    {
        await LeaderAsync();
        return await Wait.ForAsync(() => Running.FirstOrDefault(IsFollowing), "a follower");
    }

    /// <summary>Returns when all running replicas hold the same state at this revision or a later one.</summary>
    public Task AgreeAsync(ulong revision) => Wait.UntilAsync(
        () => Running.All(r => r.Status.Revision >= revision) && Running.Select(r => r.Status.Digest).Distinct().Count() == 1,
        $"agreement at revision {revision}");

    public async ValueTask DisposeAsync()
    {
        if (_elector is not null) await _elector.DisposeAsync();
        await StopAllAsync();
        _folder.Dispose();
    }

    private static bool IsLeader(MembershipReplica replica) => replica.Status.Role == ReplicaRole.Leader;

    private static bool IsFollowing(MembershipReplica replica) => replica.Status is { Role: ReplicaRole.Follower, Leader: not null };

    private ReplicaAddress NewAddress(string id)
    {
        Clocks.Add(id, new());
        return new(id, NewEndPoint(), NewEndPoint());
    }

    private IPEndPoint NewEndPoint() =>
        Real.HasFlag(Real.Sockets) ? LoopbackPorts.Take(1)[0] : new(IPAddress.Loopback, 1 + Interlocked.Increment(ref s_lastPort) % IPEndPoint.MaxPort);
}
