using Membership.Replication.Storage;
using static Membership.Replication.Transport.PeerValues;

namespace Membership.Replication.Transport;

/// <summary>
/// The status that a replica sends to its peers. The wire format names each member, so that later releases can add members. A property is
/// "not reported" when the peer's release does not have it. Each property needs a line in <see cref="Members"/>.
/// </summary>
internal sealed record PeerStatus
{
    /// <summary>The id of the replica.</summary>
    public required string ReplicaId { get; init; }

    /// <summary>The incarnation of the replica, which changes when it gets a new data folder.</summary>
    public required ulong Incarnation { get; init; }

    /// <summary>True when the replica considers itself the leader.</summary>
    public bool IsLeader { get; init; }

    /// <summary>The id of the leader, as far as the replica knows.</summary>
    public string? Leader { get; init; }

    /// <summary>The current term.</summary>
    public long Term { get; init; }

    /// <summary>The last index of the log.</summary>
    public long LastIndex { get; init; }

    /// <summary>The commit index.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The last applied index.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>The index of the last applied cluster configuration; 0 when there is none.</summary>
    public long ConfigurationIndex { get; init; }

    /// <summary>The voters of that configuration, each in the text form of <see cref="KnownReplica"/>; null when not reported.</summary>
    public string[]? Voters { get; init; }

    /// <summary>The incarnations of the other replicas with which this one created the cluster; null when there are none, or when not reported.</summary>
    public ulong[]? FoundedWith { get; init; }

    /// <summary>True while the replica fetches a snapshot. Its indexes do not change meanwhile.</summary>
    public bool IsFetchingSnapshot { get; init; }

    /// <summary>The index of the last snapshot that the replica received from a peer since its start; 0 when there is none.</summary>
    public long InstalledSnapshotIndex { get; init; }

    /// <summary>The latest revision of the state.</summary>
    public ulong Revision { get; init; }

    /// <summary>The digest of the state: 16 bytes, big-endian; empty while the replica does not take part in the cluster.</summary>
    public byte[] Digest { get; init; } = [];

    /// <summary>The newest state version that the replica supports and its hold allows; 0 when not reported.</summary>
    public uint NewestStateVersion { get; init; }

    /// <summary>True when the state differs, or may differ, from that of the majority. Such a replica does not serve its state.</summary>
    public bool HasDiverged { get; init; }

    /// <summary>True when the replica is a voter in its current configuration.</summary>
    public bool IsVoter { get; init; }

    /// <summary>True when the replica runs as a reader.</summary>
    public bool IsReader { get; init; }

    /// <summary>The replica from which a reader copies the log; null when there is none.</summary>
    public string? Source { get; init; }

    /// <summary>The age of a reader's state in milliseconds; null for a voter, and for a reader without a state.</summary>
    public long? AgeMs { get; init; }

    /// <summary>The reason why the replica has no vote, as <see cref="MissingVote.Code"/>; null when it has a vote or waits to be added.</summary>
    public string? MissingVote { get; init; }

    /// <summary>True when the replica's clock differs too much from those of a majority.</summary>
    public bool HasClockSkew { get; init; }

    /// <summary>True while the replica's disk does not respond.</summary>
    public bool IsDiskPaused { get; init; }

    /// <summary>The index of the newest snapshot; 0 when there is none.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>The time of the newest snapshot in Unix milliseconds by the replica's clock; 0 when there is none, or when not reported.</summary>
    public long SnapshotTime { get; init; }

    /// <summary>The current state version.</summary>
    public uint StateVersion { get; init; }

    /// <summary>The id of the cluster secret; null when there is none, or when not reported.</summary>
    public string? SecretId { get; init; }

    /// <summary>The id of the second secret, which the replica accepts while the secret is replaced; null when there is none.</summary>
    public string? OtherSecretId { get; init; }

    /// <summary>A text that is equal for replicas with the same admin tokens; null when the replica serves no clients, or when not reported.</summary>
    public string? AdminTokens { get; init; }

    /// <summary>The number of accepted tokens that are easy to guess; null when not reported.</summary>
    public int? WeakTokens { get; init; }

    /// <summary>The address for clients as <c>host:port</c>; null when the replica serves no clients, or when not reported.</summary>
    public string? ClientAddress { get; init; }

