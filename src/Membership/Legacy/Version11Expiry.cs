using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary>The earliest expiry or lease that another caller has set for a membership or its node.</summary>
/// <remarks>In state version 11, nothing that the member gives may outlast it. Later versions restrict only a <see cref="Guest"/>.</remarks>
internal static class Version11Expiry
{
    /// <summary>Returns the imposed end of a member; <see cref="ExpiryTables.Never"/> when it has none, and for node 0.</summary>
    public static long Of(MutationContext c, NetworkId network, NodeId node)
    {
        // A lease can include a grace period, which any renewal takes back.
        var end = c.State.EndOfNode(node);
        var lease = end.LifetimeMaxS == 0 ? ExpiryTables.Never : Math.Min(end.Renewed, c.State.EndIn(end.LifetimeS * 1000L));
        return Math.Min(lease, DateOf(c, network, node));
    }

    /// <summary>Returns the imposed end that no renewal can move.</summary>
    public static long DateOf(MutationContext c, NetworkId network, NodeId node) =>
        Math.Min(c.State.Tables.Ends.ImposedEndOf(network, node), c.State.EndOfNode(node).Fixed);

    /// <summary>Returns true when a new owner could stay for longer than the actor.</summary>
    public static bool ForbidsTransfer(MutationContext c, NetworkId network, NodeId member) => Guest.IsOutlastedBy(c, network, member);

    /// <summary>Revokes the tokens that a node has set in any of its networks, if it now has an imposed end.</summary>
    public static void RevokeTokens(MutationContext c, NodeId node)
    {
        foreach (var network in Departure.NetworksOf(c, node)) RevokeTokens(c, network, node);
    }

    /// <summary>Revokes the tokens that a member has set, and the join keys that they have created, if it now has an imposed end.</summary>
    /// <remarks>The member knows these secrets, and they do not expire with it.</remarks>
    public static void RevokeTokens(MutationContext c, NetworkId id, NodeId node)
    {
        if (Of(c, id, node) != ExpiryTables.Never) MemberTokens.Revoke(c, id, node);
    }
}
