using System.Collections.Concurrent;
using System.Net;
using Membership.Replication;
using Membership.Replication.Storage;
using Membership.Testing.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Testing.Replicas;

/// <summary>Whole replicas in this process, each with its own folder and clock. Tests can start, stop, kill and wipe them.</summary>
internal class ReplicaSet : IAsyncDisposable
{
    /// <summary>The size of the log's files.</summary>
    public const int SegmentBytes = 256 << 10;

    private static readonly TimeSpan WaitStep = TimeSpan.FromMilliseconds(2);

    // Ports in memory differ between sets, so that a test can move replicas to the addresses of another set.
    private static int _lastPort;

    private readonly string _folder = Directory.CreateTempSubdirectory("membership-").FullName;
    private readonly ConcurrentDictionary<string, MembershipReplica> _running = new();
    private readonly ConcurrentDictionary<string, MembershipReplicaOptions> _optionsOf = new();
    private readonly List<ReplicaAddress> _addresses = [];
    private readonly Dictionary<string, ReplicaAddress[]> _listOf = [];
    private readonly ConcurrentDictionary<string, string[]> _sourcesOf = new();
    private readonly Func<IPEndPoint>? _takeSocket;
    private readonly Elector? _elector;

    /// <summary>Creates the first members without starting them.</summary>
    /// <param name="count">The number of first members. Their ids are <c>r1</c>, <c>r2</c> and so on.</param>
    /// <param name="clusterId">The id of the cluster.</param>
    /// <param name="hasTimeouts">True when the replicas elect leaders by their own timers, and false for an <see cref="Elector"/>.</param>
    /// <param name="takeSocket">Returns a free address for TCP; null for the network in memory.</param>
    public ReplicaSet(int count, string clusterId, bool hasTimeouts = false, Func<IPEndPoint>? takeSocket = null)
    {
        (ClusterId, _takeSocket) = (clusterId, takeSocket);
        _addresses.AddRange(Enumerable.Range(1, count).Select(i => NewAddress($"r{i}")));
        if (!hasTimeouts) _elector = new(() => _running, Links);
    }

    /// <summary>Receives the log of all replicas.</summary>
    public ILoggerFactory? Loggers { get; init; }

    /// <summary>The time after which a wait fails. It only ends a test that has failed, so it is long enough for a busy machine.</summary>
    public TimeSpan WaitLimit { get; init; } = TimeSpan.FromSeconds(60);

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

