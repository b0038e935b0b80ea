using System.Diagnostics.CodeAnalysis;

namespace Membership;

/// <summary>
/// The reason why a command was rejected, or <see cref="Ok"/>. Entries, sessions and snapshots store the numbers, so a number is never reused.
/// </summary>
/// <remarks>Source: command specification, section 8. <see cref="CodeText"/> has the names and texts.</remarks>
public enum Code : ushort
{
#pragma warning disable CS1591 // each is explained by its text in CodeText
    Ok = 0,

    // Faults of the request itself.
    InvalidFrame = 1,
    InvalidJson = 2,
    UnknownCommand = 3,
    InvalidArgument = 4,
    Backbone = 5,

    // Credentials and sessions.
    SignatureRequired = 10,
    SignatureInvalid = 11,
    LegacyDisabled = 12,
    UnknownSigner = 13,
    WrongCluster = 14,
    RequestExpired = 15,
    RequestFromFuture = 16,
    RequestIdReused = 17,
    RequestSettled = 18,
    TooManyUnsettled = 19,
    TooManySessions = 20,
    TlsRequired = 21,
    StaleCredential = 22,
    AdminRequired = 23,
    AdminTokenInvalid = 24,
    AdminDisabled = 25,
    NotAuthorized = 26,
    ReadOnly = 27,

    // Networks, nodes and roles.
    NetworkNotFound = 30,
    NodeNotFound = 31,
    NotAMember = 32,
    RoleRequired = 33,

    /// <summary>
    /// The actor, or the node in whose name it invites, is not a member of the network. The name on the wire is <c>not_a_member</c>, as for
    /// <see cref="NotAMember"/>.
    /// </summary>
    ActorNotAMember = 34,

    // Commands.
    EnterpriseRequired = 40,
    KeyInvalid = 41,
    KeyInUse = 42,
    TooManyNodes = 43,
    ExternalIdInvalid = 44,
    RulesInvalid = 45,
    ExprPolicyInvalid = 46,
    NameInvalid = 47,
    NameReserved = 48,
    NameTaken = 49,
    JoinRuleInvalid = 50,
    TokenRequired = 51,
    JoinTokenInvalid = 52,
    InviteOnly = 53,
    AlreadyMember = 54,
    NetworkFull = 55,
    IdSpaceExhausted = 56,
    CannotDisable = 57,
    CannotLeave = 58,
    PolicyInvalid = 59,
    MaxMembersBelowCount = 60,
    TooManyPreassignments = 61,
    InvalidRole = 62,
    CannotKickOwner = 63,
    CannotKickAdmin = 64,
    CannotChangeOwner = 65,
    AlreadyAdmin = 66,
    AlreadyPlainMember = 67,
    AlreadyOwner = 68,
    TooManyTags = 69,
    TagInvalid = 70,
    SelfInvite = 71,
    NotInviteNetwork = 72,
    InboxFull = 73,
    TooManyInvites = 74,
    InviteNotFound = 75,
    AnswerTooLarge = 76,
    AuditTruncated = 77,

    // Rejected changes to the replicas of the cluster.
    ReplicaNotFound = 80,
    ReplicaInUse = 81,
    ReplicaNotReady = 82,
    ChangeInProgress = 83,
    TooManyVoters = 84,
    LastVoter = 85,
    NotCaughtUp = 86,
    TooManyReaders = 87,

    // Faults of the replica, not of the command. The client can try again.
    NotLeader = 90,
    Unavailable = 91,
    Overloaded = 92,
    RateLimited = 93,
    OutcomeUnknown = 94,

    // The state has no room. The refusal is not stored.
    StateFull = 99,

    // Conditions and values.
    ConditionFailed = 100,
    ValueNotFound = 101,
    ValueNameInvalid = 102,
    ValueInvalid = 103,
    ValueTooLarge = 104,
    ValueTaken = 105,
    TooManyValues = 106,
    ValuesFull = 107,
    ValueNameInUse = 108,
    ValueNotUnique = 109,

    // Expiry, join keys and join requests.
    ExpiryInvalid = 120,
    JoinKeyNotFound = 121,
    TooManyJoinKeys = 122,
    NotApprovalNetwork = 123,
    JoinRequestNotFound = 124,
    TooManyJoinRequests = 125,
    TooManyMemberships = 126,
#pragma warning restore CS1591
}

/// <summary>The stable name and the fixed text of each <see cref="Code"/>. A text never contains input of the caller.</summary>
/// <remarks>Source: command specification, section 8. Existing clients search these texts for certain words.</remarks>
public static class CodeText
{
    private static readonly Code[] Codes = Enum.GetValues<Code>();

    /// <summary>Returns the name on the wire, such as <c>name_taken</c>.</summary>
    public static string ToName(this Code code) => Row(code).Name;

