using Membership.Protocol.Answers;

namespace Membership.Client;

/// <summary>The rule behind each code, and what a program can do about it. The tool has advice of its own, which names its commands and flags.</summary>
internal static class Remedies
{
    /// <summary>The text for a code that this library does not know.</summary>
    public const string OfUnknownCode = "This library does not know the code: update it to the release of the replicas.";

    public static string For(Rejection reason) => reason switch
    {
        { Field: AnswerNames.StateVersion } => For(Code.UnknownCommand),
        { Code: Code.LegacyDisabled, Field: not null } => "The machine needs version 0.7.0 or later for a proof with a time.",
        { Code: Code.RoleRequired, ExpiresAt: not null } => "Ask a registry admin to make the change, or to lift the expiry with SetMemberExpiryAsync.",
        _ => For(reason.Code),
    };

    public static string For(Code? code) => code switch
    {
        Code.InvalidFrame or Code.InvalidJson => "The replica cannot read the request: check that the endpoint is that of a registry.",
        Code.UnknownCommand => "Every voter must know the command and its fields: finish the upgrade, and release a held state version.",
        Code.InvalidArgument => "An argument is missing or outside its limits: correct the named one.",
        Code.Backbone => "Network 0 contains every node and cannot change: use another network.",
        Code.SignatureRequired or Code.LegacyDisabled => "The command needs a credential: use As with a node's key or an admin token.",
        Code.SignatureInvalid or Code.UnknownSigner => "A signature or proof must come from the node's current key: check the key and the node's id.",
        Code.StaleCredential => "The key or token was replaced: use the current one.",
        Code.WrongCluster => "The request names another cluster: correct the client's Cluster or Replicas.",
        Code.RequestExpired or Code.RequestFromFuture => "A request's time must be near cluster time: correct the clock of this machine or of the replicas.",
        Code.RequestIdReused => "An idempotency key belongs to one change: use a new key for each change.",
        Code.RequestSettled => "The replicas no longer keep the outcome: read the state to find it out.",
        Code.TooManyUnsettled or Code.TooManySessions =>
            "The recent changes of this caller fill its share: try again in four minutes, and send many changes through one client or in a transaction.",
        Code.TlsRequired => "Tokens are accepted only over TLS: set Tls in the client's options.",
        Code.AdminRequired or Code.AdminTokenInvalid => "Only a registry admin may do this: use a valid admin token, or the host's IMembership without As.",
        Code.AdminDisabled => "The replicas have no admin token: set Registry:AdminTokens.",
        Code.NotAuthorized => "A node acts only for itself, and a value's declaration limits its scopes and writers: use a caller that has the right.",
        Code.RoleRequired => "The caller needs a higher role, or its own expiry forbids the change: act as a registry admin, or ask one for the right.",
        Code.ActorNotAMember => "The caller needs a higher role in the network: act as its owner, its admin or a registry admin.",
        Code.ReadOnly => "The token may only read: use an admin token.",
        Code.NetworkNotFound => "The network does not exist, or the caller may not see it: look it up with FindNetworkAsync.",
        Code.NodeNotFound => "The node is not registered, or has expired: register it, and use the returned id.",
        Code.NotAMember => "The node must be a member of the network: add it with SetMemberAsync or JoinNetworkAsync.",
        Code.EnterpriseRequired => "Kicks, roles, invites and policies need an enterprise network: set Enterprise, or call SetNetworkEnterpriseAsync.",
        Code.KeyInvalid => "A key must be a valid Ed25519 public key of 32 bytes: create it with NodeKey.",
        Code.KeyInUse => "A key belongs to one node, even after a rotation: create another key pair.",
        Code.TooManyNodes or Code.IdSpaceExhausted => "The registry has its greatest number of nodes or networks: remove unused ones.",
        Code.ExternalIdInvalid => "An external id has at most 256 bytes, and a list of roles needs each id once and not empty: correct the id.",
        Code.RulesInvalid => "The network's rules are outside their limits: see section 1 of the specification.",
        Code.ExprPolicyInvalid => "An expression policy is a JSON object with version 1 and rules: correct the document.",
        Code.NameInvalid => "A network's name has 1 to 63 of a-z, 0-9 and '-', and begins and ends with a letter or digit: correct the name.",
        Code.NameReserved or Code.NameTaken => "A network's name must be unique and not reserved: choose another name.",
        Code.JoinRuleInvalid => "The join rule is unknown, or the cluster's state version lacks it: use another rule.",
        Code.TokenRequired => "The join rule Token needs a token: pass one.",
        Code.JoinTokenInvalid =>
            "The join token or join key is wrong, used up or expired, or refuses a removed machine: ask for another one, or for LiftRemovalAsync.",
        Code.InviteOnly => "The join rule admits only invited or approved nodes: invite the node, or use a join key or SetMemberAsync.",
        Code.AlreadyMember or Code.AlreadyAdmin or Code.AlreadyPlainMember or Code.AlreadyOwner =>
            "The node has this place already: treat the code as a success, or use SetMemberAsync, which accepts any present role.",
        Code.NetworkFull or Code.MaxMembersBelowCount => "A network's members must fit its limit: raise MaxMembers in its policy, or remove members.",
        Code.CannotDisable => "The join rule needs an enterprise network: set another join rule first.",
        Code.CannotLeave or Code.CannotKickOwner or Code.CannotChangeOwner => "A network needs its owner: call TransferOwnershipAsync first.",
        Code.CannotKickAdmin => "An admin cannot kick another admin: act as the owner.",
        Code.PolicyInvalid => "A policy has up to 10000 members, 100 ports from 1 to 65535, and 256 bytes of description: correct the values.",
        Code.TooManyPreassignments => "A network has at most 10000 pre-assigned roles: pass fewer.",
        Code.InvalidRole => "The command does not give this role: use Member or Admin.",
        Code.TooManyTags or Code.TagInvalid => "A member has up to 10 tags, each 1 to 32 of a-z, 0-9 and '-' with no '-' at its ends: correct the tags.",
        Code.SelfInvite => "A node cannot invite itself: choose another target.",
        Code.NotInviteNetwork => "Invites need the join rule Invite or Approval: call SetJoinRuleAsync first.",
        Code.InboxFull or Code.TooManyInvites => "Open invites have a limit for each target and inviter: wait for responses, or revoke some.",
        Code.InviteNotFound => "The invite was answered or revoked, or has expired: send a new one.",
        Code.ExpiryInvalid => "An expiry must be within the next ten years, and a lifetime at least 30 s: correct the time.",
        Code.JoinKeyNotFound => "The join key was revoked or used up, or has expired: list the network's keys.",
        Code.TooManyJoinKeys => "A network has at most 1000 join keys: revoke some.",
        Code.NotApprovalNetwork => "Join requests need the join rule Approval: join directly, or ask for an invite or a join key.",
        Code.JoinRequestNotFound => "The join request was decided or withdrawn, or has expired: list the network's requests.",
        Code.TooManyJoinRequests => "A node has at most 100 join requests, and a network 1000: withdraw or decide some.",
        Code.TooManyMemberships => "An ephemeral node has at most 100 memberships: leave a network, or make the node permanent.",
        Code.ConditionFailed => "A transaction runs only if all its conditions hold: read the state again, and decide again.",
        Code.ValueNotFound => "The scope has no value with this name: set it first, or test the outcome's Code.",
        Code.ValueNameInvalid => "A value's name has 1 to 128 of a-z, 0-9 and . _ - / : characters: correct the name.",
        Code.ValueInvalid => "Text must be UTF-8, JSON must be valid with at most 28 levels, and a unique value cannot be JSON: correct the content.",
        Code.ValueTooLarge => "A value has at most 64 KiB, a unique one 256 bytes, or the declared MaxBytes: store less.",
        Code.ValueTaken => "The name is unique, and another scope has this content: choose another content.",
        Code.ValueNotUnique => "A search by content needs a unique name: declare it with DeclareValueAsync.",
        Code.ValueNameInUse => "A name cannot become unique, or stop being so, while values have it: remove them first.",
        Code.TooManyValues => "A node, network or member has at most 64 values, and a cluster 10000 declarations: remove some, or use Scope.Cluster.",
        Code.ValuesFull => "The values of the cluster or of this caller have reached their total size: remove some.",
        Code.StateFull => "The state or this caller's share of it is full: delete records, or raise the voters' StateBytesMax.",
        Code.AnswerTooLarge => "An answer must fit one frame: set a Limit, or use the method that enumerates.",
        Code.AuditTruncated => "The audit trail keeps only its latest records: start at a later revision.",
        Code.ReplicaNotFound or Code.ReplicaInUse => "The id or address does not fit the cluster's replicas: list them, and correct it.",
        Code.TooManyVoters or Code.TooManyReaders or Code.LastVoter => "A cluster has one to five voters, and a limit of readers: add or remove another first.",
        Code.ReplicaNotReady or Code.NotCaughtUp => "The replicas must run and be up to date, and a new one needs an empty folder: check them.",
        Code.ChangeInProgress => "The cluster changes one replica at a time: wait, and try again.",
        Code.NotLeader or Code.Unavailable => "Nothing has changed, because no majority answered in time: check the replicas, and try again.",
        Code.Overloaded or Code.RateLimited => "Nothing has changed, because the replica or this caller is at its limit: try again later.",
        Code.OutcomeUnknown => "The change took effect once or not at all: call RepeatAsync, or repeat it under the same idempotency key.",
        _ => OfUnknownCode,
    };
}