    public string FolderOf(string id) => Path.Combine(_folder, id);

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
            IsForDevelopment = true,
            PeerKey = PeerKey,
            DiskFaults = Disks.GetOrAdd(id, _ => new()),
            SegmentBytes = SegmentBytes,
        };
        if (_elector is not null) Elector.SwitchTimersOff(options);
        foreach (var address in _listOf.GetValueOrDefault(id) ?? [.. _addresses]) options.Replicas.Add(address);
        if (_sourcesOf.TryGetValue(id, out var sources)) (options.Reader, options.Bootstrap) = (true, false);
        foreach (var source in sources ?? []) options.ReaderSources.Add(source);
        Configure?.Invoke(options);
        var raft = options.Replicas.FirstOrDefault(replica => replica.Id == id)?.RaftEndPoint as IPEndPoint;
        if (_takeSocket is null) options.Peers = options.Peers with { Network = Network.For(id, raft?.Port ?? 0) };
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

    /// <summary>Creates a reader with its own ports, without starting or adding it. Its options name the first members.</summary>
    /// <param name="id">The id of the reader.</param>
    /// <param name="sources">The replicas from which the reader prefers to copy the log.</param>
    public ReplicaAddress NewReader(string id, params string[] sources)
    {
        var address = NewAddress(id);
        (_listOf[id], _sourcesOf[id]) = ([address, .. _addresses], sources);
        return address;
    }

    /// <summary>Creates, adds and starts a reader. Returns when the reader has a state and knows the leader.</summary>
    /// <inheritdoc cref="NewReader"/>
    public async Task<MembershipReplica> AddReaderAsync(string id, params string[] sources)
    {
        await (await LeaderAsync().ConfigureAwait(false)).AddReaderAsync(NewReader(id, sources)).ConfigureAwait(false);
        var reader = await StartAsync(id).ConfigureAwait(false);
        await UntilAsync(() => reader is { WaitsForVote: false, HasLeader: true }, $"the reader {id} to follow").ConfigureAwait(false);
        return reader;
    }

    /// <summary>Starts one replica, without waiting for others. A sole voter is a whole cluster, so the method waits for its state version.</summary>
    public async Task<MembershipReplica> StartAsync(string id, bool bootstrap = true)
    {
        var replica = new MembershipReplica(_optionsOf[id] = OptionsOf(id, bootstrap), LoggersOf(id), Clocks[id]);

        // A start blocks on the disk. Founders that start one after another would have to pause for one another.
        await Task.Run(() => replica.StartAsync()).ConfigureAwait(false);
        if (!_running.TryAdd(id, replica)) throw new InvalidOperationException($"Replica {id} is already running.");
        if (Elector.IsSoleVoter(replica))
            await UntilAsync(() => replica.Status is var s && (s.StateVersion >= AllowedVersionOf(s) || s.Fault is not null), "the state version").ConfigureAwait(false);
        return replica;
    }

    /// <summary>
    /// Starts the first members, and returns when the cluster is ready. All replicas then follow a leader, and have the newest state version that all of them
    /// know. The entry that raises the version changes the digest, so a test must not begin before it.
    /// </summary>
    public async Task StartAllAsync()
    {
        await Task.WhenAll(_addresses.Select(address => StartAsync(address.Id))).ConfigureAwait(false);
        await ReadyAsync().ConfigureAwait(false);
    }

    /// <summary>
    /// Does the same as <see cref="StartAllAsync"/> for a new cluster, but holds the election only when all replicas have their votes. So <c>r1</c> leads. The
    /// next election is then fast, because a candidate waits a moment after a replica with a higher id has asked for its vote.
    /// </summary>
    public async Task FoundAsync()
    {
        _elector?.IsPaused = true;
        await Task.WhenAll(_addresses.Select(address => StartAsync(address.Id))).ConfigureAwait(false);
        await UntilAsync(() => Running.All(Elector.IsVoter), "all replicas to get their votes").ConfigureAwait(false);
        _elector?.IsPaused = false;
        await ReadyAsync().ConfigureAwait(false);
    }

    /// <summary>Returns when the running voters follow a leader, and have the newest state version that all of them allow.</summary>
    public Task ReadyAsync()
    {
        var version = Running.Min(replica => AllowedVersionOf(replica.Status));
        var voters = Running.Where(replica => !IsReader(replica)).ToArray();
        return UntilAsync(
            () => voters.Any(IsLeader) && voters.All(replica => (IsLeader(replica) || IsFollowing(replica)) && replica.Status.StateVersion >= version),
            "the cluster to be ready");
    }

    /// <summary>Stops a replica. A leader hands leadership over first.</summary>
    public async Task StopAsync(string id)
    {
        await _running[id].StopAsync().ConfigureAwait(false);
        _running.TryRemove(id, out _);
        await AfterStopAsync(_optionsOf[id]).ConfigureAwait(false);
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
    public Task<MembershipReplica> LeaderAsync() => ForAsync(() => Running.Where(IsLeader).MaxBy(replica => replica.Status.Term), "a leader");

    /// <summary>Returns a replica that follows a known leader.</summary>
    public async Task<MembershipReplica> FollowerAsync()
    {
        await LeaderAsync().ConfigureAwait(false);
        return await ForAsync(() => Running.FirstOrDefault(IsFollowing), "a follower").ConfigureAwait(false);
    }

    /// <summary>Returns when all running replicas hold the same state at this revision or a later one.</summary>
    public Task AgreeAsync(ulong revision) => UntilAsync(
        () => Running.All(r => r.Status.Revision >= revision) && Running.Select(r => r.Status.Digest).Distinct().Count() == 1,
        $"agreement at revision {revision}");

    public async ValueTask DisposeAsync()
    {
        if (_elector is not null) await _elector.DisposeAsync().ConfigureAwait(false);
        await StopAllAsync().ConfigureAwait(false);
        Directory.Delete(_folder, recursive: true);
    }

    /// <summary>Returns when the condition holds. After <see cref="WaitLimit"/>, throws an exception that describes each replica.</summary>
    public async Task UntilAsync(Func<bool> condition, string what)
    {
        var time = TimeProvider.System;
        for (var since = time.GetTimestamp(); ; await Task.Delay(WaitStep, time).ConfigureAwait(false))
        {
            // The time is read first. So a pause of the whole process cannot end the wait without a last look.
            var isLast = time.GetElapsedTime(since) > WaitLimit;
            if (condition()) return;
            if (isLast) throw new TimeoutException($"Timed out waiting for {what}. {this}");
        }
    }

    /// <summary>Describes each replica in one sentence.</summary>
    public override string ToString() => string.Join(' ', Clocks.Keys.Select(id => !_running.TryGetValue(id, out var replica) ? $"{id} is stopped."
        : replica.Status is var status && status.Fault is { } fault ? $"{id} has failed: {fault.Message}"
        : $"{id} is {status.Role} in term {status.Term} at revision {status.Revision}."));

    protected virtual ILoggerFactory? LoggersOf(string id) => Loggers;

    protected virtual Task AfterStopAsync(MembershipReplicaOptions options) => Task.CompletedTask;

    private static uint AllowedVersionOf(ReplicaStatus status) => status.HeldStateVersion ?? status.NewestStateVersion;

    private static bool IsLeader(MembershipReplica replica) => replica.Status.Role == ReplicaRole.Leader;

    private static bool IsFollowing(MembershipReplica replica) => replica.Status is { Role: ReplicaRole.Follower, Leader: not null };

    private static bool IsReader(MembershipReplica replica) => replica.Engine.IsReader;

    private async Task<MembershipReplica> ForAsync(Func<MembershipReplica?> find, string what)
    {
        MembershipReplica? found = null;
        await UntilAsync(() => (found = find()) is not null, what).ConfigureAwait(false);
        return found!;
    }

    private ReplicaAddress NewAddress(string id)
    {
        Clocks.Add(id, new());
        return new(id, NewEndPoint(), NewEndPoint());
    }

    private IPEndPoint NewEndPoint() => _takeSocket?.Invoke() ?? new(IPAddress.Loopback, 1 + Interlocked.Increment(ref _lastPort) % IPEndPoint.MaxPort);
}
