using System.Net;
using System.Security.Cryptography;
using Membership.Replication.Peers;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication;

/// <summary>Configures a replica. The options are read once, at startup.</summary>
public sealed class MembershipReplicaOptions
{
    /// <summary>The cluster id: 1 to 64 characters from <c>a-z 0-9 -</c>. It is fixed once the data folder has been created.</summary>
    public string ClusterId { get; set; } = "";

    /// <summary>
    /// This replica's id: 1 to 64 characters from <c>a-z 0-9 -</c>. It must appear in <see cref="Replicas"/>, and is fixed once the data folder has been
    /// created.
    /// </summary>
    public string ReplicaId { get; set; } = "";

    /// <summary>
    /// Where the replica stores its log, snapshots and vote. Replicas cannot share a folder. A relative path is resolved against the host's configured content
    /// root, unless it already exists in the working directory.
    /// </summary>
    public string DataFolder { get; set; } = "";

    /// <summary>
    /// The initial list of one to seven replicas, including this one. <see cref="Bootstrap"/> requires one, three or five. To join an existing cluster, list at
    /// least one of its replicas. After the first start, the voters and their addresses come from the data folder.
    /// </summary>
    public IList<ReplicaAddress> Replicas { get; } = [];

    /// <summary>The listen address for other replicas. If null, this replica's address in <see cref="Replicas"/> is used.</summary>
    public IPEndPoint? RaftListenEndPoint { get; set; }

    /// <summary>The listen address for the peer channel, on a replica with two addresses. If null, it is taken from <see cref="Replicas"/>.</summary>
    public IPEndPoint? PeerListenEndPoint { get; set; }

    /// <summary>
    /// Bootstraps a new cluster from <see cref="Replicas"/> once all of them report an empty data folder. Without it, an empty replica waits to be added. Set
    /// it on every initial replica, and remove it after the first start. Otherwise, a replica that bootstrapped alone can create a second cluster if it loses
    /// its disk and cannot reach the replicas added since. It is ignored in a settings file.
    /// </summary>
    public bool Bootstrap { get; set; }

    /// <summary>
    /// Runs this replica as a reader, a non-voting replica that copies the log once it has been added to the cluster. <see cref="Replicas"/> must include a
    /// voter. The choice is fixed once the data folder has been created.
    /// </summary>
    public bool Reader { get; set; }

    /// <summary>The ids of the voters or readers that a reader copies the log from, in order of preference. It falls back to any voter.</summary>
    public IList<string> ReaderSources { get; } = [];

    /// <summary>
    /// Identifies the cluster secret without revealing it, or null for none. A host with a registry sets it by default. Once the data folder has stored an id,
    /// starting with null or a different id fails with <c>folder_other_secret</c>. A different id is accepted only before the replica has bootstrapped or
    /// joined a cluster (as a voter or reader), or during a rotation with <c>membership secret</c> while the secret file still holds the old secret.
    /// </summary>
    public string? SecretId { get; set; }

    /// <summary>
    /// A shared key of at least 32 bytes that replicas use to authenticate each other, or empty for none. A replica with a key rejects every replica that
    /// cannot prove it has the same one. A host with a registry, <c>UseSecret</c> and <c>membership-server</c> derive it from the cluster secret. Stop all
    /// replicas before adding a key to a cluster, or setting another one.
    /// </summary>
    public ReadOnlyMemory<byte> PeerKey { get; set; }

    /// <summary>Enables mutual TLS between replicas. If null, they use plaintext.</summary>
    public ReplicaTls? Tls { get; set; }

    /// <summary>Allows listening on a non-loopback address without TLS. Use it only on a network that is secured by other means.</summary>
    public bool AllowPlaintextBeyondLoopback { get; set; }

    /// <summary>
    /// The minimum election timeout in ms, at least 50. A follower starts an election if it does not hear from the leader within its election timeout.
    /// </summary>
    public int ElectionTimeoutMinMs { get; set; } = 300;

    /// <summary>The maximum election timeout in ms. It must be greater than <see cref="ElectionTimeoutMinMs"/>.</summary>
    public int ElectionTimeoutMaxMs { get; set; } = 600;

