using System.Collections.Immutable;
using Membership.Protocol.Answers;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Membership.State;

namespace Membership.Replication;

/// <summary>
/// The status of a replica, as another replica received it. The reported replica provides the figures itself, and they can be up to a second old. When that
/// replica does not respond, the report contains only its address, its role and its problems, and the figures are 0.
/// </summary>
public sealed record ReplicaReport
{
    /// <summary>The replica and its addresses.</summary>
    public required ReplicaAddress Address { get; init; }

    /// <summary>The address at which the replica serves clients, as <c>host:port</c>; null when it serves none or does not report the address.</summary>
    public string? ClientAddress { get; init; }

    /// <summary>The replica's role in the cluster.</summary>
    public required ReplicaRole Role { get; init; }

    /// <summary>True when the cluster's configuration names the replica, even if the replica is down or has lost its folder.</summary>
    public bool IsVoter { get; init; }

    /// <summary>True when the cluster lists the replica as a reader, even if the replica is down.</summary>
    public bool IsReader { get; init; }

    /// <inheritdoc cref="ReplicaStatus.Source"/>
    public string? Source { get; init; }

    /// <inheritdoc cref="MembershipReplica.StateAge"/>
    public TimeSpan? StateAge { get; init; }

    /// <summary>The replica's current term.</summary>
    public long Term { get; init; }

    /// <summary>The last log index that the replica knows to be committed.</summary>
    public long CommitIndex { get; init; }

    /// <summary>The last log index that the replica has applied.</summary>
    public long AppliedIndex { get; init; }

    /// <summary>The number of committed entries that the replica has not applied.</summary>
    public long Lag { get; init; }

    /// <summary>The last revision that the replica has applied.</summary>
    public ulong Revision { get; init; }

    /// <summary>The digest of the state at <see cref="Revision"/>; null when the replica does not respond.</summary>
    public StateDigest? Digest { get; init; }

    /// <summary>The log index of the replica's newest snapshot; 0 when there is no snapshot.</summary>
    public long SnapshotIndex { get; init; }

    /// <summary>
    /// The time of the replica's newest snapshot in Unix ms, by the replica's own clock. 0 when there is no snapshot, or when an older version of the
    /// library does not report the time.
    /// </summary>
    public long SnapshotTime { get; init; }

    /// <summary>The replica's state version.</summary>
    public uint StateVersion { get; init; }

    /// <summary>The name of the replica's cluster secret; null when the replica has no secret or does not report the name.</summary>
    public string? SecretId { get; init; }

    /// <summary>The id of the second secret, which the replica accepts while the secret is replaced; null when there is none.</summary>
    public string? OtherSecretId { get; init; }

    /// <summary>A string that is equal for replicas with the same admin tokens. Null when the replica does not report it.</summary>
    public string? AdminTokens { get; init; }

    /// <summary>
    /// The number of accepted tokens that can be guessed, both admin tokens and those of networks; null when the replica does not report it.
    /// </summary>
    public int? WeakTokens { get; init; }

    /// <summary>The replica's <see cref="MembershipReplicaOptions.HoldStateVersion"/>; null when it has none, or does not report it.</summary>
    public uint? HeldStateVersion { get; init; }

    /// <summary>The founding id in the replica's state as 16 hex digits; null when it has none, or does not report it.</summary>
    public string? FoundingId { get; init; }

    /// <summary>The size of the replica's state in bytes; null while the state has no limit, or when the replica does not report it.</summary>
    public long? StateBytes { get; init; }

    /// <summary>The limit of <see cref="StateBytes"/>.</summary>
    public long? StateBytesMax { get; init; }

    /// <summary>The limit that this replica asks for. <see cref="StateBytesMax"/> is the lowest one of the voters.</summary>
    public long? OwnStateBytesMax { get; init; }

    /// <summary>The fullest shared quota of the replica's state; null when the replica does not report it.</summary>
    public RoomUse? FullestRoom { get; init; }

    /// <summary>The used part of the replica's connections, or of its streams if that is greater, in percent; null when not reported.</summary>
    public int? ConnectionsPercent { get; init; }

    /// <summary>The remaining grace period of ephemeral nodes after an outage; null when there is none.</summary>
    public TimeSpan? LeaseGrace { get; init; }

    /// <summary>The remaining time for which expired records are held after a long gap in cluster time; null when there is no hold.</summary>
    public TimeSpan? ExpiryHold { get; init; }

    /// <inheritdoc cref="PeerStatus.BrokenInvariants"/>
    internal string? BrokenInvariants { get; init; }

    /// <inheritdoc cref="PeerStatus.FileProblem"/>
    internal string? FileProblem { get; init; }

