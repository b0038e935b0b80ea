using Membership.Mutations;
using Membership.State;

namespace Membership.Former;

/// <summary>The earliest expiry or lease that another caller has set for a membership or its node.</summary>
/// <remarks>In state version 11, nothing that the member gives may outlast it. Later versions restrict only a <see cref="Guest"/>.</remarks>
internal static class ImposedEnd
{
    /// <summary>True when the state version has this rule. Earlier, only the expiry of the membership bound its member, and only in two commands.</summary>
    public static bool Binds(MutationContext c) => RecordsSetters(c) && c.HasFormerRules;

    /// <summary>True when the state records the member that has set a token or has sent an invite itself.</summary>
    public static bool RecordsSetters(MutationContext c) => c.State.Header.StateVersion >= StateVersions.ImposedEnds;

    /// <summary>Returns the imposed end of a member; <see cref="EndTables.Never"/> when it has none, and for node 0.</summary>
    public static long Of(MutationContext c, NetworkId network, NodeId node)
    {
        if (!Binds(c)) return EndTables.Never;

        // A lease can include a grace period, which any renewal takes back.
        var end = c.State.EndOfNode(node);
        var lease = end.LifetimeMaxS == 0 ? EndTables.Never : Math.Min(end.Renewed, c.State.EndIn(end.LifetimeS * 1000L));
        return Math.Min(lease, DateOf(c, network, node));
    }

    /// <summary>Returns the imposed end that no renewal can move.</summary>
    public static long DateOf(MutationContext c, NetworkId network, NodeId node) =>
        Math.Min(c.State.Tables.Ends.ImposedEndOf(network, node), c.State.EndOfNode(node).Fixed);

    /// <summary>Returns the imposed end of the actor, as far as the state version knows it.</summary>
    public static long OfActor(MutationContext c, NetworkId network) =>
        Binds(c) ? Of(c, network, c.Actor.Node) : c.State.Tables.Ends.AreDates ? c.State.Tables.Ends.ImposedEndOf(network, c.Actor.Node) : EndTables.Never;

    /// <summary>Returns true when a new owner could stay for longer than the actor.</summary>
    public static bool ForbidsTransfer(MutationContext c, NetworkId network, NodeId member) => Binds(c) && Guest.IsOutlastedBy(c, network, member);

    /// <summary>Revokes the tokens that a node has set in any of its networks, if it now has an imposed end.</summary>
    public static void RevokeTokens(MutationContext c, NodeId node)
    {
        if (!Binds(c)) return;
        foreach (var network in Departure.NetworksOf(c, node)) RevokeTokens(c, network, node);
    }

    /// <summary>Revokes the tokens that a member has set, and the join keys that they have created, if it now has an imposed end.</summary>
    /// <remarks>The member knows these secrets, and they do not expire with it.</remarks>
    public static void RevokeTokens(MutationContext c, NetworkId id, NodeId node)
    {
        if (Of(c, id, node) != EndTables.Never) MemberTokens.Revoke(c, id, node);
    }
}
