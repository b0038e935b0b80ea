using System.Diagnostics.CodeAnalysis;

namespace Membership;

/// <summary>
/// The error code of a rejected command, or <see cref="Ok"/>. The numbers are stored in log entries, sessions and snapshots, and are never reused.
/// </summary>
/// <remarks><see cref="CodeTable"/> has each code's name, message, kind and remedy.</remarks>
public enum Code : ushort
{
#pragma warning disable CS1591 // each is explained by its row in CodeTable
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
    /// The caller, or the inviter it acts for, is not a member of the network. It shares the wire name <c>not_a_member</c> with <see cref="NotAMember"/>.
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

    // Suspension and numbers.
    Suspended = 130,
    RangeFull = 131,
    ApprovalPending = 132,

    // Names of members.
    MemberNameInvalid = 140,
    MemberNameTaken = 141,
#pragma warning restore CS1591
}

/// <summary>Maps each <see cref="Code"/> to its stable wire name and fixed error message, which never includes caller input.</summary>
/// <remarks>Existing clients match on words in these messages.</remarks>
public static class CodeText
{
    private static readonly Code[] Codes = Enum.GetValues<Code>();

    /// <summary>Returns the name on the wire, such as <c>name_taken</c>.</summary>
    public static string ToName(this Code code) => code.Row().Name;

    /// <summary>Returns the code's error message.</summary>
    public static string ToText(this Code code) => code.Row().Text;

    /// <summary>Parses a case-sensitive wire name.</summary>
    /// <returns>
    /// False if the name is unknown. The name <c>not_a_member</c>, which two codes share, parses as <see cref="Code.NotAMember"/>.
    /// </returns>
    public static bool TryParse([NotNullWhen(true)] string? name, out Code code)
    {
        code = Array.Find(Codes, known => known.ToName() == name);
        return code != Code.Ok || name is "ok";
    }
}