    /// <summary>The options of the host's machine routes; null without them, or when not reported.</summary>
    internal MachineReport? Machines { get; init; }

    /// <summary>The expiry of the TLS certificate that must be renewed first; null when the replica uses no TLS or does not report the expiry.</summary>
    public DateTimeOffset? CertificateUntil { get; init; }

    /// <summary>
    /// The urgency of renewing the certificate of <see cref="CertificateUntil"/>: <c>soon</c> in the last 30 days of the certificate, <c>urgent</c> in the
    /// last seven days, and null before.
    /// </summary>
    public string? Renewal { get; init; }

    /// <summary>
    /// The replica's problems, by stable names: <c>unreachable</c>, <c>no_vote</c>, <c>no_leader</c>, <c>diverged</c>, <c>clock_skew</c>,
    /// <c>disk_paused</c>, <c>fetching_snapshot</c>, <c>not_listed</c>, <c>stale</c>, <c>certificate_unusable</c>, <c>tokens_unusable</c>, the reason for a
    /// missing vote (<c>waits_to_found</c>, <c>refuses_to_found</c> or <c>has_moved</c>), or the code of the fatal error that stopped it. Empty when there are
    /// none.
    /// </summary>
    public ImmutableArray<string> Health { get; init; } = [];

    /// <summary>Returns how many more failures the cluster of these replicas survives; null while no voters are known.</summary>
    /// <param name="reports">All reports of one call of <see cref="MembershipReplica.ClusterStatusAsync"/>.</param>
    public static FaultTolerance? ToleranceOf(IEnumerable<ReplicaReport> reports) =>
        FaultTolerance.Of(reports.Select(report => (report.IsVoter, report.Role is ReplicaRole.Leader or ReplicaRole.Follower, report.Health.Length)));

    internal static List<VoterLimit> LimitsOf(IEnumerable<ReplicaReport> reports) =>
        [.. reports.Where(report => report.IsVoter).Select(report => new VoterLimit(report.Address.Id, report.OwnStateBytesMax, report.Digest is null))];
}

/// <summary>Asks all known replicas for their status.</summary>
internal sealed class ClusterReport(ReplicaDirectory directory, PeerSet peers, Func<CancellationToken, ValueTask<PeerStatus>> self)
{
    /// <summary>The age from which the state of a reader counts as a problem.</summary>
    public static readonly TimeSpan StaleAge = TimeSpan.FromSeconds(10);

    /// <summary>Returns the reports of all known replicas, ordered by id. The call takes up to a second.</summary>
    /// <param name="withReaders">False to leave out the readers, so that a silent reader cannot delay the result.</param>
    /// <param name="token">Ends the wait.</param>
    public async Task<ImmutableArray<ReplicaReport>> AskAsync(bool withReaders, CancellationToken token)
    {
        var readers = (peers.Readers?.All ?? []).ToDictionary(reader => reader.Id);
        var answers = await Task.WhenAll(peers.AskStatusesAsync(token), withReaders ? peers.AskReadersAsync(token) : Task.FromResult<IReadOnlyList<PeerStatus>>([])).ConfigureAwait(false);
        var statuses = answers.SelectMany(some => some).Append(await self(token).ConfigureAwait(false)).DistinctBy(status => status.ReplicaId).ToDictionary(status => status.ReplicaId);
        var voters = NewestVoters(statuses.Values);
        var committed = statuses.Values.Max(status => status.CommitIndex);
        return
        [
            .. directory.All.Select(known => known.Address).Where(known => !readers.ContainsKey(known.Id)).Concat(readers.Values.Where(_ => withReaders))
                .OrderBy(known => known.Id, StringComparer.Ordinal)
                .Select(known => ReportOf(known, statuses.GetValueOrDefault(known.Id), voters, readers.ContainsKey(known.Id), committed)),
        ];
    }

    // Returns the voters of the newest configuration in the answers, because this replica may have missed the last change of the voters. Returns null when
    // no answer contains voters.
    private static ReplicaAddress[]? NewestVoters(IEnumerable<PeerStatus> statuses) =>
        statuses.Where(status => status.Voters is { Length: > 0 }).MaxBy(status => status.ConfigurationIndex) is { } newest
            ? [.. KnownReplica.ParseAll(newest.Voters!).Select(voter => voter.Address)]
            : null;

