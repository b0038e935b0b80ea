using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary>In state version 11, gives the lifetimes and tags of a join key to a registered node that enrols with it.</summary>
/// <remarks>
/// The node gets what a new machine would get. But a key is only about plain members of one network. So it changes no end of an owner or an admin, and not the
/// lifetime of a node that has other networks.
/// </remarks>
internal static class Version11KeyTerms
{
    /// <summary>Lets a key take effect for a member, and spends a use. Returns false, and changes nothing, if a part of it must not take effect.</summary>
    public static bool TryReplace(MutationContext c, JoinKeyName name, JoinKeyRow key, NodeId id, Node node)
    {
        var network = name.Network;
        var member = c.State.GetMember(network, id);
        var end = Math.Min(Version11JoinKeys.EndOfMember(c, name, key, node), Version11Expiry.Of(c, network, key.Creator));
        if ((member.Role != Role.Member && end != c.State.Tables.Ends.OwnEndOf(network, id)) || !TrySetLifetime(c, network, key, id)) return false;

        TagChange.Set(c, network, id, member, key.Tags, setter: default);
        SetMemberExpiry.Set(c, network, id, new(end), setter: default);
        Version11JoinKeys.Spend(c, name, key, id);
        return true;
    }

    /// <summary>Gives a member's node the lifetime of a key. Returns false if the node must keep another one.</summary>
    public static bool TrySetLifetime(MutationContext c, NetworkId network, JoinKeyRow key, NodeId id)
    {
        var old = c.State.EndOfNode(id);
        if (old.LifetimeS == key.NodeLifetimeS && old.LifetimeMaxS == key.NodeLifetimeS) return true;
        var member = c.State.GetMember(network, id);
        if (member.Role != Role.Member || Admission.HasMemberships(c, id, 2)) return false;
        SetNodeEphemeral.Set(c, id, key.NodeLifetimeS, maxS: key.NodeLifetimeS, setter: default);
        return true;
    }
}
