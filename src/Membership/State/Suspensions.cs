namespace Membership.State;

/// <summary>Reads the suspensions. A member is suspended by a record of its own, or by that of its node, which names the backbone.</summary>
internal static class Suspensions
{
    /// <summary>Returns true when a node is suspended in a network, or in all networks.</summary>
    public static bool IsSuspended(this in Tables t, NetworkId network, NodeId node) =>
        !t.Suspensions.IsEmpty && (t.Suspensions.ContainsKey(new(node, network)) || t.IsSuspended(node));

    /// <summary>Returns true when a node is suspended in all networks.</summary>
    public static bool IsSuspended(this in Tables t, NodeId node) => t.Suspensions.ContainsKey(new(node, NetworkId.Backbone));

    /// <summary>Returns true when a node is suspended in a network, or would be after its admission.</summary>
    public static bool IsOrWillBeSuspended(this in Tables t, NetworkId network, NodeId node, PublicKey pair) =>
        t.IsSuspended(network, node) || (!t.Members.Contains(network, node) && t.Joins.SuspendedPairs.ContainsKey(new(pair, network)));

    /// <summary>Returns true when any node, member or key pair is suspended. It reads no record, so the state need not be borrowed.</summary>
    public static bool HasSuspensions(this in Tables t) => !t.Suspensions.IsEmpty || !t.Joins.SuspendedPairs.IsEmpty;

    /// <summary>Returns true for a member that waits for approval. Its membership is suspended.</summary>
    public static bool AwaitsApproval(this in Tables t, NetworkId network, NodeId node) =>
        !t.Suspensions.IsEmpty && t.Members.TryGetValue(network, node, out var member) && member.AwaitsApproval;

    /// <summary>Returns true for a member that waits for approval, and whose node no admin has suspended.</summary>
    public static bool OnlyAwaitsApproval(this in Tables t, NetworkId network, NodeId node) => t.AwaitsApproval(network, node) && !t.IsSuspended(node);

    /// <summary>Returns true when a node is suspended in all networks, or in a live one. Waiting for approval does not count.</summary>
    public static bool IsSuspendedAnywhere(this in Tables t, NodeId node)
    {
        var (from, to) = Ranges.OfNode(node);
        foreach (var ((_, network), _) in t.Suspensions.Between(from, to))
        {
            if (t.AwaitsApproval(network, node)) continue;
            if (network.IsBackbone || (t.Networks.ContainsKey(network) && t.HasMember(network, node))) return true;
        }

        return false;
    }

    /// <summary>Returns true when the tokens and join keys that a node has made pause. Those of a former member belong to the network.</summary>
    public static bool AreSecretsPaused(this in Tables t, NetworkId network, NodeId sponsor) =>
        t.IsSuspended(network, sponsor) && t.Members.Contains(network, sponsor);

    /// <summary>Returns true for a network's admin token that a suspended member has set.</summary>
    public static bool IsPausedToken(this in Tables t, Actor actor) =>
        actor.Kind == ActorKind.NetworkAdmin && !t.Suspensions.IsEmpty
        && t.Networks.TryGetValue(actor.Network, out var network) && t.AreSecretsPaused(network.Id, network.AdminToken?.Setter ?? default);

    /// <summary>Returns true for a member that is neither expired nor suspended.</summary>
    public static bool HasActiveMember(this in Tables t, NetworkId network, NodeId node) => t.HasMember(network, node) && !t.IsSuspended(network, node);

    /// <summary>Returns <see cref="Code.Ok"/> for an active member of any network. Otherwise the node is suspended in each one, or has none.</summary>
    public static Code CheckActiveAnywhere(this in Tables t, NodeId node)
    {
        if (t.IsSuspended(node)) return Code.Suspended;
        var code = Code.NotAMember;
        foreach (var network in t.Members.NetworksOf(node))
        {
            if (!t.Networks.ContainsKey(network) || !t.HasMember(network, node)) continue;
            if (!t.IsSuspended(network, node)) return Code.Ok;
            code = Code.Suspended;
        }

        return code;
    }
}