    /// <summary>The heartbeat interval as a fraction of <see cref="ElectionTimeoutMinMs"/>: above 0 and below 1.</summary>
    public double HeartbeatThreshold { get; set; } = 0.3;

    /// <summary>
    /// The timeout in ms for one Raft request, including the follower's disk write. It ranges from 1 to <see cref="ElectionTimeoutMinMs"/>, which is also used
    /// if null. A longer timeout would let an unreachable replica delay elections.
    /// </summary>
    public int? RequestTimeoutMs { get; set; }

    /// <summary>
    /// The timeout in ms for <see cref="MembershipReplica.ProposeAsync(Proposal, CancellationToken)"/> and for reads that the leader confirms, from 100 to
    /// 60 000. Writes over 64 KiB get an extra 4 s per MB.
    /// </summary>
    public int RequestLimitMs { get; set; } = 10_000;

    /// <summary>
    /// The maximum number of proposals queued on the leader. Beyond it, proposals fail immediately with <see cref="Code.Overloaded"/>. While the queue is more
    /// than half full, each network may add at most a quarter of the maximum (16 384 by default), on top of what it queued below the halfway mark.
    /// </summary>
    public int QueueLengthMax { get; set; } = 65_536;

    /// <summary>
    /// How many bytes of log growth trigger a snapshot, at least 64 KiB. The actual threshold is the larger of this value and the last snapshot's size,
    /// multiplied each time by a random factor from 0.5 to 1 so that replicas do not all snapshot at once. To bound replay time after a restart, each write or
    /// transaction step counts as at least 128 bytes.
    /// </summary>
    public long SnapshotBytes { get; set; } = 64L << 20;

    /// <summary>
    /// The number of log entries between checkpoints, at least 1. Replicas compare their states at each checkpoint, so divergence can go undetected until the
    /// next one. A cluster that receives writes also has a checkpoint every minute.
    /// </summary>
    public int CheckpointEntries { get; set; } = 1_024;

    /// <summary>
    /// The maximum number of recent events buffered for watchers, at least 1. A watcher that falls further behind is told that its events are gone.
    /// </summary>
    public int WatchEventsMax { get; set; } = 65_536;

    /// <summary>
    /// The approximate memory budget in bytes for buffered watch events, at least 64 KiB. With a heap limit below 384 MiB, the default drops to 1/12 of that
    /// limit, but not below 12 MiB.
    /// </summary>
    public long WatchBytesMax { get; set; } = long.Min(32L << 20, ProcessResources.Own.BufferBytes);

    /// <summary>
    /// The maximum clock skew between voters, in ms. To start leading, a replica needs a majority of voters, counting itself, whose clocks are this close to
    /// its own. If it detects more skew and has no such majority, it steps down, stops running for election and reports <c>clock_skew</c> in its health.
    /// </summary>
    /// <remarks>Source: reference/time.md. Only tests have a reason to change it.</remarks>
    public int ClockSkewMaxMs { get; set; } = 5_000;

    /// <summary>
    /// How long a leader tries to transfer leadership at shutdown, in ms, from 0 (disabled) to 60 000. If null, <see cref="ElectionTimeoutMaxMs"/> is used,
    /// because waiting longer would be slower than an election.
    /// </summary>
    public int? HandOverLimitMs { get; set; }

    /// <summary>
    /// How long a disk write may stall before the replica stops permanently, in ms, from 1 000 to 86 400 000. The replica cannot lead during a stall, but
    /// recovers if the write completes in time. Process and machine pauses do not count.
    /// </summary>
    public int DiskWaitLimitMs { get; set; } = 120_000;

    /// <summary>How many committed entries may be waiting to be applied before the readiness check fails, at least 1.</summary>
    public int ReadyLagMax { get; set; } = 1_024;

    /// <summary>
    /// Holds the cluster at this state version or below, so that you can roll back an upgrade. While the cluster stays at 14, every replica can
    /// restart with release 2.0.0 on its existing data folder. Use 14 up to the newest version, or null for no hold. It never downgrades the state version, and
    /// readers ignore it.
    /// </summary>
    public uint? HoldStateVersion { get; set; }