    private static ReplicaReport ReportOf(ReplicaAddress address, PeerStatus? status, ReplicaAddress[]? voters, bool isReader, long committed)
    {
        // A replica has a vote only at the address that the configuration names.
        var hasVote = voters?.Any(voter => voter.Id == address.Id && voter.RaftEndPoint.Equals(address.RaftEndPoint));
        var role = RoleOf(status, hasVote, isReader);
        var report = new ReplicaReport
        {
            Address = address,
            Role = role,
            IsVoter = voters?.Any(voter => voter.Id == address.Id) is true,
            ClientAddress = status?.ClientAddress,
            IsReader = isReader,
            Health = [.. HealthOf(status, role, isReader)],
        };
        return status is not { Digest.Length: > 0 } answered ? report : report with
        {
            Term = answered.Term,
            Source = answered.Source,
            StateAge = answered.AgeMs is { } age ? TimeSpan.FromMilliseconds(age) : null,
            CommitIndex = answered.CommitIndex,
            AppliedIndex = answered.AppliedIndex,
            Lag = Math.Max(0, committed - answered.AppliedIndex),
            Revision = answered.Revision,
            Digest = StateDigest.Read(answered.Digest),
            SnapshotIndex = answered.SnapshotIndex,
            SnapshotTime = answered.SnapshotTime,
            StateVersion = answered.StateVersion,
            SecretId = answered.SecretId,
            OtherSecretId = answered.OtherSecretId,
            AdminTokens = answered.AdminTokens,
            WeakTokens = answered.WeakTokens,
            HeldStateVersion = answered.HeldStateVersion,
            FoundingId = FoundingCheck.ToText(answered.FoundingId),
            StateBytes = answered.StateBytesMax > 0 ? answered.StateBytes : null,
            StateBytesMax = answered.StateBytesMax > 0 ? answered.StateBytesMax : null,
            OwnStateBytesMax = answered.OwnBytesMax > 0 ? answered.OwnBytesMax : null,
            FullestRoom = answered.FullestRoom is { } room ? new(room, answered.FullestRoomPercent) : null,
            ConnectionsPercent = answered.ConnectionsPercent,
            LeaseGrace = answered.LeaseGraceMs > 0 ? TimeSpan.FromMilliseconds(answered.LeaseGraceMs) : null,
            ExpiryHold = answered.ExpiryHoldMs > 0 ? TimeSpan.FromMilliseconds(answered.ExpiryHoldMs) : null,
            BrokenInvariants = answered.BrokenInvariants,
            FileProblem = answered.FileProblem,
            Machines = answered is { AddressRange: { } range, AddressValue: { } name }
                ? new(range, name, answered.HasEnrolmentSteps, answered.AddressAdvice)
                : null,
            CertificateUntil = answered.CertificateUntil is { } until ? DateTimeOffset.FromUnixTimeMilliseconds(until) : null,
            Renewal = answered.Renewal,
        };
    }

    private static ReplicaRole RoleOf(PeerStatus? status, bool? hasVote, bool isReader) => status switch
    {
        { Fault: RemovedCode } => ReplicaRole.Removed,
        { Fault: not null } => ReplicaRole.Stopped,
        not { Digest.Length: > 0 } => hasVote is false && !isReader ? ReplicaRole.Removed : ReplicaRole.Unreachable,
        { IsReader: true } => ReplicaRole.Reader,
        { IsLeader: true } => ReplicaRole.Leader,

        // The configuration still names a replica that has lost its folder, but the replica itself has no vote.
        _ when hasVote is not true || !status.IsVoter => ReplicaRole.Standby,
        _ => ReplicaRole.Follower,
    };

    private static IEnumerable<string> HealthOf(PeerStatus? status, ReplicaRole role, bool isReader)
    {
        if (role == ReplicaRole.Unreachable) yield return "unreachable";
        if (role is ReplicaRole.Standby or ReplicaRole.Removed) yield return "no_vote";
        if (status is not { Digest.Length: > 0 }) yield break;
        if (role == ReplicaRole.Standby && status.MissingVote is { } missing) yield return missing;
        if (status.Fault is not null and not RemovedCode) yield return status.Fault;
        if (status is { Leader: null, Fault: null }) yield return "no_leader";
        if (status.HasDiverged) yield return "diverged";
        if (status.HasClockSkew) yield return "clock_skew";
        if (status.HasUnusableCertificate) yield return "certificate_unusable";
        if (status.HasUnusableTokens) yield return "tokens_unusable";
        if (status.IsDiskPaused) yield return "disk_paused";
        if (status.IsFetchingSnapshot) yield return "fetching_snapshot";
        if (role == ReplicaRole.Reader && !isReader) yield return "not_listed";
        if (role == ReplicaRole.Reader && status.AgeMs > StaleAge.TotalMilliseconds) yield return "stale";
    }

    private const string RemovedCode = "removed";
}
