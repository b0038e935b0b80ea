namespace Membership.State;

/// <summary>Decides which nodes are peers. Lists, streams, <c>are_peers</c> and the readers of values all ask here.</summary>
internal static class Peering
{
    /// <summary>Returns true for a member without peers: it is suspended, or waits for approval or for its enrolment steps.</summary>
    public static bool IsIsolated(this in Tables t, NetworkId network, NodeId node) => t.IsSuspended(network, node) || t.Machines.AwaitsSteps(network, node);

    /// <summary>Returns the members that a node sees in a network. An isolated member sees none, and neither does a node that is not a member.</summary>
    public static TagSight SightOf(in Tables t, NetworkId network, NodeId node)
    {
        if (!t.Networks.TryGetValue(network, out var record) || !t.Members.TryGetValue(network, node, out var member)) return TagSight.None;
        if (t.Ends.IsExpired(network, node) || t.IsIsolated(network, node)) return TagSight.None;
        return record.PeerRules.SightOf(member.Tags);
    }

    /// <summary>Returns true when a sight includes a stored member, and that member is neither expired nor isolated.</summary>
    public static bool Sees(in Tables t, TagSight sight, NetworkId network, NodeId member) =>
        !t.Ends.IsExpired(network, member) && !t.IsIsolated(network, member) && HasSeenTag(t, sight, network, member);

    /// <summary>Returns true when a sight includes the tags of a stored member.</summary>
    public static bool HasSeenTag(in Tables t, TagSight sight, NetworkId network, NodeId member) =>
        sight.IsAll || (t.Members.TryGetValue(network, member, out var record) && sight.Includes(record.Tags));

    /// <summary>Returns true when two nodes are peers in one of their networks.</summary>
    public static bool ArePeers(in Tables t, NodeId one, NodeId other)
    {
        foreach (var network in t.Members.NetworksOfBoth(one, other))
        {
            if (Sees(t, SightOf(t, network, one), network, other)) return true;
        }

        return false;
    }

    /// <summary>Returns true when a network has other rules than the default.</summary>
    public static bool HasRules(in Tables t, NetworkId network) => t.Networks.TryGetValue(network, out var record) && !record.PeerRules.IsDefault;
}