    /// <summary>
    /// The state size limit in bytes, at least 1 MiB. If null, it is a fifth of the heap limit. The cluster uses the lowest limit among its voters.
    /// </summary>
    public long? StateBytesMax { get; set; }

    /// <summary>
    /// The total size in bytes of the values that one node or network admin token may store, at least 1. If null, it is 1/16 of the state size limit, up to
    /// 16 MiB. The cluster uses the lowest limit among its voters.
    /// </summary>
    public long? CallerBytesMax { get; set; }

    /// <summary>
    /// Stops the host with an exit code if the replica cannot start, fails permanently or is removed. If false, the host keeps running without the replica, and
    /// calls fail immediately with the reason.
    /// </summary>
    public bool StopHostOnFault { get; set; } = true;

    /// <summary>
    /// How far the replica may raise the thread pool's minimum thread count when blocked threads delay queued work, from 0 (disabled) to 10 000.
    /// </summary>
    public int ExtraThreadsMax { get; set; } = 256;

    /// <summary>The limits of the state that this replica asks for.</summary>
    internal StateLimit OwnLimit
    {
        get
        {
            var bytes = StateBytesMax ?? ProcessResources.Own.StateBytes;
            return new(bytes, CallerBytesMax ?? long.Min(bytes / 16, 16 << 20));
        }
    }

    /// <summary>The newest state version to which this replica lets the cluster rise.</summary>
    internal uint AllowedStateVersion => uint.Min(Limits.NewestStateVersion, HoldStateVersion ?? uint.MaxValue);

    /// <summary>The network between replicas, and the limits of the peer channel. Tests use a network in memory, and longer limits.</summary>
    internal PeerOptions Peers { get; set; } = new();

    /// <summary>The usual size of a file of the log, in bytes. Tests use small files, because a new file is filled with zeros.</summary>
    internal int SegmentBytes { get; set; } = (int)long.Min(LogSegment.UsualBytes, ProcessResources.Own.LogFileBytes);

    /// <summary>Simulates faults of the log's disk in tests.</summary>
    internal DiskFaults? DiskFaults { get; set; }

    /// <summary>Decides when the log writes and applies its entries; null outside the simulator.</summary>
    internal ILogScheduler? LogScheduler { get; set; }

    /// <summary>Receives the engine just before it takes part in Raft, which is before the start has ended; null outside the simulator.</summary>
    internal Action<object>? Joined { get; set; }

    /// <summary>The limits of the state machine. Tests use smaller ones.</summary>
    internal Limits Limits { get; set; } = Limits.Production;

    /// <summary>The time after which the leader of an idle cluster advances cluster time, in ms.</summary>
    internal int ClockEntryPeriodMs { get; set; } = 60_000;

    /// <summary>The longest time between checkpoints while there are changes, in ms.</summary>
    internal int CheckpointPeriodMs { get; set; } = 60_000;

    /// <summary>
    /// The time for which a replica listens for other voters before it founds a cluster alone, in ms; null for <see cref="ElectionTimeoutMaxMs"/>.
    /// </summary>
    internal int? FoundingPauseMs { get; set; }

    /// <summary>The reason why the replica must not found a cluster despite <see cref="Bootstrap"/>, with the remedy; null when it may.</summary>
    internal string? FoundingObstacle { get; set; }

    /// <summary>True in development and in test clusters, where <see cref="Bootstrap"/> causes no warnings.</summary>
    internal bool IsForDevelopment { get; set; }

    /// <summary><see cref="FoundingPauseMs"/> as a time span.</summary>
    internal TimeSpan FoundingPause => TimeSpan.FromMilliseconds(FoundingPauseMs ?? ElectionTimeoutMaxMs);

    /// <summary>This replica's own address.</summary>
    internal ReplicaAddress Self => Replicas.First(replica => replica.Id == ReplicaId);

    /// <summary>A sentence for each value of the configuration that could not be read.</summary>
    internal IReadOnlyCollection<string> Unread { get; set; } = [];

