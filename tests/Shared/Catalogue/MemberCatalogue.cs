using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedEffects;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the members of a network and their roles.</summary>
internal static class MemberCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("join_network")
        {
            Purpose = "The network must have the join rule `open` or `token`.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["JoinNetworkAsync"],
            Tool = ["member join"],
            Fields = new() { ["token"] = "The join token, up to 256 bytes. The join rule `token` needs it, and the other rules ignore it." },
            Rejections =
            [
                BadField,
                NamesBackbone,
                NotNodeOrAdmin,
                UnknownNode,
                UnknownNetwork,
                new(
                    JoinTokenInvalid,
                    "The join rule is `token`, and the token is wrong or missing, or its setter is suspended. A registry admin needs the token, too."),
                new(InviteOnly, "The join rule is `invite` or `approval`."),
                IsMember,
                .. Room(),
            ],
            WhenFull = $"{FullState.Growth} A request of a member still passes.",
            Effects = $"""
                - The node becomes a member.
                {NewRole}
                {Admitted}
                - If the setter of the join token is a [guest](../admission.md#guests), the new member inherits its expiry.
                """,
            Events = [new("network.joined", "Always."), SuspendedAgain, InheritedExpiry, FirstJoiner],
            Answer = new() { ["expires_at"] = "The expiry that the member has inherited from a guest, in Unix seconds." },
        },
        new("leave_network")
        {
            Purpose = "The node stays registered.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["LeaveNetworkAsync"],
            Tool = ["member leave"],
            Rejections =
            [
                BadField,
                NamesBackbone,
                NotNodeOrAdmin,
                UnknownNode,
                UnknownNetwork,
                new(NotAMember, "The node is not a member of the network."),
                new(CannotLeave, "The node owns the network, which has the enterprise flag. Transfer or delete the network first."),
            ],
            WhenFull = null,
            Effects = $"""
                - The membership ends.
                {Departed}
                {Succession}
                {GuestTokens}
                - A member that has used a join key can get a [removal](../admission.md#removals). A registry admin's request counts as a kick, so all its join
                  keys refuse the machine. After the node's own request, only those with `enrols` refuse it at once.
                """,
            Events =
            [
                new("network.left", "Always."),
                .. SecretsOfDeparture,
                new("invite.revoked", "For each invite that the member has sent.", "inviter_left"),
                Successor,
            ],
        },
        new("kick_member")
        {
            Purpose = "The node stays registered, and the join rule may admit it again.",
            Callers = Allowed.Managers,
            Methods = ["KickMemberAsync"],
            Tool = ["member kick"],
            Rejections =
            [
                .. ManagerGate,
                NotEnterprise,
                TargetNotMember,
                new(CannotKickOwner, "The target is the owner."),
                new(CannotKickAdmin, "The target has the role `admin`, and so has the caller or its token. So such a member cannot kick itself."),
            ],
            WhenFull = null,
            Effects = $"""
                - The membership ends.
                {Departed}
                {GuestTokens}
                - A member that has used a join key gets a [removal](../admission.md#removals), so the join keys that have admitted the machine refuse it.
                """,
            Events =
            [
                new("member.kicked", "Always. The member gets no `network.left`."),
                .. SecretsOfDeparture,
                new("invite.revoked", "For each invite that the member has sent.", "inviter_kicked"),
            ],
        },
        new("promote_member")
        {
            Purpose = "An admin can invite, approve and kick plain members, and can create join keys. A network can have many admins.",
            Callers = Allowed.Owner,
            Methods = ["PromoteMemberAsync"],
            Tool = ["member promote"],
            Rejections =
            [
                .. OwnerGate,
                NotEnterprise,
                TargetNotMember,
                new(CannotChangeOwner, "The target is the owner."),
                new(AlreadyAdmin, "The target has the role `admin` already."),
                AsGuest("the target can outlast this guest. The target needs an imposed expiry, or its node a fixed one, that is not later than the guest's"),
            ],
            WhenFull = FullState.Reserve,
            Effects = "- The target gets the role `admin`.",
            Events = [new("member.promoted", "Always.")],
            Answer = new() { ["role"] = "Always `admin`." },
        },
        new("demote_member")
        {
            Purpose = "The member keeps its tags and its expiry.",
            Callers = Allowed.Owner,
            Methods = ["DemoteMemberAsync"],
            Tool = ["member demote"],
            Rejections =
            [
                .. OwnerGate,
                NotEnterprise,
                TargetNotMember,
                new(CannotChangeOwner, "The target is the owner."),
                new(AlreadyPlainMember, "The target has the role `member` already."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The target gets the role `member`.
                - The invites that it has sent to the network, and the join keys that it has created, are removed.
                """,
            Events = [new("member.demoted", "Always."), KeyEndsByDemotion, InviteEndsByDemotion],
            Answer = new() { ["role"] = "Always `member`." },
        },
        new("transfer_ownership")
        {
            Purpose = "A network with members has exactly one owner.",
            Callers = Allowed.Owner,
            Methods = ["TransferOwnershipAsync"],
            Tool = ["member transfer-ownership"],
            Rejections =
            [
                .. OwnerGate,
                NotEnterprise,
                new(NotAMember, "The new owner is not a member of the network."),
                new(AlreadyOwner, "The new owner is the owner already."),
                new(Suspended, "The new owner is suspended."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The member becomes the owner. The former owner gets the role `admin`, and keeps its invites and join keys.
                - Ownership can pass to any member, even if the former owner is a [guest](../admission.md#guests), because its departure would pass it on, too.
                """,
            Events = [new("network.ownership_transferred", "Always.")],
        },
        new("set_member")
        {
            Purpose = "The command also succeeds if the member has the role already, so a script can send it again. It needs no enterprise flag.",
            Callers = Allowed.Admins,
            Methods = ["SetMemberAsync"],
            Tool = ["member set"],
            Fields = new() { ["target_node_id"] = "The node." },
            Rejections =
            [
                BadField,
                NamesBackbone,
                NotAdmin,
                new(InvalidRole, "The host proposes a `Mutation` with an unknown role itself. In a request, such a role is `invalid_argument`."),
                UnknownNetwork,
                UnknownNode,
                new(CannotChangeOwner, "The node is the owner, and the request has another role. Make another member the owner instead."),
                new(Suspended, "`role` is `owner`, and the node is not the owner yet. It is suspended, or has a removal with the cause `suspended`."),
                .. Room("This check applies only to a new member."),
            ],
            WhenFull = $"{FullState.Growth} For a node that is a member already, the command may also use the reserve above the limit.",
            Effects = $"""
                - A node that is not a member first joins as a plain member. Pre-assigned roles do not apply. The first member of an empty network becomes
                  its owner, regardless of `role`, and even if it is suspended.
                {Admitted}
                - The member then gets the role. If it becomes the owner, the former owner gets the role `admin`.
                - A demoted member loses the invites that it has sent to the network, and the join keys that it has created.
                """,
            Events =
            [
                new("network.joined", "The node was not a member."),
                SuspendedAgain,
                RequestEndsByJoining,
                new("network.ownership_transferred", "The member replaces the owner."),
                new("member.promoted", "The member becomes an admin."),
                new("member.demoted", "An admin becomes a plain member."),
                KeyEndsByDemotion,
                InviteEndsByJoining,
                InviteEndsByDemotion,
                FirstJoiner,
            ],
            MayYieldNoEvent = true,
            Answer = new() { ["role"] = "The role that the member has now.", ["existing"] = "True when the node was a member before." },
        },
        new("list_nodes")
        {
            Purpose = "For network 0, the backbone, the query lists or finds the nodes of the whole registry.",
            Callers = $"{Allowed.Viewers}. Only registry admins may list the backbone",
            Methods = ["ListNodesAsync"],
            Tool = ["member list", "node list"],
            Fields = new()
            {
                ["node_id"] = "The same as `requester_id`.",
                ["details"] = "For the backbone: true to add the key and the external id of each node. Other networks ignore it.",
                ["public_key"] = "For the backbone: selects the node that has or had this key.",
                ["external_id"] = "For the backbone: selects the nodes with this external id. The comparison ignores the case of ASCII letters.",
                ["exact"] = "True to compare `external_id` with the case of its letters.",
            },
            Rejections =
            [
                BadField,
                new(InvalidArgument, "The request has `public_key` or `external_id`, and the network is not the backbone."),
                new(AdminRequired, "The network is the backbone, and the caller is not a registry admin."),
                HiddenNetwork,
                ListTooLarge,
            ],
            Answer = new()
            {
                ["nodes"] = "The members in the order of joining. For the backbone: all nodes, ordered by id.",
                ["nodes[].role"] = "`owner`, `admin` or `member`. Absent for the backbone.",
                ["nodes[].member_tags"] = "The tags of the member. Absent for the backbone.",
                ["nodes[].joined_at"] = "The time of joining, in Unix seconds. For the backbone: the time of registration.",
                ["nodes[].expires_at"] = "The expiry of the membership or of its node, the earlier one, in Unix seconds.",
                ["nodes[].temporary"] = "True when the membership has an expiry of its own.",
                ["nodes[].suspended"] = "True when the member is suspended, in this network or with its node.",
                ["nodes[].node_suspended"] = "True when the node is suspended in all its networks.",
                ["nodes[].public_key"] = "The key of the node. Present for the backbone if the request has `details`, `public_key` or `external_id`.",
                ["nodes[].external_id"] = "The external id of the node. Present together with `public_key`.",
                ["nodes[].tags_set_by"] = "The setter of the tags, if it is known: `admin`, `network_token`, `join_key`, or a node such as `node:7`. "
                    + $"It is shown to {Allowed.Managers}.",
                ["nodes[].expiry_set_by"] = "The setter of the membership's expiry, in the same form and for the same callers.",
            },
        },
        new("get_member_role")
        {
            Purpose = "Use it to check that a node is a member.",
            Callers = Allowed.Viewers,
            Methods = ["GetMemberRoleAsync"],
            Tool = ["member role"],
            Rejections = [BadField, HiddenNetworkOrBackbone, new(NodeNotFound, "`target_node_id` is 0."), TargetNotMember],
            Answer = new() { ["suspended"] = "True when the member is suspended, in this network or with its node. Its role then gives it no rights." },
        },
    ];
}
