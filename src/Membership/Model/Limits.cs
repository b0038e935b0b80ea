namespace Membership;

/// <summary>
/// The limits of the state machine. They belong to the state version and cannot be configured. Every replica uses <see cref="Production"/>, because replicas
/// with different limits would decide the same entry differently. Tests use smaller limits.
/// </summary>
/// <remarks>Source: reference/data.md, reference/limits.md and Entries/DESIGN.md.</remarks>
public sealed record Limits
{
    /// <summary>The value of <see cref="State.MembershipState.NewestVersion"/>.</summary>
    internal const uint KnownStateVersion = 13;

    /// <summary>The number of bytes with which each value counts towards <see cref="ValuesBytesMax"/>, in addition to its name and content.</summary>
    internal const int ValueOverheadBytes = 128;

    /// <summary>The limits that every existing state version uses.</summary>
    public static Limits Production { get; } = new();

    /// <summary>The newest state version that this library knows. Tests change it to run two library versions in one process.</summary>
    public uint NewestStateVersion { get; internal init; } = KnownStateVersion;

    /// <summary>The maximum number of registered nodes.</summary>
    public int MaxNodes { get; init; } = 10_000_000;

    /// <summary>The highest network id, which also limits the number of networks.</summary>
    public ushort MaxNetworkId { get; init; } = ushort.MaxValue;

    /// <summary>The maximum length of a network name, in bytes.</summary>
    public int NameBytesMax { get; init; } = 63;

    /// <summary>The maximum length of a tag, in bytes.</summary>
    public int TagBytesMax { get; init; } = 32;

    /// <summary>The maximum number of tags of a member. Duplicates in the request are included.</summary>
    public int TagsMax { get; init; } = 10;

    /// <summary>The highest <c>max_members</c> that a policy can set.</summary>
    public int PolicyMembersMax { get; init; } = 10_000;

    /// <summary>The maximum number of ports of a policy. Duplicates in the request are included.</summary>
    public int PolicyPortsMax { get; init; } = 100;

    /// <summary>The maximum length of a policy's description, in UTF-8 bytes.</summary>
    public int PolicyDescriptionBytesMax { get; init; } = 256;

    /// <summary>The maximum length of an external id, in UTF-8 bytes.</summary>
    public int ExternalIdBytesMax { get; init; } = 256;

    /// <summary>The maximum number of pre-assigned roles of a network.</summary>
    public int PreAssignmentsMax { get; init; } = 10_000;

    /// <summary>The maximum length of the texts of <c>cycle</c> and <c>grace</c> together, in bytes.</summary>
    public int RulesBytesMax { get; init; } = 16 * 1024;

    /// <summary>The shortest cycle of the rules, in nanoseconds: one minute.</summary>
    public long RulesCycleNsMin { get; init; } = 60L * 1_000_000_000;

    /// <summary>The maximum length of an expression policy, in bytes.</summary>
    public int ExprPolicyBytesMax { get; init; } = 64 * 1024;

    /// <summary>The lifetime of an invite and of a join request, in ms: 30 days. Each expires when its age exceeds this value.</summary>
    public long InviteTtlMs { get; init; } = 30L * 24 * 3600 * 1000;

    /// <summary>The maximum number of former keys of one node, since state version 4. A further rotation releases the oldest key.</summary>
    public int FormerKeysMax { get; init; } = 32;

    /// <summary>The maximum number of live invites for one target.</summary>
    public int InboxMax { get; init; } = 100;

    /// <summary>The maximum number of live invites from one inviter. Since state version 11, it applies in each network.</summary>
    public int InvitesByInviterMax { get; init; } = 10_000;

    /// <summary>The maximum number of expired invites that one entry removes. The same limit applies to join keys and to join requests.</summary>
    public int SweepMax { get; init; } = 64;

    /// <summary>The maximum number of members of deleted networks that one entry removes. Applies since state version 3.</summary>
    public int DeletedMembersMax { get; init; } = 256;

    /// <summary>The maximum number of expired memberships and nodes that the sweep of one entry removes.</summary>
    public int ExpiredMax { get; init; } = 256;

    /// <summary>The longest time until the expiry of a membership, a node or a join key, in seconds: ten years.</summary>
    public uint LifetimeMaxS { get; init; } = 3_653 * 24 * 3600;

    /// <summary>The shortest lifetime of an ephemeral node, in seconds. An outage uses up at most a third of it.</summary>
    public uint EphemeralLifetimeMinS { get; init; } = 30;

    /// <summary>The maximum time by which one entry shortens the leases of ephemeral nodes, in ms. A longer gap postpones them.</summary>
    public long RunningStepMaxMs { get; init; } = 10_000;

    /// <summary>The longest grace period of leases after an outage or a leap of the clock, and the longest hold of expired records, in ms: one day.</summary>
    public long RenewalWaitMaxMs { get; init; } = 24 * 3600 * 1000;

    /// <summary>The gap between two entries above which expired records are held, in ms: 15 minutes. Applies since state version 9.</summary>
    public long HoldGapMinMs { get; init; } = 15 * 60 * 1000;

    /// <summary>The maximum number of memberships of an ephemeral node. It bounds the work when the lease expires.</summary>
    public int EphemeralMembershipsMax { get; init; } = 100;

    /// <summary>The maximum number of join keys of a network.</summary>
    public int JoinKeysMax { get; init; } = 1_000;

