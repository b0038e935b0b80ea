namespace Membership;

/// <summary>
/// The state machine's limits, which are fixed by the state version. They are not configurable, because replicas with different limits would diverge. Every
/// replica uses <see cref="Production"/>, and only tests use other values.
/// </summary>
/// <remarks>Source: reference/data.md, reference/limits.md and Entries/DESIGN.md.</remarks>
public sealed record Limits
{
    /// <summary>The value of <see cref="State.MembershipState.NewestVersion"/>.</summary>
    internal const uint KnownStateVersion = 15;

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

    /// <summary>The maximum number of tags per member, counting duplicates in the request.</summary>
    public int TagsMax { get; init; } = 10;

    /// <summary>The highest <c>max_members</c> that a policy can set.</summary>
    public int PolicyMembersMax { get; init; } = 10_000;

    /// <summary>The maximum number of ports per policy, counting duplicates in the request.</summary>
    public int PolicyPortsMax { get; init; } = 100;

    /// <summary>The maximum length of a policy's description, in UTF-8 bytes.</summary>
    public int PolicyDescriptionBytesMax { get; init; } = 256;

    /// <summary>The maximum length of an external id, in UTF-8 bytes.</summary>
    public int ExternalIdBytesMax { get; init; } = 256;

    /// <summary>The maximum number of pre-assigned roles per network.</summary>
    public int PreAssignmentsMax { get; init; } = 10_000;

    /// <summary>The maximum combined length of the <c>cycle</c> and <c>grace</c> strings, in bytes.</summary>
    public int RulesBytesMax { get; init; } = 16 * 1024;

    /// <summary>The minimum <c>cycle</c> in a network's rules, in nanoseconds: one minute.</summary>
    public long RulesCycleNsMin { get; init; } = 60L * 1_000_000_000;

    /// <summary>The maximum length of an expression policy, in bytes.</summary>
    public int ExprPolicyBytesMax { get; init; } = 64 * 1024;

    /// <summary>The lifetime of an invite and of a join request, in ms: 30 days. Each expires when its age exceeds this value.</summary>
    public long InviteTtlMs { get; init; } = 30L * 24 * 3600 * 1000;

    /// <summary>The maximum number of former keys per node. The next rotation releases the oldest. Applies since state version 4.</summary>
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

    /// <summary>The most that one log entry can deduct from ephemeral nodes' leases, in ms. The rest of a longer gap does not count.</summary>
    public long RunningStepMaxMs { get; init; } = 10_000;

    /// <summary>The maximum lease grace period and expiry hold after an outage or clock jump, in ms: one day.</summary>
    public long RenewalWaitMaxMs { get; init; } = 24 * 3600 * 1000;

    /// <summary>The gap between two entries above which expired records are held, in ms: 15 minutes. Applies since state version 9.</summary>
    public long HoldGapMinMs { get; init; } = 15 * 60 * 1000;

    /// <summary>The maximum number of memberships of an ephemeral node. It bounds the work when the lease expires.</summary>
    public int EphemeralMembershipsMax { get; init; } = 100;

    /// <summary>The maximum number of join keys per network.</summary>
    public int JoinKeysMax { get; init; } = 1_000;

    /// <summary>
    /// The maximum number of removals per network. Those imposed by other callers are counted separately from the rest. Applies since state version 11.
    /// </summary>
    /// <remarks>It also limits the expiries that are kept for the departed members of each network, and those kept for deregistered nodes.</remarks>
    public int RemovedKeyPairsMax { get; init; } = 10_000;

    /// <summary>The maximum number of live join requests of one node.</summary>
    public int NodeJoinRequestsMax { get; init; } = 100;

    /// <summary>The maximum number of live join requests to one network.</summary>
    public int NetworkJoinRequestsMax { get; init; } = 1_000;

    /// <summary>The maximum length of an audit reason or join key label, in UTF-8 bytes. It is fixed by the format.</summary>
    public int NoteBytesMax { get; } = 256;

