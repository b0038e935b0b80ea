using System.Collections.Immutable;
using static Membership.Code;

namespace Membership.Tests.Scenarios;

/// <summary>
/// The part of a command's specification (section 3) that a scenario must show: every reachable rejection in the order of the checks, and whether a
/// success can change nothing.
/// </summary>
internal sealed record CommandRow(MutationKind Kind, bool MayChangeNothing, ImmutableArray<Code> Rejections)
{
    // The checks of the role in their order. The last one rejects a node_id that is not the actor's.
    private static ImmutableArray<Code> RoleGate { get; } =
        [InvalidArgument, Backbone, NetworkNotFound, ActorNotAMember, RoleRequired, NotAuthorized];

    private static ImmutableArray<Code> WriterGate { get; } =
        [UnknownCommand, InvalidArgument, Backbone, ValueNameInvalid, NotAuthorized, NetworkNotFound, NodeNotFound, NotAMember];

    public static ImmutableArray<CommandRow> All { get; } =
    [
        Row(
            MutationKind.RegisterNode,
            [NotAuthorized, AdminRequired, KeyInvalid, ExternalIdInvalid, KeyInUse, TooManyNodes],
            mayChangeNothing: true),
        Row(MutationKind.DeregisterNode, [InvalidArgument, NotAuthorized], mayChangeNothing: true),
        Row(MutationKind.RotateNodeKey, [InvalidArgument, NotAuthorized, KeyInvalid, NodeNotFound, SignatureInvalid, KeyInUse]),
        Row(MutationKind.SetExternalId, [InvalidArgument, AdminRequired, ExternalIdInvalid, NodeNotFound], mayChangeNothing: true),
        Row(MutationKind.SetTaskExec, [InvalidArgument, NotAuthorized, NodeNotFound], mayChangeNothing: true),
        Row(
            MutationKind.CreateNetwork,
            [
                InvalidArgument, AdminRequired, RulesInvalid, ExprPolicyInvalid, NameInvalid, NameReserved, JoinRuleInvalid,
                TokenRequired, EnterpriseRequired, NodeNotFound, NameTaken, IdSpaceExhausted,
            ]),
        Gated(MutationKind.DeleteNetwork, []),
        Gated(MutationKind.RenameNetwork, [NameInvalid, NameReserved, NameTaken], mayChangeNothing: true),
        Row(MutationKind.SetNetworkEnterprise, [Backbone, AdminRequired, NetworkNotFound, CannotDisable], mayChangeNothing: true),
        Gated(MutationKind.SetJoinRule, [JoinRuleInvalid, TokenRequired, EnterpriseRequired], mayChangeNothing: true),
        Gated(MutationKind.SetNetworkAdminToken, [], mayChangeNothing: true),
        Gated(MutationKind.SetNetworkPolicy, [EnterpriseRequired, PolicyInvalid, MaxMembersBelowCount], mayChangeNothing: true),
        Gated(MutationKind.SetExprPolicy, [ExprPolicyInvalid], mayChangeNothing: true),
        Row(
            MutationKind.SetRbacPreassignments,
            [Backbone, AdminRequired, NetworkNotFound, EnterpriseRequired, ExternalIdInvalid, InvalidRole, TooManyPreassignments],
            mayChangeNothing: true),
        Row(
            MutationKind.JoinNetwork,
            [
                InvalidArgument, Backbone, NotAuthorized, NodeNotFound, NetworkNotFound, JoinTokenInvalid, InviteOnly, AlreadyMember,
                NetworkFull,
            ]),
        Row(MutationKind.LeaveNetwork, [InvalidArgument, Backbone, NotAuthorized, NodeNotFound, NetworkNotFound, NotAMember, CannotLeave]),
        Gated(MutationKind.KickMember, [EnterpriseRequired, NotAMember, CannotKickOwner, CannotKickAdmin]),
        Gated(MutationKind.PromoteMember, [EnterpriseRequired, NotAMember, CannotChangeOwner, AlreadyAdmin]),
        Gated(MutationKind.DemoteMember, [EnterpriseRequired, NotAMember, CannotChangeOwner, AlreadyPlainMember]),
        Gated(MutationKind.TransferOwnership, [EnterpriseRequired, NotAMember, AlreadyOwner]),
        Gated(MutationKind.SetMemberTags, [TooManyTags, TagInvalid, NotAMember], mayChangeNothing: true),
        Row(
            MutationKind.InviteToNetwork,
            [
                InvalidArgument, Backbone, SelfInvite, NotAuthorized, NodeNotFound, NetworkNotFound, EnterpriseRequired,
                NotInviteNetwork, ActorNotAMember, RoleRequired, AlreadyMember, InboxFull, TooManyInvites,
            ],
            mayChangeNothing: true),
        // node_not_found is unreachable: when the responding node does not exist, its credential is stale.
        Row(MutationKind.RespondInvite, [InvalidArgument, Backbone, NotAuthorized, InviteNotFound, NetworkFull]),
        Gated(MutationKind.RevokeInvite, [InviteNotFound]),
        Row(MutationKind.CorrectClusterTime, [UnknownCommand, AdminRequired], mayChangeNothing: true),
        Row(MutationKind.AddMemberTags, [UnknownCommand, .. RoleGate, TooManyTags, TagInvalid, NotAMember], mayChangeNothing: true),
        Row(MutationKind.RemoveMemberTags, [UnknownCommand, .. RoleGate, TooManyTags, TagInvalid, NotAMember], mayChangeNothing: true),
        Row(
            MutationKind.DeclareValue,
            [UnknownCommand, InvalidArgument, AdminRequired, ValueNameInvalid, ValueTooLarge, ValueNameInUse, TooManyValues],
            mayChangeNothing: true),
        Row(MutationKind.SetValue, [.. WriterGate, ValueTooLarge, ValueInvalid, ValueTaken, TooManyValues, ValuesFull], mayChangeNothing: true),
        Row(MutationKind.RemoveValue, WriterGate, mayChangeNothing: true),
        Row(
            MutationKind.SetMember,
            [UnknownCommand, InvalidArgument, Backbone, AdminRequired, InvalidRole, NetworkNotFound, NodeNotFound, CannotChangeOwner, NetworkFull],
            mayChangeNothing: true),
        Row(MutationKind.SetMemberExpiry, [UnknownCommand, .. RoleGate, ExpiryInvalid, NotAMember], mayChangeNothing: true),
        Row(MutationKind.SetNodeExpiry, [UnknownCommand, InvalidArgument, AdminRequired, ExpiryInvalid, NodeNotFound], mayChangeNothing: true),
        Row(MutationKind.SetNodeEphemeral, [UnknownCommand, InvalidArgument, NotAuthorized, ExpiryInvalid, NodeNotFound], mayChangeNothing: true),
        Row(MutationKind.RenewNode, [UnknownCommand, InvalidArgument, NotAuthorized, NodeNotFound], mayChangeNothing: true),
        Row(MutationKind.CreateJoinKey, [UnknownCommand, .. RoleGate, AdminRequired, ExpiryInvalid, TooManyTags, TagInvalid, TooManyJoinKeys]),
        Row(MutationKind.RevokeJoinKey, [UnknownCommand, .. RoleGate, JoinKeyNotFound]),
        Row(MutationKind.JoinWithKey, [UnknownCommand, InvalidArgument, Backbone, NotAuthorized, NodeNotFound, AlreadyMember, JoinTokenInvalid, NetworkFull]),
        Row(
            MutationKind.EnrolNode,
            [UnknownCommand, Backbone, NotAuthorized, KeyInvalid, SignatureInvalid, KeyInUse, JoinTokenInvalid, NetworkFull, TooManyNodes],
            mayChangeNothing: true),
        Row(MutationKind.LiftRemoval, [UnknownCommand, Backbone, AdminRequired, NetworkNotFound], mayChangeNothing: true),
        Row(
            MutationKind.RequestJoin,
            [UnknownCommand, InvalidArgument, Backbone, NotAuthorized, NodeNotFound, NetworkNotFound, NotApprovalNetwork, AlreadyMember, TooManyJoinRequests],
            mayChangeNothing: true),
        Row(MutationKind.DecideJoinRequest, [UnknownCommand, .. RoleGate, JoinRequestNotFound, NetworkFull]),
        Row(MutationKind.WithdrawJoinRequest, [UnknownCommand, InvalidArgument, Backbone, NotAuthorized, JoinRequestNotFound]),
        Row(MutationKind.RotateSigningKey, [UnknownCommand, AdminRequired, ChangeInProgress]),

        // name_taken stands for the checks of the steps.
        Row(MutationKind.RunTransaction, [UnknownCommand, InvalidArgument, Backbone, NotAuthorized, ConditionFailed, NameTaken], mayChangeNothing: true),
    ];

    private static CommandRow Row(MutationKind kind, ImmutableArray<Code> rejections, bool mayChangeNothing = false) =>
        new(kind, mayChangeNothing, rejections);

    private static CommandRow Gated(MutationKind kind, ImmutableArray<Code> rejections, bool mayChangeNothing = false) =>
        new(kind, mayChangeNothing, [.. RoleGate, .. rejections]);
}
