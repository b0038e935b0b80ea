using Membership.Events;
using Membership.State;

namespace Membership.Mutations;

/// <summary>The earliest expiry or lease that another caller has set for a membership or its node. Nothing that the member gives may outlast it.</summary>
/// <remarks>Source: command specification, section 3, expiry.</remarks>
internal static class ImposedEnd
{
    /// <summary>True when the state version has this rule. Earlier, only the expiry of the membership bound its member, and only in two commands.</summary>
    public static bool Binds(MutationContext c) => c.State.Header.StateVersion >= StateVersions.ImposedEnds;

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

    /// <summary>Returns true when a member could keep a role for longer than the actor that gives it.</summary>
    public static bool OutlastsActor(MutationContext c, NetworkId network, NodeId member) => DateOf(c, network, member) > Of(c, network, c.Actor.Node);

    /// <summary>Returns a token that the actor sets now. A network's admin token acts for the node that has set it.</summary>
    public static VersionedVerifier NewToken(MutationContext c, Network network, TokenVerifier token) => new(c.Revision, token)
    {
        Setter = !Binds(c) ? default : c.Actor.Kind == ActorKind.NetworkAdmin ? network.AdminToken!.Value.Setter : c.Actor.Node,
    };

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
        if (Of(c, id, node) == EndTables.Never || !c.State.TryGetNetwork(id, out var network)) return;
        foreach (var (name, key) in c.State.Tables.Joins.Keys.CopyRange(JoinKeyName.RangeOf(id)))
        {
            if (key.TokenSetter == node) JoinKeyRemoval.Remove(c, name, key, JoinKeyCause.Revoked);
        }

        if (network.AdminToken?.Setter == node)
        {
            c.State.ChangeNetwork(network = network with { AdminToken = null });
            c.Emit(new NetworkAdminTokenChanged(id));
        }

        if (network.JoinToken is not { } token || token.Setter != node) return;

        // The rule needs a token (I7), so the network gets a hash that no text has.
        c.State.ChangeNetwork(network with { JoinToken = new(c.Revision, token.Verifier with { Mac = new(new byte[TokenMac.Length]) }) });
        c.Emit(new NetworkJoinRuleChanged(id, JoinRule.Token, JoinRule.Token, TokenChanged: true));
    }
}