    /// <summary>The expiry of the certificate that must be renewed first, in Unix milliseconds; null without TLS, or when not reported.</summary>
    public long? CertificateUntil { get; init; }

    /// <summary>True when a certificate file is damaged, or when the replica's own authorities reject it.</summary>
    public bool HasUnusableCertificate { get; init; }

    /// <summary>True when the replica would not start with its token files as they are now.</summary>
    public bool HasUnusableTokens { get; init; }

    /// <summary>What is wrong with a certificate file or a token file, and how to fix it; null for nothing, or when not reported.</summary>
    public string? FileProblem { get; init; }

    /// <summary>The <see cref="MachineReport.Range"/> of the host's machine routes; null without them, or when not reported.</summary>
    public string? AddressRange { get; init; }

    /// <summary>The <see cref="MachineReport.ValueName"/> of these routes.</summary>
    public string? AddressValue { get; init; }

    /// <summary>True when these routes have enrolment steps.</summary>
    public bool HasEnrolmentSteps { get; init; }

    /// <summary>The <see cref="MachineReport.Advice"/> of these routes.</summary>
    public string? AddressAdvice { get; init; }

    /// <summary>
    /// The urgency of the renewal: <c>soon</c> or <c>urgent</c>. Null when the certificate of <see cref="CertificateUntil"/> does not have to be renewed yet.
    /// </summary>
    public string? Renewal { get; init; }

    /// <summary>True when the replica has data but has not opened its folder, so its log and state are unknown.</summary>
    public bool IsClosed { get; init; }

    /// <summary>The fault that stopped the replica; null when there is none.</summary>
    public string? Fault { get; init; }

    /// <summary>The value of <see cref="MembershipReplicaOptions.HoldStateVersion"/>; null when there is none, or when not reported.</summary>
    public uint? HeldStateVersion { get; init; }

    /// <summary>The founding id in the replica's state; 0 when there is none, or when not reported.</summary>
    public ulong FoundingId { get; init; }

    /// <summary>The limit of the state that the replica's options ask for; 0 when not reported.</summary>
    public long OwnBytesMax { get; init; }

    /// <summary>The limit for one caller that the replica's options ask for; 0 when not reported.</summary>
    public long OwnCallerBytesMax { get; init; }

    /// <summary>The size of the state; 0 when not reported.</summary>
    public long StateBytes { get; init; }

    /// <summary>The limit that the state has; 0 when there is none, or when not reported.</summary>
    public long StateBytesMax { get; init; }

    /// <summary>The name of the state's fullest shared room; null when not reported.</summary>
    public string? FullestRoom { get; init; }

    /// <inheritdoc cref="State.RoomUse.Percent"/>
    public int FullestRoomPercent { get; init; }

    /// <summary>The used part of the connections or streams of clients, in percent; null when not reported.</summary>
    public int? ConnectionsPercent { get; init; }

    /// <inheritdoc cref="State.StateSummary.LeaseGraceMs"/>
    public long LeaseGraceMs { get; init; }

    /// <inheritdoc cref="State.StateSummary.ExpiryHoldMs"/>
    public long ExpiryHoldMs { get; init; }

    /// <summary>The invariants that the state is known to break; null when there are none, or when not reported.</summary>
    public string? BrokenInvariants { get; init; }

    /// <summary>The names of the jobs and subscriptions that the replica's host runs; null unless the replica leads, or when not reported.</summary>
    public string[]? Jobs { get; init; }

    /// <summary>True when the replica has a vote, and is able to store it.</summary>
    public bool CanVote => IsVoter && Fault is null && !IsDiskPaused;

