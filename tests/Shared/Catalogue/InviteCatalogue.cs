using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedEffects;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for invites.</summary>
internal static class InviteCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("invite_to_network")
        {
            Purpose = "The node finds the invite with [`poll_invites`](poll_invites.md), and accepts or declines it with "
                + "[`respond_invite`](respond_invite.md).",
            Callers = "the inviter if it is the network's owner or has the `admin` role, the network's admin token, and registry admins",
            Methods = ["InviteToNetworkAsync"],
            Tool = ["invite send"],
            Fields = new()
            {
                ["inviter_id"] = "The node on whose behalf the invite is sent. A caller with a token can specify any registered node.",
                ["target_node_id"] = "The invited node.",
            },
            Rejections =
            [
                BadField,
                NamesBackbone,
                new(SelfInvite, "The inviter and the target are the same node."),
                new(NotAuthorized, "The caller is not the inviter, the network's admin token or a registry admin."),
                new(NodeNotFound, "The inviter is not registered."),
                new(NetworkNotFound, "The network does not exist. A caller that may not see the network also gets this code in place of the next three."),
                NotEnterprise,
                new(NotInviteNetwork, "The join rule is neither `invite` nor `approval`."),
                new(ActorNotAMember, "The caller is the inviter, and is not a member."),
                new(RoleRequired, "The caller is the inviter, and is a plain member."),
                new(Suspended, "The inviter is suspended."),
                AsGuest("the inviter is not this guest"),
                new(NodeNotFound, "The target is not registered."),
                new(AlreadyMember, "The target is already a member of the network."),
                new(InboxFull, "The invite is new, and the target has 100 live invites."),
                new(
                    TooManyInvites,
                    "The invite is new, and the inviter has 10 000 invites in this network, including expired ones. Also returned to callers other than "
                    + "registry admins if the network's invites exceed its [share](../limits.md#per-caller-shares)."),
            ],
            Effects = """
                - The target gets an invite, which expires when it is more than 30 days old.
                - If the target already has a live invite to the network from any inviter, the command succeeds and changes nothing.
                - Replacing an expired invite emits `invite.expired` before `invite.created`, so that watchers do not mistake the new invite for the expired
                  one.
                - The invite is revoked when the inviter leaves the network or is demoted.
                - While the inviter is [suspended](set_member_suspended.md), the invite is disabled, and a new invite replaces it.
                - If a [guest](../admission.md#guests) or its admin token sends the invite, the new member inherits the guest's expiry.
                """,
            Events =
            [
                new("invite.revoked", "The target had an invite whose inviter is suspended.", "revoked"),
                new("invite.created", "The target had no live invite to the network, or one whose inviter is suspended."),
            ],
            MayYieldNoEvent = true,
            Answer = new() { ["target_node_id"] = "The invited node.", ["status"] = "`already_invited` if the target had a live invite." },
        },
        new("respond_invite")
        {
            Purpose = "A registry admin cannot respond for a node, but can add it with [`set_member`](set_member.md).",
            Callers = "the invited node only",
            Methods = ["RespondInviteAsync"],
            Tool = ["invite respond"],
            Fields = new() { ["node_id"] = "The invited node." },
            Rejections =
            [
                BadField,
                NamesBackbone,
                new(NotAuthorized, "The caller is not the node in `node_id`."),
                new(InviteNotFound, "The node has no live invite to the network, the inviter is suspended, or the network does not exist."),
                .. Room("This check applies only if `accept` is true. The invite is kept."),
            ],
            WhenFull = $"{FullState.Growth} Declining is exempt.",
            Effects = $"""
                - The invite is deleted. If `accept` is true, the node becomes a member.
                {NewRole}
                {Admitted}
                - If the inviter is a [guest](../admission.md#guests) and sent the invite itself or with its admin token, the new member inherits its expiry.
                """,
            Events =
            [
                new("invite.responded", "Always."),
                new("network.joined", "The node accepts."),
                SuspendedAgain,
                .. Activation,
                RequestEndsByJoining,
                InheritedExpiry,
            ],
            Answer = new()
            {
                ["address"] = "The node's address in the network. Absent if it declines.",
                ["role"] = "The role of the new member. Absent if the node declines.",
                ["expires_at"] = "The expiry inherited from a guest, in Unix seconds.",
            },
        },
        new("revoke_invite")
        {
            Purpose = "The caller need not be the inviter.",
            Callers = Allowed.Managers,
            Methods = ["RevokeInviteAsync"],
            Tool = ["invite revoke"],
            Fields = new() { ["target_node_id"] = "The invited node." },
            Rejections = [.. ManagerGate, new(InviteNotFound, "The target has no live invite to the network.")],
            WhenFull = null,
            Effects = "- The invite is deleted.",
            Events = [new("invite.revoked", "Always.", "revoked")],
            Answer = new() { ["target_node_id"] = "The invited node." },
        },
        new("poll_invites")
        {
            Purpose = "Polling does not consume them.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["PollInvitesAsync"],
            Tool = ["invite inbox"],
            Rejections = [BadField, NotNodeOrAdmin, UnknownNode],
            Answer = new()
            {
                ["invites"] = "The live invites in arrival order, excluding those from suspended inviters.",
                ["invites[].timestamp"] = "When the invite was sent, in Unix seconds.",
            },
        },
        new("list_invites")
        {
            Purpose = "These invites have not yet been accepted or declined.",
            Callers = Allowed.Managers,
            Methods = ["ListInvitesAsync"],
            Tool = ["invite list"],
            Rejections = [BadField, .. ManagerQuery, ListTooLarge],
            Answer = new()
            {
                ["invites"] = "The live invites, ordered by target.",
                ["invites[].target_node_id"] = "The invited node.",
                ["invites[].timestamp"] = "When the invite was sent, in Unix seconds.",
            },
        },
    ];
}
