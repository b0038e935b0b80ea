using Membership.Events;
using Membership.Legacy;

namespace Membership.Mutations;

/// <summary>Changes the role of a member, with all further effects.</summary>
internal static class RoleChange
{
    /// <summary>Turns a plain member into an admin.</summary>
    public static void Promote(MutationContext c, NetworkId network, NodeId node, in Member member, string? cause = null)
    {
        c.State.ChangeMember(network, node, member with { Role = Role.Admin });
        c.Emit(new MemberPromoted(network, node, member.Role, cause));
    }

    /// <summary>Turns an admin into a plain member, and removes its invites and join keys.</summary>
    public static void Demote(MutationContext c, NetworkId network, NodeId node, in Member member, string? cause = null)
    {
        c.State.ChangeMember(network, node, member with { Role = Role.Member });
        c.Emit(new MemberDemoted(network, node, member.Role, cause));
        InviteRemoval.SentBy(c, node, network, InviteRevokeCause.InviterDemoted);
        JoinKeyRemoval.CreatedBy(c, node, network, JoinKeyCause.CreatorDemoted);
    }

    /// <summary>Makes another member the owner. The former owner becomes an admin.</summary>
    /// <returns>The former owner.</returns>
    public static NodeId Transfer(MutationContext c, NetworkId network, NodeId node, in Member member)
    {
        // This has no version check, because a network that lost its owner in version 12 still has none after the upgrade.
        if (Version12Ownership.TryClaim(c, network, node, member)) return NodeId.Nobody;

        var oldOwner = c.State.Tables.Owners.Get(network);
        var old = c.State.GetMember(network, oldOwner);
        c.State.ChangeMember(network, oldOwner, old with { Role = Role.Admin });
        c.State.ChangeMember(network, node, member with { Role = Role.Owner });
        c.Emit(new OwnershipTransferred(network, oldOwner, node, member.Role));
        return oldOwner;
    }
}
