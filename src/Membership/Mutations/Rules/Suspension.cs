using Membership.Events;

namespace Membership.Mutations;

/// <summary>Changes the suspension of a member.</summary>
internal static class Suspension
{
    /// <summary>Suspends or resumes a member, unless it has this state already.</summary>
    public static void Set(MutationContext c, NetworkId network, NodeId node, bool isSuspended)
    {
        if (!c.State.TrySetSuspension(new(node, network), isSuspended)) return;
        var member = c.State.GetMember(network, node);
        c.State.ChangeMember(network, node, member);
        c.Emit(new MemberSuspensionSet(network, node, isSuspended));
    }
}
