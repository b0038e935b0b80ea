using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands that suspend and resume members and nodes.</summary>
internal static class SuspensionCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("set_member_suspended")
        {
            Purpose = "A suspended member keeps its role, its tags and its values, but has no peers and no rights in the network.",
            Callers = Allowed.Managers,
            Methods = ["SetMemberSuspendedAsync"],
            Tool = ["member suspend", "member resume"],
            Fields = new() { ["suspended"] = "True to suspend the member, and false to resume it." },
            Rejections =
            [
                .. ManagerGate,
                new(EnterpriseRequired, "`suspended` is true, and the network lacks the enterprise flag."),
                TargetNotMember,
                new(CannotKickOwner, "`suspended` is true, and the target is the owner."),
                new(CannotKickAdmin, "The target is the owner or has the role `admin`, and the caller or its token has the role `admin`."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - A suspended member is nobody's [peer](list_peers.md), and its own list of peers is empty. It gets no [certificate](get_certificate.md), and
                  sees the network only as a stranger does.
                - Each of its changes that names the network gets `suspended`, and so does its request to deregister itself. It can still renew its lease,
                  enrol again, replace its key, set the values of its node, and use its other networks.
                - Its join keys, its invites and the tokens that it has set pause until it is resumed. If it departs before, they end.
                - It cannot be made the owner, and succession skips it. If only suspended members remain, the first one becomes the owner and stays suspended.
                - If it departs in any way, it gets a [removal](../admission.md#removals) with the cause `suspended`. Its join keys then refuse the machine,
                  and any other admission makes it a suspended member again. [`lift_removal`](lift_removal.md) ends this.
                - A suspension does not stop the certificates that were issued before, or a new key pair that enrols with a reusable join key.
                - The [suspension of a node](set_node_suspended.md) is independent. A member is active only without both.
                """,
            Events = [new("member.suspension_set", "The suspension changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["suspended"] = "As in the request." },
        },
        new("set_node_suspended")
        {
            Purpose = "The node is then a [suspended member](set_member_suspended.md) of each of its networks, even of those that it owns.",
            Callers = Allowed.Admins,
            Methods = ["SetNodeSuspendedAsync"],
            Tool = ["node suspend", "node resume"],
            Fields = new() { ["suspended"] = "True to suspend the node, and false to resume it." },
            Rejections = [BadField, NotAdmin, UnknownNode],
            WhenFull = FullState.Reserve,
            Effects = """
                - A suspended node can only renew its lease, by [`renew_node`](renew_node.md) or by [enrolling again](enrol_node.md). All its other changes get
                  `suspended`.
                - An owner stays the owner, without rights.
                - Each of its memberships that ends leaves a [removal](../admission.md#removals) with the cause `suspended`. So if the node ends, its key pair
                  stays suspended in these networks, but not in others.
                - Resuming the node does not end the suspensions of its single memberships.
                """,
            Events = [new("node.suspension_set", "The suspension changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["suspended"] = "As in the request." },
        },
    ];
}
