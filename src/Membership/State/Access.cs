namespace Membership.State;

/// <summary>Determines what an actor may see and which values it may write. Queries, conditions and mutations share these rules.</summary>
/// <remarks>Source: reference/data.md and reference/queries.md. A null actor is an anonymous caller.</remarks>
internal static class Access
{
    /// <summary>Returns true when the actor may see the network while the directory is closed.</summary>
    public static bool MaySee(in Tables tables, Actor? actor, Network network) =>
        network.JoinRule == JoinRule.Open || actor is { IsAdmin: true } || (actor is { } known && IsInside(tables, known, network.Id));

    /// <summary>Returns true for an active member of the network, and for its admin token unless that is paused.</summary>
    public static bool IsInside(in Tables tables, Actor actor, NetworkId network) => actor.Kind switch
    {
        ActorKind.NetworkAdmin => actor.Network == network && !tables.IsPausedToken(actor),
        ActorKind.Node => tables.HasActiveMember(network, actor.Node),
        _ => false,
    };

    /// <summary>Returns true for the network's owner, admins and admin token, unless they are suspended.</summary>
    public static bool Manages(in Tables tables, Actor actor, NetworkId network)
    {
        // The members of a deleted network stay in the state for some entries, but their roles have ended.
        if (!tables.Networks.ContainsKey(network) || !IsInside(tables, actor, network)) return false;
        return actor.Kind == ActorKind.NetworkAdmin || (tables.TryGetMember(network, actor.Node, out var member) && member.Role >= Role.Admin);
    }

    /// <summary>Returns true when the actor has the given level for the values of a scope.</summary>
    /// <remarks>The reader of a node's value must also see the node, see <see cref="NodeAccess"/>.</remarks>
    /// <param name="tables">The state.</param>
    /// <param name="actor">The caller.</param>
    /// <param name="scope">The scope.</param>
    /// <param name="level">The level of the declaration; null for a name without a declaration.</param>
    /// <param name="isDirectoryOpen">True when every caller may see every network.</param>
    public static bool Grants(in Tables tables, Actor? actor, Scope scope, ValueAccess? level, bool isDirectoryOpen = false)
    {
        if (actor is { IsAdmin: true }) return true;
        if (level is null or ValueAccess.Admins) return false;
        if (actor is { } known && IsHolder(tables, known, scope)) return true;
        if (level == ValueAccess.Peers) return actor is { Kind: ActorKind.Node } peer && IsPeer(tables, peer.Node, scope);
        return level == ValueAccess.Viewers
            && (scope.Network is not { } id || isDirectoryOpen || (tables.Networks.TryGetValue(id, out var network) && MaySee(tables, actor, network)));
    }

    /// <summary>Returns <see cref="Code.Ok"/> when the node, network or member exists, and otherwise the code for its absence.</summary>
    public static Code Find(in Tables tables, Scope scope) => scope switch
    {
        { Network: { } network } when !tables.Networks.ContainsKey(network) => Code.NetworkNotFound,
        { Network: { } network, Node: { } node } => tables.HasMember(network, node) ? Code.Ok : Code.NotAMember,
        { Node: { } node } => tables.HasNode(node) ? Code.Ok : Code.NodeNotFound,
        _ => Code.Ok,
    };

    private static bool IsPeer(in Tables tables, NodeId node, Scope scope)
    {
        if (scope.Network is not { } network) return scope.Node is { } other && Peering.ArePeers(tables, node, other);
        if (scope.Node is not { } holder) return tables.Networks.ContainsKey(network) && tables.HasActiveMember(network, node);

        // The holder may have expired or left, and its former peers still see the events of its values.
        return !tables.IsIsolated(network, holder) && Peering.HasSeenTag(tables, Peering.SightOf(tables, network, node), network, holder);
    }

    private static bool IsHolder(in Tables tables, Actor actor, Scope scope) =>
        (scope.Node is { } node && actor.Is(node)) || (scope.Network is { } network && Manages(tables, actor, network));
}