    /// <summary>Returns the sentence that explains the code.</summary>
    public static string ToText(this Code code) => Row(code).Text;

    /// <summary>Parses the name of a code. Case matters.</summary>
    /// <returns>
    /// False when the name is unknown. Two codes have the name <c>not_a_member</c>. The method returns <see cref="Code.NotAMember"/> for it.
    /// </returns>
    public static bool TryParse([NotNullWhen(true)] string? name, out Code code)
    {
        code = Array.Find(Codes, known => known.ToName() == name);
        return code != Code.Ok || name is "ok";
    }

    private static (string Name, string Text) Row(Code code) => code switch
    {
        Code.Ok => ("ok", "done"),
        Code.InvalidFrame => ("invalid_frame", "invalid frame"),
        Code.InvalidJson => ("invalid_json", "invalid JSON"),
        Code.UnknownCommand => ("unknown_command", "invalid: unknown command"),
        Code.InvalidArgument => ("invalid_argument", "invalid argument"),
        Code.Backbone => ("backbone", "cannot change the backbone network"),
        Code.SignatureRequired => ("signature_required", "signature required"),
        Code.SignatureInvalid => ("signature_invalid", "signature invalid"),
        Code.LegacyDisabled => ("legacy_disabled", "signature required: legacy signatures are disabled"),
        Code.UnknownSigner => ("unknown_signer", "signature by a node that was not found"),
        Code.WrongCluster => ("wrong_cluster", "invalid: signed for another cluster"),
        Code.RequestExpired => ("request_expired", "request expired"),
        Code.RequestFromFuture => ("request_from_future", "invalid: request is from the future"),
        Code.RequestIdReused => ("request_id_reused", "request id was already used for another request"),
        Code.RequestSettled => ("request_settled", "request was already settled by its client"),
        Code.TooManyUnsettled => ("too_many_unsettled", "too many unsettled requests in this session"),
        Code.TooManySessions => ("too_many_sessions", "too many sessions of this actor"),
        Code.TlsRequired => ("tls_required", "TLS required for credentials"),
        Code.StaleCredential => ("stale_credential", "credential expired: it was replaced"),
        Code.AdminRequired => ("admin_required", "admin token required or invalid"),
        Code.AdminTokenInvalid => ("admin_token_invalid", "admin token invalid: a valid one is required"),
        Code.AdminDisabled => ("admin_disabled", "cannot: no admin token is configured"),
        Code.NotAuthorized => ("not_authorized", "cannot: not authorized"),
        Code.ReadOnly => ("read_only", "cannot: the token may only read"),
        Code.NetworkNotFound => ("network_not_found", "network not found"),
        Code.NodeNotFound => ("node_not_found", "node not found"),
        Code.NotAMember => ("not_a_member", "not a member of the network"),
        Code.ActorNotAMember => ("not_a_member", "not a member of the network"),
        Code.RoleRequired => ("role_required", "role required"),
        Code.EnterpriseRequired => ("enterprise_required", "enterprise feature: the network is not enterprise"),
        Code.KeyInvalid => ("key_invalid", "public key invalid"),
        Code.KeyInUse => ("key_in_use", "public key already in use"),
        Code.TooManyNodes => ("too_many_nodes", "too many nodes"),
        Code.ExternalIdInvalid => ("external_id_invalid", "external id empty, given twice or too long"),
        Code.RulesInvalid => ("rules_invalid", "rules invalid"),
        Code.ExprPolicyInvalid => ("expr_policy_invalid", "expression policy invalid: an object with version 1 and rules is required"),
        Code.NameInvalid => ("name_invalid", "name invalid: required are 1 to 63 of a-z, 0-9 and '-', not too long"),
        Code.NameReserved => ("name_reserved", "cannot use a reserved name"),
        Code.NameTaken => ("name_taken", "name already taken: the network already exists"),
        Code.JoinRuleInvalid => ("join_rule_invalid", "join rule invalid"),
        Code.TokenRequired => ("token_required", "token required"),
        Code.JoinTokenInvalid => ("join_token_invalid", "join token invalid: invalid token for this network"),
        Code.InviteOnly => ("invite_only", "invite required"),
        Code.AlreadyMember => ("already_member", "already a member"),
        Code.NetworkFull => ("network_full", "cannot join: network is full, it has reached its member limit (membership limit reached)"),
        Code.IdSpaceExhausted => ("id_space_exhausted", "cannot create: network ids are exhausted"),
        Code.CannotDisable => ("cannot_disable", "cannot disable enterprise while the join rule is invite"),
        Code.CannotLeave => ("cannot_leave", "cannot leave as the owner: transfer or delete the network first"),
        Code.PolicyInvalid => ("policy_invalid", "policy invalid: a value is out of range or too long, or there is an invalid port or too many ports. "
            + "Allowed are max_members up to 10000, 100 allowed_ports from 1 to 65535, and a description of 256 bytes"),
        Code.MaxMembersBelowCount => ("max_members_below_count", "cannot set max_members below the member count"),
        Code.TooManyPreassignments => ("too_many_preassignments", "too many pre-assignments"),
        Code.InvalidRole => ("invalid_role", "invalid role"),
        Code.CannotKickOwner => ("cannot_kick_owner", "cannot kick the owner"),
        Code.CannotKickAdmin => ("cannot_kick_admin", "cannot kick an admin as an admin"),
        Code.CannotChangeOwner => ("cannot_change_owner", "cannot change the owner's role"),
        Code.AlreadyAdmin => ("already_admin", "already an admin"),
        Code.AlreadyPlainMember => ("already_plain_member", "already a member without a further role"),
        Code.AlreadyOwner => ("already_owner", "already the owner"),
        Code.TooManyTags => ("too_many_tags", "too many tags"),
        Code.TagInvalid => ("tag_invalid", "tag invalid"),
        Code.SelfInvite => ("self_invite", "cannot invite yourself"),
        Code.NotInviteNetwork => ("not_invite_network", "cannot invite: the join rule is not invite"),
        Code.InboxFull => ("inbox_full", "too many pending invites for the target"),
        Code.TooManyInvites => ("too_many_invites", "too many pending invites by the inviter"),
        Code.InviteNotFound => ("invite_not_found", "invite not found or expired"),
        Code.AnswerTooLarge => ("answer_too_large", "answer too long: use limit and after"),
        Code.AuditTruncated => ("audit_truncated", "audit records that old are not found"),
        Code.ReplicaNotFound => ("replica_not_found", "replica not found among the cluster's"),
        Code.ReplicaInUse => ("replica_in_use", "replica id or address already in use by a voter"),
        Code.ReplicaNotReady => ("replica_not_ready", "cannot: the replica does not answer, has stopped, or was not emptied"),
        Code.ChangeInProgress => ("change_in_progress", "cannot: another change of the cluster is in progress"),
        Code.TooManyVoters => ("too_many_voters", "too many voters: remove one first"),
        Code.TooManyReaders => ("too_many_readers", "too many readers: remove one first"),
        Code.LastVoter => ("last_voter", "cannot remove the last voter"),
        Code.NotCaughtUp => ("not_caught_up", "cannot: too few replicas are ready"),
        Code.NotLeader => ("not_leader", "not the leader"),
        Code.Unavailable => ("unavailable", "unavailable, try again"),
        Code.StateFull => ("state_full", "cannot store more: the state has reached its size limit"),
        Code.Overloaded => ("overloaded", "overloaded, try again"),
        Code.RateLimited => ("rate_limited", "rate limited, try again"),
        Code.OutcomeUnknown => ("outcome_unknown", "outcome unknown, repeat with the same request id"),
        Code.ConditionFailed => ("condition_failed", "cannot: a condition is not met"),
        Code.ValueNotFound => ("value_not_found", "value not found"),
        Code.ValueNameInvalid => ("value_name_invalid", "value name invalid: required are 1 to 128 of a-z, 0-9 and . _ - / :"),
        Code.ValueInvalid => ("value_invalid", "value invalid: text must be UTF-8, JSON must be valid with at most 28 levels, and a unique value cannot be JSON"),
        Code.ValueTooLarge => ("value_too_large", "value too long: allowed are 64 KiB, 256 bytes for a unique name, or the declared max_bytes"),
        Code.ValueTaken => ("value_taken", "value already in use: its name is unique"),
        Code.TooManyValues => ("too_many_values", "too many values: allowed are 64 for a node, network or member, and 10000 declarations"),
        Code.ValuesFull => ("values_full", "cannot store more values: together they have reached 256 MiB, or this caller's values their share"),
        Code.ValueNameInUse => ("value_name_in_use", "cannot change whether a name is unique while values have it"),
        Code.ValueNotUnique => ("value_not_unique", "cannot search by content: the name is not declared as unique"),
        Code.ExpiryInvalid => ("expiry_invalid", "expiry invalid: an end must be within the next ten years, and an ephemeral node needs 30 s or more"),
        Code.JoinKeyNotFound => ("join_key_not_found", "join key not found, used up or expired"),
        Code.TooManyJoinKeys => ("too_many_join_keys", "too many join keys: a network can have 1000"),
        Code.NotApprovalNetwork => ("not_approval_network", "cannot ask to join: the join rule is not approval"),
        Code.JoinRequestNotFound => ("join_request_not_found", "join request not found or expired"),
        Code.TooManyJoinRequests => ("too_many_join_requests", "too many pending join requests: allowed are 100 of a node, and 1000 to a network"),
        Code.TooManyMemberships => ("too_many_memberships", "too many memberships: an ephemeral node can have 100"),
        _ => ("unknown_code", "unknown code"),
    };
}