    /// <summary>The maximum number of removals that other callers have made in a network, and of its other removals. Applies since state version 11.</summary>
    /// <remarks>It also limits the expiries that are kept for the departed members of each network, and those kept for deregistered nodes.</remarks>
    public int RemovedKeyPairsMax { get; init; } = 10_000;

    /// <summary>The maximum number of live join requests of one node.</summary>
    public int NodeJoinRequestsMax { get; init; } = 100;

    /// <summary>The maximum number of live join requests to one network.</summary>
    public int NetworkJoinRequestsMax { get; init; } = 1_000;

    /// <summary>The maximum length of the reason of a change and of the label of a join key, in UTF-8 bytes. It belongs to the format.</summary>
    public int NoteBytesMax { get; } = 256;

    /// <summary>The longest lifetime of a certificate of membership, in seconds: one day. A replaced signing key stays published for this time.</summary>
    public uint CertificateLifetimeMaxS { get; init; } = 24 * 3600;

    /// <summary>The maximum number of sessions. At this limit, a new session replaces the least recently used one.</summary>
    public int SessionsMax { get; init; } = 1_048_576;

    /// <summary>The maximum number of sessions of all admin tokens together.</summary>
    public int AdminSessionsMax { get; init; } = 262_144;

    /// <summary>The maximum number of sessions of one node, and of one network's admin token.</summary>
    public int ActorSessionsMax { get; init; } = 16_384;

    /// <summary>The maximum number of sessions of all registering keys together.</summary>
    public int KeySessionsMax { get; init; } = 65_536;

    /// <summary>The maximum number of unsettled outcomes in one session.</summary>
    public int OutcomesMax { get; init; } = 1_024;

    /// <summary>
    /// The maximum number of unsettled outcomes in all sessions of one node, and of one network's admin token. Each ten steps of a transaction count as a further
    /// outcome. Applies since state version 9.
    /// </summary>
    public int ActorOutcomesMax { get; init; } = 65_536;

    /// <summary>The lifetime of a session, in ms. It starts at the last use of the session, or at its newest signature if that is later.</summary>
    public long SessionTtlMs { get; init; } = 180_000;

    /// <summary>
    /// The maximum time by which one entry advances session time, in ms. Sessions therefore do not expire when a clock leaps. Applies since state version 2.
    /// </summary>
    public long SessionStepMaxMs { get; init; } = 10_000;

    /// <summary>
    /// The maximum time by which cluster time can be ahead of the leader's clock, in ms. Above this limit, cluster time can be set back. Applies since state
    /// version 2.
    /// </summary>
    public long TimeAheadMaxMs { get; init; } = 60_000;

    /// <summary>The maximum time by which a signature can be older than cluster time, in ms.</summary>
    public long FreshnessBehindMs { get; init; } = 120_000;

    /// <summary>The maximum time by which a signature can be ahead of cluster time, in ms.</summary>
    public long FreshnessAheadMs { get; init; } = 60_000;

    /// <summary>A new session can replace an old one only if the newest signature of the old session has at least this age, in ms.</summary>
    public long SessionFloorLagMs { get; init; } = 10_000;

    /// <summary>The maximum number of audit records in the state.</summary>
    public int AuditRecordsMax { get; init; } = 65_536;

    /// <summary>The size that the audit trail may always have, in bytes. It may also have a quarter of the state's limit. Applies since state version 9.</summary>
    public long AuditBytesKept { get; init; } = 12 * 1024 * 1024;

    /// <summary>The maximum number of events of values in the state.</summary>
    public int ValueEventsMax { get; init; } = 65_536;

    /// <summary>The maximum size of the content of a value, in bytes.</summary>
    public int ValueBytesMax { get; init; } = 64 * 1024;

    /// <summary>The maximum size of the content of a value with a unique name, in bytes.</summary>
    public int UniqueValueBytesMax { get; init; } = 256;

    /// <summary>The maximum size of all values, in bytes. A value counts with its name, its content and 128 further bytes.</summary>
    public long ValuesBytesMax { get; init; } = 256L * 1024 * 1024;

    /// <summary>The maximum number of values of one node, network or member.</summary>
    public int ScopeValuesMax { get; init; } = 64;

    /// <summary>The maximum number of declared names of values.</summary>
    public int DeclarationsMax { get; init; } = 10_000;

    /// <summary>The maximum number of steps of a transaction, and of its conditions. It belongs to the format, so tests cannot lower it.</summary>
    public int TransactionStepsMax { get; } = 1_000;

    /// <summary>The time for which the outcome of a request with an idempotency key is kept after its last use, in ms of session time: 24 hours.</summary>
    public long IdempotencyKeyTtlMs { get; init; } = 24L * 3600 * 1000;

    /// <summary>
    /// The number of idempotency keys above which old ones end early, but not before the age of four minutes. Since state version 9, the keys of admins and those
    /// of all other callers are counted separately.
    /// </summary>
    public int IdempotencyKeysKept { get; init; } = 262_144;

    /// <summary>The maximum number of readers of a cluster.</summary>
    public int ReadersMax { get; init; } = 100;

    /// <summary>The maximum number of mutations in one entry.</summary>
    public int EntryMutationsMax { get; init; } = 4_096;

    /// <summary>The maximum size of an entry with several mutations, in bytes. A larger mutation gets an entry of its own.</summary>
    public int EntryBytesMax { get; init; } = 1024 * 1024;

    /// <summary>
    /// The maximum size of one encoded mutation, in bytes. Every request that fits into a frame of the client protocol produces a mutation within this limit.
    /// </summary>
    public int MutationBytesMax { get; init; } = 4 * 1024 * 1024;
}
