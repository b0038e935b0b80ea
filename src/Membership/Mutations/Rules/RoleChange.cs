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

    /// <summary>Turns an admin into a plain member, and removes its tokens, invites and join keys.</summary>
    public static void Demote(MutationContext c, NetworkId network, NodeId node, in Member member, string? cause = null)
    {
        c.State.ChangeMember(network, node, member with { Role = Role.Member });
        c.Emit(new MemberDemoted(network, node, member.Role, cause));
        if (c.StateVersion >= StateVersions.RoleTokens) MemberTokens.Revoke(c, network, node);
        InviteRemoval.SentBy(c, node, network, InviteRevokeCause.InviterDemoted);
        JoinKeyRemoval.CreatedBy(c, node, network, JoinKeyCause.CreatorDemoted);
    }

    /// <summary>Makes another member the owner, or the registry for node 0. A member that was the owner becomes an admin.</summary>
    /// <returns>The former owner; node 0 for the registry.</returns>
    public static NodeId Transfer(MutationContext c, NetworkId network, NodeId node, in Member member)
    {
        if (!node.IsNobody && Version12Ownership.TryClaim(c, network, node, member)) return NodeId.Nobody;
        if (c.State.Tables.Owners.TryGetValue(network, out var oldOwner))
            c.State.ChangeMember(network, oldOwner, c.State.GetMember(network, oldOwner) with { Role = Role.Admin });
        SetOwner(c, network, node);
        c.Emit(new OwnershipTransferred(network, oldOwner, node, member.Role));
        return oldOwner;
    }

    /// <summary>Records a member as the owner, or the registry for node 0. No other member may have that role.</summary>
    public static void SetOwner(MutationContext c, NetworkId id, NodeId node)
    {
        var network = c.State.GetNetwork(id);
        if (network.IsOwnedByRegistry != node.IsNobody) c.State.ChangeNetwork(network with { IsOwnedByRegistry = node.IsNobody });
        if (!node.IsNobody) c.State.ChangeMember(id, node, c.State.GetMember(id, node) with { Role = Role.Owner });
    }
}