    private static readonly PeerRecord<PeerStatus> Members = new PeerRecord<PeerStatus>(new() { ReplicaId = "", Incarnation = 0 })
        .With("ReplicaId", OptionalText, s => s.ReplicaId, (s, value) => s with { ReplicaId = value ?? "" })
        .With("Incarnation", U64, s => s.Incarnation, (s, value) => s with { Incarnation = value })
        .With("IsLeader", Flag, s => s.IsLeader, (s, value) => s with { IsLeader = value })
        .With("Leader", OptionalText, s => s.Leader, (s, value) => s with { Leader = value })
        .With("Term", I64, s => s.Term, (s, value) => s with { Term = value })
        .With("LastIndex", I64, s => s.LastIndex, (s, value) => s with { LastIndex = value })
        .With("CommitIndex", I64, s => s.CommitIndex, (s, value) => s with { CommitIndex = value })
        .With("AppliedIndex", I64, s => s.AppliedIndex, (s, value) => s with { AppliedIndex = value })
        .With("ConfigurationIndex", I64, s => s.ConfigurationIndex, (s, value) => s with { ConfigurationIndex = value })
        .With("Voters", Optional(ArrayOf(Text)), s => s.Voters, (s, value) => s with { Voters = value })
        .With("FoundedWith", Optional(ArrayOf(U64)), s => s.FoundedWith, (s, value) => s with { FoundedWith = value })
        .With("IsFetchingSnapshot", Flag, s => s.IsFetchingSnapshot, (s, value) => s with { IsFetchingSnapshot = value })
        .With("InstalledSnapshotIndex", I64, s => s.InstalledSnapshotIndex, (s, value) => s with { InstalledSnapshotIndex = value })
        .With("Revision", U64, s => s.Revision, (s, value) => s with { Revision = value })
        .With("Digest", Bytes, s => s.Digest, (s, value) => s with { Digest = value })
        .With("NewestStateVersion", U32, s => s.NewestStateVersion, (s, value) => s with { NewestStateVersion = value })
        .With("HasDiverged", Flag, s => s.HasDiverged, (s, value) => s with { HasDiverged = value })
        .With("IsVoter", Flag, s => s.IsVoter, (s, value) => s with { IsVoter = value })
        .With("MissingVote", OptionalText, s => s.MissingVote, (s, value) => s with { MissingVote = value })
        .With("HasClockSkew", Flag, s => s.HasClockSkew, (s, value) => s with { HasClockSkew = value })
        .With("IsDiskPaused", Flag, s => s.IsDiskPaused, (s, value) => s with { IsDiskPaused = value })
        .With("SnapshotIndex", I64, s => s.SnapshotIndex, (s, value) => s with { SnapshotIndex = value })
        .With("SnapshotTime", I64, s => s.SnapshotTime, (s, value) => s with { SnapshotTime = value })
        .With("StateVersion", U32, s => s.StateVersion, (s, value) => s with { StateVersion = value })
        .With("SecretId", OptionalText, s => s.SecretId, (s, value) => s with { SecretId = value })
        .With("AdminTokens", OptionalText, s => s.AdminTokens, (s, value) => s with { AdminTokens = value })
        .With("WeakTokens", OptionalNumber(I32), s => s.WeakTokens, (s, value) => s with { WeakTokens = value })
        .With("ClientAddress", OptionalText, s => s.ClientAddress, (s, value) => s with { ClientAddress = value })
        .With("CertificateUntil", OptionalNumber(I64), s => s.CertificateUntil, (s, value) => s with { CertificateUntil = value })
        .With("Renewal", OptionalText, s => s.Renewal, (s, value) => s with { Renewal = value })
        .With("IsClosed", Flag, s => s.IsClosed, (s, value) => s with { IsClosed = value })
        .With("Fault", OptionalText, s => s.Fault, (s, value) => s with { Fault = value })
        .With("IsReader", Flag, s => s.IsReader, (s, value) => s with { IsReader = value })
        .With("Source", OptionalText, s => s.Source, (s, value) => s with { Source = value })
        .With("AgeMs", OptionalNumber(I64), s => s.AgeMs, (s, value) => s with { AgeMs = value })
        .With("HeldStateVersion", OptionalNumber(U32), s => s.HeldStateVersion, (s, value) => s with { HeldStateVersion = value })
        .With("FoundingId", U64, s => s.FoundingId, (s, value) => s with { FoundingId = value })
        .With("OwnBytesMax", I64, s => s.OwnBytesMax, (s, value) => s with { OwnBytesMax = value })
        .With("OwnCallerBytesMax", I64, s => s.OwnCallerBytesMax, (s, value) => s with { OwnCallerBytesMax = value })
        .With("StateBytes", I64, s => s.StateBytes, (s, value) => s with { StateBytes = value })
        .With("StateBytesMax", I64, s => s.StateBytesMax, (s, value) => s with { StateBytesMax = value })
        .With("LeaseGraceMs", I64, s => s.LeaseGraceMs, (s, value) => s with { LeaseGraceMs = value })
        .With("ExpiryHoldMs", I64, s => s.ExpiryHoldMs, (s, value) => s with { ExpiryHoldMs = value })
        .With("HasUnusableCertificate", Flag, s => s.HasUnusableCertificate, (s, value) => s with { HasUnusableCertificate = value })
        .With("OtherSecretId", OptionalText, s => s.OtherSecretId, (s, value) => s with { OtherSecretId = value })
        .With("FullestRoom", OptionalText, s => s.FullestRoom, (s, value) => s with { FullestRoom = value })
        .With("FullestRoomPercent", I32, s => s.FullestRoomPercent, (s, value) => s with { FullestRoomPercent = value })
        .With("ConnectionsPercent", OptionalNumber(I32), s => s.ConnectionsPercent, (s, value) => s with { ConnectionsPercent = value })
        .With("BrokenInvariants", OptionalText, s => s.BrokenInvariants, (s, value) => s with { BrokenInvariants = value })
        .With("Jobs", Optional(ArrayOf(Text)), s => s.Jobs, (s, value) => s with { Jobs = value })
        .With("HasUnusableTokens", Flag, s => s.HasUnusableTokens, (s, value) => s with { HasUnusableTokens = value })
        .With("FileProblem", OptionalText, s => s.FileProblem, (s, value) => s with { FileProblem = value })
        .With("AddressRange", OptionalText, s => s.AddressRange, (s, value) => s with { AddressRange = value })
        .With("AddressValue", OptionalText, s => s.AddressValue, (s, value) => s with { AddressValue = value })
        .With("HasEnrolmentSteps", Flag, s => s.HasEnrolmentSteps, (s, value) => s with { HasEnrolmentSteps = value })
        .With("AddressAdvice", OptionalText, s => s.AddressAdvice, (s, value) => s with { AddressAdvice = value });

