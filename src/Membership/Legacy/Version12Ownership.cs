using Membership.Events;
using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary>Up to state version 12, a transaction that rotates a key can reach an expired member, even in a network that has no owner left.</summary>
/// <remarks>Releases up to 0.8.0 throw on a transfer to such a member. Giving the entry a result lets a cluster that stopped there recover.</remarks>
internal static class Version12Ownership
{
    /// <summary>Makes the member the owner if the network has none.</summary>
    public static bool TryClaim(MutationContext c, NetworkId network, NodeId node, in Member member)
    {
        if (c.State.Tables.HasOwner(c.State.GetNetwork(network))) return false;
        c.State.ChangeMember(network, node, member with { Role = Role.Owner });
        c.EmitOwnerChanged(new(network, NodeId.Nobody, node, OwnerChangeCause.Succession));
        return true;
    }
}
