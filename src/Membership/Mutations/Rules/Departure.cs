using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>Removes members that leave, are kicked or are deregistered. Removes their invites and determines the successor of an owner.</summary>
/// <remarks>Source: command specification, section 3, succession.</remarks>
internal static class Departure
{
    /// <summary>
    /// Removes the member and the invites that it sent in this network. When an owner leaves, the admin that joined first becomes the owner. Without an admin,
    /// the member that joined first becomes the owner. When no member remains, the network has no owner.
    /// </summary>
    public static void Leave(MutationContext c, NetworkId network, NodeId node, in Member member, string inviteCause)
    {
        c.State.RemoveMember(network, node, member);
        InviteRemoval.SentBy(c, node, network, inviteCause);
        if (member.Role != Role.Owner || !TryGetSuccessor(c, network, out var successorId)) return;
        c.State.TryGetMember(network, successorId, out var successor);
        c.State.ChangeMember(network, successorId, successor with { Role = Role.Owner });
        c.EmitOwnerChanged(new(network, node, successorId, OwnerChangeCause.Succession));
    }

    /// <summary>Returns the networks of a node in ascending order. The list is a copy, so the caller can change the memberships.</summary>
    public static List<NetworkId> NetworksOf(MutationContext c, NodeId node) => [.. c.State.Tables.Members.NetworksOf(node)];

    private static bool TryGetSuccessor(MutationContext c, NetworkId network, out NodeId successorId)
    {
        var (from, to) = Ranges.ByJoin(network);
        foreach (var (_, admin) in c.State.Tables.AdminsByJoin.Between(from, to))
        {
            successorId = admin;
            return true;
        }

        foreach (var (_, member) in c.State.Tables.MembersByJoin.Between(from, to))
        {
            successorId = member;
            return true;
        }

        successorId = default;
        return false;
    }
}
