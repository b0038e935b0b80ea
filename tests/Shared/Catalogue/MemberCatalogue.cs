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
            Fields = new() { ["token"] = "The join token, up to 256 bytes. Required by the `token` join rule, and ignored by the others." },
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
            WhenFull = $"{FullState.Growth} Requests for an existing member are exempt.",
            Effects = $"""
                - The node becomes a member.
                {NewRole}
                {Admitted}
                - If the join token's setter is a [guest](../admission.md#guests), the new member inherits its expiry.
                - If the join token is replaced after the replica has verified it, the proposal gets `stale_credential` so that the replica can
                  [retry it](../retries.md#order-of-checks). A `join_token_invalid` would instead be stored as the request's outcome.
                """,
            Events = [new("network.joined", "Always."), SuspendedAgain, .. Activation, InheritedExpiry],
            Answer = new() { ["expires_at"] = "The expiry inherited from a guest, in Unix seconds." },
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
                new(CannotLeave, "The node owns this enterprise network. Transfer ownership or delete the network first."),
            ],
            WhenFull = null,
            Effects = $"""
                - The membership is deleted.
                {Departed}
                {Succession}
                {RevokedTokens}
                - A member that has used a join key can get a [removal](../admission.md#removals). A registry admin's request counts as a kick, so all of the
                  machine's join keys reject it. If the node leaves voluntarily, only keys with `enrols` reject it immediately.
                - After a registry admin's request, [plans](../../operate/plan.md#kicked-and-expired-members) skip the node, even if it never used a join key.
                """,
            Events =
            [
                new("network.left", "Always."),
                .. SecretsOfDeparture,
                new("invite.revoked", "For each invite sent by the member.", "inviter_left"),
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
                new(EnterpriseRequired, "The network lacks the enterprise flag, and the target does not [wait for approval](../admission.md#approval)."),
                TargetNotMember,
                new(CannotKickOwner, "The target is the owner."),
                new(CannotKickAdmin, "Both the target and the caller (or its token) have the `admin` role. An admin therefore cannot kick itself."),
            ],
            WhenFull = null,
            Effects = $"""
                - The membership is deleted.
                {Departed}
                {RevokedTokens}
                - The member gets a [removal](../admission.md#removals), so it cannot rejoin with the join keys that admitted it, and plans skip it.
                """,
            Events =
            [
                new("member.kicked", "Always. No `network.left` is emitted."),
                .. SecretsOfDeparture,
                new("invite.revoked", "For each invite sent by the member.", "inviter_kicked"),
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
                new(AlreadyAdmin, "The target already has the `admin` role."),
                AsGuest("the target could outlast the guest. The target needs an imposed expiry or a fixed node expiry no later than the guest's"),
            ],
            WhenFull = FullState.Reserve,
            Effects = "- The target gets the `admin` role.",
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
                new(AlreadyPlainMember, "The target already has the `member` role."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The target gets the `member` role.
                - The tokens, invites and join keys that it issued for the network are revoked.
                """,
            Events = [new("member.demoted", "Always."), .. TokensEnd, KeyEndsByDemotion, InviteEndsByDemotion],
            Answer = new() { ["role"] = "Always `member`." },
        },
        new("transfer_ownership")
        {
            Purpose = "Every network has exactly one owner: a member, or the registry. Specify either `new_owner_id` or `to_registry`.",
            Callers = $"{Allowed.Owner}. Only registry admins may transfer a network to or from the registry",
            Methods = ["TransferOwnershipAsync", "TransferOwnershipToRegistryAsync"],
            Tool = ["member transfer-ownership"],
            Fields = new() { ["to_registry"] = "True to hand the network to the registry. This needs state version 14." },
            Rejections =
            [
                .. OwnerGate,
                new(AdminRequired, "The request has `to_registry` or the registry owns the network, and the caller is not a registry admin."),
                new(EnterpriseRequired, "The request has `new_owner_id`, and the network lacks the enterprise flag."),
                new(NotAMember, "The node in `new_owner_id` is not a member of the network."),
                new(AlreadyOwner, "The new owner, whether a member or the registry, already owns the network."),
                new(Suspended, "The new owner is suspended."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The member or the registry becomes the owner. A member that was the owner becomes an admin, and keeps its invites and join keys.
                - The registry stays the owner until a registry admin hands the network to a member, with this command or [`set_member`](set_member.md).
                - An owner that is a [guest](../admission.md#guests) can transfer ownership to any member.
                """,
            Events = [new("network.ownership_transferred", "Always. The registry appears as node 0.")],
        },
        new("set_member")
        {
            Purpose = "The command also succeeds if the member already has the role, so scripts can rerun it. It does not require the enterprise flag.",
            Callers = Allowed.Admins,
            Methods = ["SetMemberAsync"],
            Tool = ["member set"],
            Fields = new() { ["target_node_id"] = "The node." },
            Rejections =
            [
                BadField,
                NamesBackbone,
                NotAdmin,
                new(InvalidRole, "The host directly proposes a `Mutation` with an unknown role. In a request, that role gets `invalid_argument`."),
                UnknownNetwork,
                UnknownNode,
                new(CannotChangeOwner, "The node is the owner, and the request specifies a different role. Make another member the owner instead."),
                new(Suspended, "`role` is `owner`, and the node is not yet the owner and is either suspended or has a `suspended` removal."),
                .. Room("This check applies only to a new member."),
            ],
            WhenFull = $"{FullState.Growth} For an existing member, the command may also use the reserve above the limit.",
            Effects = $"""
                - A node that is not a member first joins as a plain member. Pre-assigned roles do not apply.
                {Admitted}
                - The member then gets the requested role. If it becomes the owner, it replaces the registry or the previous owner, which becomes an admin.
                - If the member is demoted, the tokens, invites and join keys that it issued for the network are revoked.
                """,
            Events =
            [
                new("network.joined", "The node was not a member."),
                SuspendedAgain,
                .. Activation,
                RequestEndsByJoining,
                new("network.ownership_transferred", "The member replaces the owner. `old_owner` is 0 for the registry."),
                new("member.promoted", "The member becomes an admin."),
                new("member.demoted", "An admin becomes a plain member."),
                .. TokensEnd,
                KeyEndsByDemotion,
                InviteEndsByJoining,
                InviteEndsByDemotion,
            ],
            MayYieldNoEvent = true,
            Answer = new() { ["role"] = "The member's resulting role.", ["existing"] = "True if the node was already a member." },
        },
        new("list_nodes")
        {
            Purpose = "Use network 0, the backbone, to list or search all nodes in the registry.",
            Callers = $"{Allowed.Viewers}. Only registry admins may list the backbone",
            Methods = ["ListNodesAsync"],
            Tool = ["member list", "node list"],
            Fields = new()
            {
                ["node_id"] = "The same as `requester_id`.",
                ["details"] = "For the backbone: true to include each node's key and external id, and its name and IP address in the network with the "
                    + "lowest id. Ignored for other networks.",
                ["public_key"] = "For the backbone: finds the node with this current or former key. Null gets `invalid_argument`.",
                ["external_id"] = "For the backbone: finds the nodes with this external id. Null or an empty string gets `invalid_argument`.",
                ["exact"] = "False to ignore ASCII case in `external_id`. The default is true.",
                ["lease_overdue"] = "True to select the nodes that have not renewed their lease for half its lifetime. Only in the backbone.",
                ["target_node_id"] = "Selects only this node.",
                ["name"] = "Selects the member with this name, ignoring ASCII case. For the backbone: every node that has it in some network.",
                ["ip_address"] = "Selects the member with this IP address. For the backbone: every node that has it in some network.",
                ["not_seen_since"] = "Selects the nodes that were last seen before this time, in Unix seconds. A node that was never seen counts from its "
                    + "registration, or from the upgrade to state version 15 if that was later.",
            },
            Rejections =
            [
                BadField,
                new(InvalidArgument, "The request has `public_key`, `external_id` or `lease_overdue`, and the network is not the backbone."),
                new(AdminRequired, "The network is the backbone, and the caller is not a registry admin."),
                HiddenNetwork,
                ListTooLarge,
            ],
            Effects = """
                - A node must match all selectors. A name, an address or a last seen time that the caller may not see matches nothing.
                """,
            Answer = new()
            {
                ["nodes"] = "The members in join order. For the backbone: all nodes, ordered by id.",
                ["nodes[].role"] = "`owner`, `admin` or `member`. Absent for the backbone.",
                ["nodes[].member_tags"] = "The tags of the member. Absent for the backbone.",
                ["nodes[].joined_at"] = "The join time, in Unix seconds. For the backbone: the registration time.",
                ["nodes[].expires_at"] = "The membership or node expiry, whichever is earlier, in Unix seconds.",
                ["nodes[].temporary"] = "True if the membership has an expiry of its own.",
                ["nodes[].suspended"] = "True if the membership or its node is suspended.",
                ["nodes[].node_suspended"] = "True if the node is suspended in all its networks.",
                ["nodes[].public_key"] = "The key of the node. Present for the backbone if the request has `details` or a selector, and for managers while "
                    + "the member waits for approval.",
                ["nodes[].external_id"] = "The external id of the node. For the backbone, it is present together with `public_key`. Otherwise it is visible "
                    + "only to the node itself and registry admins.",
                ["nodes[].name"] = "The member's name. Visible only to the member, its peers and the network's managers.",
                ["nodes[].ip_address"] = "The member's IP address. Visible to the readers of the value that holds it, by default the same callers.",
                ["nodes[].last_seen"] = "When the node last [renewed](renew_node.md), in Unix seconds. Visible to callers that may "
                    + "[see the node](get_node.md).",
                ["nodes[].claimed_name"] = "For managers: the host name that a waiting machine claims. Nothing verifies it.",
                ["nodes[].key_id"] = "For managers: the join key of a member that waits for approval or for its enrolment steps.",
                ["nodes[].label"] = "The label of that join key.",
                ["nodes[].earlier_removal"] = "For managers: the [removal](list_removals.md) of a waiting machine's key pair from this network.",
                ["nodes[].tags_set_by"] = "Who set the tags, if known: `admin`, `network_token`, `join_key`, or a node such as `node:7`. Visible to "
                    + $"{Allowed.Managers}.",
                ["nodes[].expiry_set_by"] = "Who set the membership's expiry, with the same format and visibility.",
            },
        },
        new("get_member_role")
        {
            Purpose = "Use it to check that a node is a member.",
            Callers = Allowed.Viewers,
            Methods = ["GetMemberRoleAsync"],
            Tool = ["member role"],
            Rejections = [BadField, HiddenNetworkOrBackbone, new(NodeNotFound, "`target_node_id` is 0."), TargetNotMember],
            Answer = new() { ["suspended"] = "True if the membership or its node is suspended, in which case the role grants no permissions." },
        },
    ];
}
