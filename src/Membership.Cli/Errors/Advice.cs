using Membership.Client;
using Membership.Protocol.Answers;

namespace Membership.Cli.Errors;

/// <summary>The last part of each error line: it tells the user what to do.</summary>
internal static class Advice
{
    private const string SeeMembers = "see 'membership member list'";

    /// <summary>Returns the advice for a refused request.</summary>
    public static string ForRequest(MembershipRequestException refused) => refused switch
    {
        { Field: AnswerNames.StateVersion } => "complete the upgrade: see 'membership health'",
        { Code: Code.RoleRequired, ExpiresAt: not null } => "ask a registry admin to make the change, or to lift the expiry: 'membership member expiry'",
        _ => For(refused.Code),
    };

    /// <summary>Returns the advice for an error code of the registry.</summary>
    public static string For(Code? code) => code switch
    {
        Code.InvalidFrame or Code.InvalidJson or Code.UnknownCommand => "check that the tool and the replicas have the same version",
        Code.InvalidArgument or Code.RulesInvalid or Code.ExprPolicyInvalid or Code.PolicyInvalid or Code.NameInvalid or Code.TagInvalid
            or Code.TooManyTags or Code.JoinRuleInvalid or Code.InvalidRole or Code.ExternalIdInvalid or Code.KeyInvalid => "see --help for the allowed values",
        Code.Backbone => "use a network other than 0",
        Code.SignatureRequired or Code.AdminRequired or Code.LegacyDisabled => "set --token-file, or --key and --node if a node may do this",
        Code.SignatureInvalid or Code.UnknownSigner or Code.StaleCredential => "check that --key is the current key of --node",
        Code.WrongCluster => "correct --endpoints or --cluster",
        Code.RequestExpired or Code.RequestFromFuture => "this machine's clock differs from cluster time: 'membership health' shows which clock to correct",
        Code.RequestIdReused => "use a new --idempotency-key for each change",
        Code.RequestSettled => "run the command again",
        Code.TooManySessions or Code.TooManyUnsettled => "run the command again in four minutes; 'membership apply' makes many changes in one run",
        Code.TlsRequired => "set --tls or --tls-authority",
        Code.AdminTokenInvalid => "check that the token is an admin token of the registry or of the network",
        Code.AdminDisabled => "start the replicas with an admin token",
        Code.NotAuthorized or Code.ActorNotAMember => "use the credentials of the owner, a network admin or a registry admin",
        Code.RoleRequired => "the caller needs a higher role or its own expiry forbids the change: use the credentials of a registry admin",
        Code.NetworkNotFound => "see 'membership network list' for the networks that you can see",
        Code.NodeNotFound => "see 'membership node list'",
        Code.NotAMember or Code.AlreadyMember or Code.AlreadyAdmin or Code.AlreadyPlainMember or Code.AlreadyOwner => SeeMembers,
        Code.EnterpriseRequired => "ask a registry admin to run 'membership network enterprise NETWORK on'",
        Code.KeyInUse => "create another key: 'membership node keygen FILE'",
        Code.TooManyNodes or Code.IdSpaceExhausted => "remove unused ones",
        Code.NameReserved or Code.NameTaken => "choose another name",
        Code.TokenRequired => "set --join-token-file",
        Code.JoinTokenInvalid => "ask the network's owner for the join token or a new join key; for a removed machine, see 'membership removal list'",
        Code.InviteOnly => "ask the owner or an admin to invite the node: 'membership invite send', or try 'membership join-request send'",
        Code.NetworkFull or Code.MaxMembersBelowCount => "see max_members in 'membership network policy'",
        Code.CannotDisable => "set another join rule first",
        Code.CannotLeave or Code.CannotKickOwner or Code.CannotChangeOwner => "transfer the ownership first: 'membership member transfer-ownership'",
        Code.CannotKickAdmin => "use the owner's credentials",
        Code.TooManyPreassignments => "set at most 10000 roles",
        Code.SelfInvite => "choose a node other than the inviter",
        Code.NotInviteNetwork => "see 'membership network get'",
        Code.InboxFull or Code.TooManyInvites => "wait for responses, or revoke some invites: 'membership invite revoke'",
        Code.InviteNotFound => "see 'membership invite list' and 'membership invite inbox'",
        Code.ReadOnly => "use an admin token",
        Code.ExpiryInvalid => "check that the end has not passed: a date alone is the start of that day in UTC",
        Code.JoinKeyNotFound or Code.TooManyJoinKeys => "see 'membership join-key list'",
        Code.NotApprovalNetwork => "use 'membership member join', or ask for an invite or a join key",
        Code.TooManyMemberships => "let the node leave a network, or make it permanent",
        Code.JoinRequestNotFound or Code.TooManyJoinRequests => "see 'membership join-request list'",
        Code.ConditionFailed => "read the present state, and decide again",
        Code.ValueNotFound => "see 'membership value list'",
        Code.ValueNameInvalid or Code.ValueInvalid => "see --help for the allowed values",
        Code.ValueTooLarge or Code.ValueNotUnique => "see 'membership value declarations'",
        Code.ValueTaken => "choose another content, or see 'membership value find'",
        Code.StateFull => "see state_has_room in 'membership health'",
        Code.TooManyValues or Code.ValuesFull or Code.ValueNameInUse => "remove values first: 'membership value remove'",
        Code.AnswerTooLarge => "request fewer items",
        Code.AuditTruncated => "start at a later revision: --from-revision",
        Code.ReplicaNotFound or Code.ReplicaInUse or Code.TooManyVoters or Code.TooManyReaders or Code.LastVoter => "see 'membership peers'",
        Code.ReplicaNotReady => "check that the replica runs; to be added, it also needs an empty data folder",
        Code.ChangeInProgress => "wait and try again; see 'membership peers'",
        Code.NotCaughtUp => "see 'membership peers'",
        Code.NotLeader or Code.Unavailable => "see 'membership health', and try again",
        Code.Overloaded or Code.RateLimited => "try again later",
        _ => "see the command specification",
    };

    /// <summary>Returns the advice for a replica that cannot be used.</summary>
    public static string For(ConnectionFault fault) => fault switch
    {
        ConnectionFault.UnknownHost => "correct --endpoints",
        ConnectionFault.NoAnswer => "see its log, and set --tls-authority if the replicas use TLS",
        ConnectionFault.NoTls => "remove --tls and --tls-authority, or enable TLS on the replicas",
        ConnectionFault.TlsFailed => "see the replica's log",
        ConnectionFault.CertificateUntrusted => "set --tls-authority to the root certificate of that authority",
        ConnectionFault.CertificateExpired => "renew the certificate, or correct this machine's clock",
        ConnectionFault.CertificateForOtherName => "use a name of the certificate in --endpoints, or create a certificate for this name",
        ConnectionFault.NoVote => "set --endpoints to a running voter, or add the replica: 'membership cluster add'",
        _ => "check that the replicas run and are reachable",
    };
}
