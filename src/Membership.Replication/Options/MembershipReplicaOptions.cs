using System.Net;
using System.Security.Cryptography;
using Membership.Replication.Peers;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication;

/// <summary>The options of one replica. They are read once, when the replica starts.</summary>
public sealed class MembershipReplicaOptions
{
    /// <summary>The id of the cluster: 1 to 64 of <c>a-z 0-9 -</c>. It cannot change during the life of the data folder.</summary>
    public string ClusterId { get; set; } = "";

    /// <summary>
    /// The id of this replica: 1 to 64 of <c>a-z 0-9 -</c>, and one of <see cref="Replicas"/>. It cannot change during the life of the data folder.
    /// </summary>
    public string ReplicaId { get; set; } = "";

    /// <summary>
    /// The folder for the log, the snapshots and the vote. Each replica needs its own. A relative path starts at the content root that the host has
    /// configured, unless it exists in the working folder.
    /// </summary>
    public string DataFolder { get; set; } = "";

    /// <summary>
    /// The replicas at the first start, including this one: one to seven. With <see cref="Bootstrap"/>, the list must have one, three or five replicas,
    /// which found the cluster. At later starts, the voters and their addresses are read from the data folder. A replica that is to be added needs at least
    /// one other replica of the cluster in its list.
    /// </summary>
    public IList<ReplicaAddress> Replicas { get; } = [];

    /// <summary>The address to listen at for other replicas; null for this replica's own address in <see cref="Replicas"/>.</summary>
    public IPEndPoint? RaftListenEndPoint { get; set; }

    /// <summary>The address to listen at for the peer channel, if the replica has two addresses; null for the one in <see cref="Replicas"/>.</summary>
    public IPEndPoint? PeerListenEndPoint { get; set; }

    /// <summary>
    /// Founds a new cluster of <see cref="Replicas"/> when this data folder is empty and all other replicas of the list answer that theirs are empty,
    /// too. Set it on all first replicas, and remove it after the first start. If it stays set, a replica that founded its cluster alone can found a second
    /// cluster. This happens when it has lost its disk and cannot reach the replicas that were added later. Without this option, a replica with an empty
    /// folder waits to be added.
    /// </summary>
    public bool Bootstrap { get; set; }

    /// <summary>
    /// Makes this replica a reader: it has no vote, and copies the log from other replicas after the cluster has added it. <see cref="Replicas"/> needs at
    /// least one voter. It cannot change during the life of the data folder.
    /// </summary>
    public bool Reader { get; set; }

    /// <summary>The ids of the voters or readers from which a reader prefers to copy the log, the best first. The reader falls back to any voter.</summary>
    public IList<string> ReaderSources { get; } = [];

    /// <summary>
    /// An identifier of the cluster's secret, which reveals nothing about the secret; null for none. A host with a registry sets it by default. The data folder
    /// stores the identifier. From then on, the replica never starts with null (<c>folder_other_secret</c>). It refuses another identifier with the same error,
    /// except in two cases. Either the replica has not founded or joined a cluster yet, as a voter or as a reader. Or you are replacing the secret with
    /// <c>membership secret</c> and the secret file still has the former one.
    /// </summary>
    public string? SecretId { get; set; }

    /// <summary>
    /// A secret key of at least 32 bytes that all replicas share; empty for none. <c>UseSecret</c> derives it from the cluster's secret, and so does
    /// <c>membership-server</c>. A host has no key unless it sets this option or calls <c>UseSecret</c>, even if it has a registry. Each replica proves that it
    /// knows the key, so no other program can pose as a replica. From state version 3 on, a replica with a key refuses every replica that does not prove it. To
    /// set the key in a cluster that has run without it, stop all replicas first.
    /// </summary>
    public ReadOnlyMemory<byte> PeerKey { get; set; }

    /// <summary>Mutual TLS between replicas; null for none.</summary>
    public ReplicaTls? Tls { get; set; }

    /// <summary>Allows a replica without TLS to listen beyond this machine. Use it only in networks that are private by other means.</summary>
    public bool AllowPlaintextBeyondLoopback { get; set; }

    /// <summary>The shortest time without a message from the leader after which a follower stands for election, in ms: 50 or more.</summary>
    public int ElectionTimeoutMinMs { get; set; } = 300;

    /// <summary>
    /// The longest time without a message from the leader after which a follower stands for election, in ms: more than <see cref="ElectionTimeoutMinMs"/>.
    /// </summary>
    public int ElectionTimeoutMaxMs { get; set; } = 600;

    /// <summary>The heartbeat interval as a fraction of <see cref="ElectionTimeoutMinMs"/>: above 0 and below 1.</summary>
    public double HeartbeatThreshold { get; set; } = 0.3;

    /// <summary>
    /// The longest time for one Raft request, including a follower's write to its disk, in ms: 1 to <see cref="ElectionTimeoutMinMs"/>; null for
    /// <see cref="ElectionTimeoutMinMs"/>. A longer timeout would delay elections while a peer is silent.
    /// </summary>
    public int? RequestTimeoutMs { get; set; }