    /// <summary>True when one port serves Raft and the peer channel.</summary>
    internal bool HasOneAddress => Self.EndPoints.Length == 1;

    /// <summary>The address to listen at for Raft.</summary>
    internal IPEndPoint RaftListen => RaftListenEndPoint ?? (HasOneAddress ? PeerListenEndPoint : null) ?? ListenAt(Self.RaftEndPoint)!;

    /// <summary>The id of the second secret while the secret is replaced; otherwise null.</summary>
    internal string? OtherSecretId { get; set; }

    /// <summary>The peer key of the second secret while the secret is replaced; otherwise empty.</summary>
    internal ReadOnlyMemory<byte> OtherPeerKey { get; set; }

    /// <summary>The address to listen at for the peer channel.</summary>
    internal IPEndPoint PeerListen => HasOneAddress ? RaftListen : PeerListenEndPoint ?? ListenAt(Self.PeerEndPoint)!;

    /// <summary>The longest time for one Raft request.</summary>
    internal TimeSpan RequestTimeout => TimeSpan.FromMilliseconds(RequestTimeoutMs ?? ElectionTimeoutMinMs);

    /// <summary>
    /// The longest time for one attempt to forward a proposal to the leader. Without this limit, an attempt to reach a silent leader could use up the caller's
    /// whole time. When the limit is reached, there usually is a new leader, which receives the next attempt under the same request id.
    /// </summary>
    internal TimeSpan ForwardLimit(int stretch) => TimeSpan.FromMilliseconds(Math.Min(RequestLimitMs, 4L * stretch * ElectionTimeoutMaxMs));

    /// <summary>The longest time for a proposal or a confirmed read.</summary>
    internal TimeSpan RequestLimit => TimeSpan.FromMilliseconds(RequestLimitMs);

    /// <summary>The longest time for which a stopping leader tries to hand leadership over.</summary>
    internal TimeSpan HandOverLimit => TimeSpan.FromMilliseconds(HandOverLimitMs ?? ElectionTimeoutMaxMs);

    /// <summary>
    /// Derives <see cref="SecretId"/> and <see cref="PeerKey"/> from the cluster secret. During a rotation, the replica accepts both secrets.
    /// </summary>
    /// <param name="secret">The cluster secret. The caller remains responsible for disposing it.</param>
    public void UseSecret(Protocol.Tokens.ClusterSecret secret)
    {
        ArgumentNullException.ThrowIfNull(secret);
        (SecretId, PeerKey) = (secret.Id, secret.MakePeerKey());
        AcceptOtherOf(secret);
    }

    /// <summary>Accepts the second secret wherever the options use the first one.</summary>
    internal void AcceptOtherOf(Protocol.Tokens.ClusterSecret secret)
    {
        if (secret.Other is not { } other) return;
        if (SecretId == secret.Id) OtherSecretId = other.Id;
        if (CryptographicOperations.FixedTimeEquals(PeerKey.Span, secret.MakePeerKey())) OtherPeerKey = other.MakePeerKey();
    }

    /// <summary>Returns the address to listen at for one of this replica's own addresses; null for a name other than <c>localhost</c>.</summary>
    internal static IPEndPoint? ListenAt(EndPoint own) =>
        own is DnsEndPoint name && name.Host.Equals("localhost", StringComparison.OrdinalIgnoreCase) ? new(IPAddress.Loopback, name.Port) : own as IPEndPoint;

    /// <summary>Locks the data folder and checks that it belongs to this replica.</summary>
    /// <inheritdoc cref="Storage.DataFolder.Open" path="/exception"/>
    internal DataFolder OpenFolder() => Storage.DataFolder.Open(DataFolder, ClusterId, ReplicaId, SecretId, OtherSecretId, Reader);

    /// <summary>Checks the range of every option, and checks that the options fit together.</summary>
    /// <exception cref="ArgumentException">At least one option is wrong. The message names each wrong option with its value and the allowed
    /// values.</exception>
    internal void Validate()
    {
        var problems = ReplicaOptionRules.FindProblems(this).ToArray();
        if (problems.Length > 0) throw new ArgumentException(string.Join(' ', problems));
    }
}