    /// <summary>The wire format.</summary>
    public static readonly PeerValue<PeerStatus> Format = Members.Build(FindProblem);

    /// <summary>The wire format without the members that have their default values.</summary>
    public static readonly PeerValue<PeerStatus> ShortFormat = Members.Build(FindProblem, omitsDefaults: true);

    private static string? FindProblem(PeerStatus status) => status.ReplicaId.Length > 0 ? null : "a status without a replica id";
}

/// <summary>The reason why a running replica has no vote, for operators.</summary>
/// <param name="Code">The stable name of the reason, as in <see cref="ReplicaReport.Health"/>; null for a replica that waits to be added.</param>
/// <param name="Message">The reason, and what to do.</param>
internal sealed record MissingVote(string? Code, string Message)
{
    /// <summary>The code of a first replica that must not found an empty cluster. The other first replicas then wait, too.</summary>
    public const string RefusesToFound = "refuses_to_found";

    /// <summary>The replica must be added to the cluster. This is the usual reason.</summary>
    public static MissingVote ToBeAdded { get; } = new(
        null, "The replica has no vote: if the cluster has an earlier replica with this id, remove that one, then add it to the cluster.");

    /// <summary>The replica is one of the first replicas of a new cluster, and waits for the others.</summary>
    /// <param name="silent">The ids of the replicas that have not answered.</param>
    public static MissingVote WaitsForOthers(string silent) => new(
        "waits_to_found",
        $"The replica bootstraps the cluster once all initial replicas report an empty data folder. Still waiting for: {silent}. "
        + "Start them, and check that they can be reached.");

    /// <summary>The replica's address differs from the one in the cluster's configuration.</summary>
    /// <param name="former">The address in the configuration.</param>
    /// <param name="present">The current address.</param>
    public static MissingVote Moved(ReplicaAddress former, ReplicaAddress present) => new(
        "has_moved",
        $"The cluster has '{present.Id}' at {former.RaftAddress}, but the replica is now at {present.RaftAddress}, where it has no vote. If the other replicas "
        + $"are running: 'membership cluster remove {present.Id}', then "
        + $"'membership cluster add {present.Id} {string.Join(' ', present.EndPoints.Select(ReplicaAddress.ToText))}'. If "
        + "this is the only replica, or others have moved, too: stop all replicas and run 'membership cluster move' for each data folder.");
}
