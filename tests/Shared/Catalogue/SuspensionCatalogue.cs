using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedEffects;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands that suspend and resume members and nodes.</summary>
internal static class SuspensionCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("set_member_suspended")
        {
            Purpose = "A suspended member keeps its role, tags and values, but has no peers or permissions in the network.",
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
                new(CannotKickAdmin, "The target is the owner or has the `admin` role, and the caller or its token has the `admin` role."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The [suspension rules](../admission.md#suspension) apply to the member, and to the join keys, invites and tokens that it issued.
                - If it departs for any reason, a [removal](../admission.md#removals) keeps it suspended until you call [`lift_removal`](lift_removal.md).
                - Suspension does not invalidate existing certificates, or stop a new key pair from enrolling with a reusable join key.
                - Resuming a member that [waits for approval](../admission.md#approval) approves it. Suspending it turns the wait into an ordinary suspension.
                  If the caller is a [guest](../admission.md#guests), either decision gives the member the guest's expiry, unless it has an earlier one.
                  To approve a member without the risk of lifting a suspension, use [`approve_member`](approve_member.md).
                - A resumed member gets its [name and address](../machines.md) if it lacks them.
                - [Node suspension](set_node_suspended.md) is independent. A member is active only if neither its membership nor its node is suspended.
                """,
            Events =
            [
                new("member.suspension_set", "The suspension changes, or a wait for approval ends."),
                .. Activation,
                new("member.expiry_set", "A waiting member inherits the expiry of a guest."),
            ],
            MayYieldNoEvent = true,
            Answer = new() { ["suspended"] = "Echoed from the request." },
        },
        new("set_node_suspended")
        {
            Purpose = "The node becomes a [suspended member](set_member_suspended.md) of all its networks, including those that it owns.",
            Callers = Allowed.Admins,
            Methods = ["SetNodeSuspendedAsync"],
            Tool = ["node suspend", "node resume"],
            Fields = new() { ["suspended"] = "True to suspend the node, and false to resume it." },
            Rejections = [BadField, NotAdmin, UnknownNode],
            WhenFull = FullState.Reserve,
            Effects = """
                - A suspended node can only [renew its lease](renew_node.md). All its other writes get `suspended`. That includes
                  [re-enrolment](enrol_node.md), which still renews the lease.
                - An owner remains the owner, but has no permissions.
                - Each membership that the node loses leaves a [removal](../admission.md#removals) with the cause `suspended`. If the node expires or is
                  deregistered, its key pair therefore stays suspended in those networks, but not in others.
                - Resuming the node does not resume memberships that were suspended individually. Each other one gets its
                  [name and address](../machines.md) if it lacks them.
                """,
            Events = [new("node.suspension_set", "The suspension changes."), .. Activation],
            MayYieldNoEvent = true,
            Answer = new() { ["suspended"] = "Echoed from the request." },
        },
    ];
}