    /// <summary>
    /// The longest time for <see cref="MembershipReplica.ProposeAsync(Proposal, CancellationToken)"/> and for a confirmed read, in ms: 100 to 60 000.
    /// A change of more than 64 KiB has 4 s more for each MB.
    /// </summary>
    public int RequestLimitMs { get; set; } = 10_000;

    /// <summary>
    /// The greatest number of proposals that wait on the leader. Further proposals are answered with <see cref="Code.Overloaded"/> at once. While the queue is
    /// more than half full, each network can add only a quarter of this number: 16 384 proposals by default. Proposals that were added below the half-full mark
    /// do not count towards this quarter.
    /// </summary>
    public int QueueLengthMax { get; set; } = 65_536;

    /// <summary>
    /// The growth of the log after which a replica writes a snapshot, in bytes: 64 KiB or more. If the last snapshot is larger than this option, the replica
    /// uses the size of that snapshot instead. It multiplies the result by a new random factor between 0.5 and 1 for each snapshot, so that the replicas do not
    /// all write at the same time. Each change, and each step of a transaction, counts as at least 128 bytes. This limits the work of a restart.
    /// </summary>
    public long SnapshotBytes { get; set; } = 64L << 20;

    /// <summary>
    /// The number of log entries after which all replicas compare their states: 1 or more. While there are changes, they also compare their states once a
    /// minute. A wrong state may remain undetected until the next comparison.
    /// </summary>
    public int CheckpointEntries { get; set; } = 1_024;

    /// <summary>
    /// The greatest number of recent events that are held for watchers: 1 or more. A watcher that needs an older event is told that the event is gone.
    /// </summary>
    public int WatchEventsMax { get; set; } = 65_536;

    /// <summary>
    /// The approximate memory for the events that are held for watchers, in bytes: 64 KiB or more. If the heap limit is below 384 MiB, the default is a twelfth
    /// of the heap limit, but at least 12 MiB.
    /// </summary>
    public long WatchBytesMax { get; set; } = long.Min(32L << 20, ProcessResources.Own.BufferBytes);

    /// <summary>
    /// The greatest allowed difference between the clocks of two voters, in ms. A replica begins to lead only if a majority of the voters, itself included, is
    /// within this difference of its own clock. If it finds a larger difference and no such majority, it gives up leadership and does not stand for election.
    /// Its health then reports <c>clock_skew</c>.
    /// </summary>
    /// <remarks>Source: reference/time.md. Only tests have a reason to change it.</remarks>
    public int ClockSkewMaxMs { get; set; } = 5_000;

    /// <summary>
    /// The longest time for which a stopping leader tries to transfer leadership, in ms: 0 (not at all) to 60 000; null for
    /// <see cref="ElectionTimeoutMaxMs"/>. A longer attempt would take more time than an election.
    /// </summary>
    public int? HandOverLimitMs { get; set; }

    /// <summary>
    /// The longest time for one write to the disk before the replica stops for good, in ms: 1 000 to 86 400 000. The replica does not lead while it
    /// waits, and continues when the write ends. Pauses of the process or the machine do not count.
    /// </summary>
    public int DiskWaitLimitMs { get; set; } = 120_000;

    /// <summary>The number of committed but unapplied entries above which the replica reports that it is not ready: 1 or more.</summary>
    public int ReadyLagMax { get; set; } = 1_024;

    /// <summary>
    /// The highest state version that this voter allows the cluster to reach: 8 to the newest version; null for no limit. Use it to keep a way back during an
    /// upgrade. For example, release 0.4.0 has state version 8. While the cluster stays at 8, you can restart each replica with 0.4.0 on its existing data
    /// folder. The option does not lower a version that has already risen. It has no effect on a reader.
    /// </summary>
    public uint? HoldStateVersion { get; set; }

    /// <summary>
    /// The size at which the state refuses to grow, in bytes: 1 MiB or more; null for a fifth of the largest heap. The cluster uses the lowest limit of its
    /// voters.
    /// </summary>
    public long? StateBytesMax { get; set; }

    /// <summary>
    /// The greatest size of the values that one node or one network's admin token has set, in bytes: 1 or more; null for a sixteenth of the state's limit, but
    /// at most 16 MiB. The cluster uses the lowest limit of its voters.
    /// </summary>
    public long? CallerBytesMax { get; set; }

    /// <summary>
    /// Ends the host with an exit code when the replica cannot start, fails for good or is removed. With false, the host continues without its replica, and
    /// calls fail at once with the reason.
    /// </summary>
    public bool StopHostOnFault { get; set; } = true;

    /// <summary>
    /// The greatest number of threads by which the replica raises the minimum of the process's thread pool while work waits behind blocked threads: 0 (not at
    /// all) to 10 000.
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

    /// <summary>Sets <see cref="SecretId"/> and <see cref="PeerKey"/>. While the secret is replaced, the replica also accepts the second secret.</summary>
    /// <param name="secret">The cluster's secret, which the caller disposes.</param>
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