    /// <summary>The maximum membership certificate lifetime, in seconds: one day. A rotated signing key stays published this long.</summary>
    public uint CertificateLifetimeMaxS { get; init; } = 24 * 3600;

    /// <summary>The maximum number of sessions. At the limit, a new session evicts the least recently used one.</summary>
    public int SessionsMax { get; init; } = 1_048_576;

    /// <summary>The maximum number of sessions across all registry admin tokens.</summary>
    public int AdminSessionsMax { get; init; } = 262_144;

    /// <summary>The maximum number of sessions per node or network admin token.</summary>
    public int ActorSessionsMax { get; init; } = 16_384;

    /// <summary>The maximum number of sessions across all self-registering nodes.</summary>
    public int KeySessionsMax { get; init; } = 65_536;

    /// <summary>The maximum number of unsettled outcomes in one session.</summary>
    public int OutcomesMax { get; init; } = 1_024;

    /// <summary>
    /// The maximum number of unsettled outcomes per node or network admin token, across its sessions. Every ten transaction steps count as one more outcome.
    /// Applies since state version 9.
    /// </summary>
    public int ActorOutcomesMax { get; init; } = 65_536;

    /// <summary>The lifetime of a session, in ms. It starts at the last use of the session, or at its newest signature if that is later.</summary>
    public long SessionTtlMs { get; init; } = 180_000;

    /// <summary>
    /// The most that one log entry can advance session time, in ms, so that a clock jump does not expire sessions. Applies since state version 2.
    /// </summary>
    public long SessionStepMaxMs { get; init; } = 10_000;

    /// <summary>How far cluster time may be ahead of the leader's clock before it can be set back, in ms. Applies since state version 2.</summary>
    public long TimeAheadMaxMs { get; init; } = 60_000;

    /// <summary>How far a signature's timestamp may be behind cluster time, in ms.</summary>
    public long FreshnessBehindMs { get; init; } = 120_000;

    /// <summary>How far a signature's timestamp may be ahead of cluster time, in ms.</summary>
    public long FreshnessAheadMs { get; init; } = 60_000;

    /// <summary>How old a session's newest signature must be before the session can be evicted, in ms.</summary>
    public long SessionFloorLagMs { get; init; } = 10_000;

    /// <summary>The maximum number of audit records in the state.</summary>
    public int AuditRecordsMax { get; init; } = 65_536;

    /// <summary>The audit trail's memory budget in bytes, unless a quarter of the state size limit is larger. Applies since state version 9.</summary>
    public long AuditBytesKept { get; init; } = 12 * 1024 * 1024;

    /// <summary>The maximum number of value events retained in the state.</summary>
    public int ValueEventsMax { get; init; } = 65_536;

    /// <summary>The maximum size of a value's content, in bytes.</summary>
    public int ValueBytesMax { get; init; } = 64 * 1024;

    /// <summary>The maximum size of a unique value's content, in bytes.</summary>
    public int UniqueValueBytesMax { get; init; } = 256;

    /// <summary>The maximum total size of values in bytes, counting each value's name and content plus 128 bytes.</summary>
    public long ValuesBytesMax { get; init; } = 256L * 1024 * 1024;

    /// <summary>The maximum number of values per node, network or member.</summary>
    public int ScopeValuesMax { get; init; } = 64;

    /// <summary>The maximum number of value declarations.</summary>
    public int DeclarationsMax { get; init; } = 10_000;

    /// <summary>The maximum number of steps, and of conditions, per transaction. It is fixed by the format, so tests cannot lower it.</summary>
    public int TransactionStepsMax { get; } = 1_000;

    /// <summary>How long an idempotency key's outcome is retained after its last use, in ms of session time: 24 hours.</summary>
    public long IdempotencyKeyTtlMs { get; init; } = 24L * 3600 * 1000;

    /// <summary>
    /// How many idempotency keys are retained before old ones are evicted early. Keys less than four minutes old are not evicted. Since state version 9,
    /// admins' keys are counted separately from all others.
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
