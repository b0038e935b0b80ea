namespace Membership.State;

/// <summary>Determines who can see a node's record, events and values. Queries and conditions share these rules.</summary>
/// <remarks>Source: reference/queries.md. A null actor is an anonymous caller.</remarks>
internal static class NodeAccess
{
    /// <summary>Returns true when a closed directory hides the node from the actor.</summary>
    /// <param name="tables">The state.</param>
    /// <param name="actor">The caller.</param>
    /// <param name="node">The node.</param>
    /// <param name="liveSince">The time of the oldest join request that has not expired.</param>
    public static bool IsStranger(in Tables tables, Actor? actor, NodeId node, long liveSince)
    {
        if (actor is not { } known) return true;
        if (known.IsAdmin || known.Is(node)) return false;

        // An invite does not count, because its target has agreed to nothing.
        return !SharesNetwork(tables, known, node) && !ManagesJoinRequest(tables, known, node, liveSince);
    }

    /// <summary>Returns true when peer rules restrict the node to its peers and its managers, and the actor is neither.</summary>
    public static bool IsHiddenByPeerRules(in Tables tables, Actor? actor, NodeId node)
    {
        if (actor is { IsAdmin: true } || actor?.Is(node) is true) return false;
        var isRestricted = false;
        foreach (var network in tables.Members.NetworksOf(node))
        {
            if (!Peering.HasRules(tables, network) || !tables.HasMember(network, node)) continue;
            if (actor is { } known && Access.Manages(tables, known, network)) return false;
            isRestricted = true;
        }

        var isPeer = isRestricted && actor is { Kind: ActorKind.Node } other && Peering.ArePeers(tables, other.Node, node);
        return isRestricted && !isPeer;
    }

    // The members of a deleted network stay in the state for some entries.
    private static bool SharesNetwork(in Tables tables, Actor actor, NodeId node)
    {
        foreach (var network in tables.Members.NetworksOf(node))
        {
            if (Access.IsInside(tables, actor, network) && tables.HasMember(network, node) && tables.Networks.ContainsKey(network)) return true;
        }

        return false;
    }

    private static bool ManagesJoinRequest(in Tables tables, Actor actor, NodeId node, long liveSince)
    {
        var (from, to) = Ranges.OfNode(node);
        foreach (var (key, createdAt) in tables.Joins.Requests.Between(from, to))
        {
            if (createdAt >= liveSince && Access.Manages(tables, actor, key.Network)) return true;
        }

        return false;
    }
}
