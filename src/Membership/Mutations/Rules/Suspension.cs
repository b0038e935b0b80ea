using Membership.Events;

namespace Membership.Mutations;

/// <summary>Changes the suspension of a member.</summary>
internal static class Suspension
{
    /// <summary>Suspends or resumes a member, unless it has this state already. Either decision ends a wait for approval.</summary>
    public static void Set(MutationContext c, NetworkId network, NodeId node, bool isSuspended)
    {
        var member = c.State.GetMember(network, node);
        var hasChanged = c.State.TrySetSuspension(new(node, network), isSuspended);
        if (!hasChanged && !member.AwaitsApproval) return;
        if (member.AwaitsApproval) Removals.NoteDecision(c.State, network, node);
        c.State.ChangeMember(network, node, member with { AwaitsApproval = false });
        c.Emit(new MemberSuspensionSet(network, node, isSuspended));
        Activation.Run(c, network, node);
    }

    /// <summary>Suspends a new member until a manager decides about it.</summary>
    public static void AwaitApproval(MutationContext c, NetworkId network, NodeId node)
    {
        var member = c.State.GetMember(network, node);
        c.State.TrySetSuspension(new(node, network), isSuspended: true);
        c.State.ChangeMember(network, node, member with { AwaitsApproval = true });
        c.Emit(new MemberSuspensionSet(network, node, Suspended: true) { AwaitsApproval = true });
    }
}
