namespace Membership.State;

/// <summary>Finds the memberships that have expired with a deferred lease, which the expiry indexes do not show.</summary>
/// <remarks>
/// A renewal must not cost a step for each membership, so memberships are indexed by their node's lease only after it has expired. Each entry indexes a
/// limited number. If 80,000 leases expire at once, the indexes therefore lag for some hundred entries, and these methods search for the remaining
/// memberships. At all other times they return at once. Which leases are deferred can differ between replicas, and must never affect a result.
/// </remarks>
internal static class DeferredLeases
{
    /// <summary>
    /// Returns the members of a network whose deferred lease has expired by <paramref name="leaseTime"/>, except for those that the indexes already list
    /// up to <paramref name="indexTime"/>. Searches the network or the expired leases, whichever is smaller.
    /// </summary>
    public static NodeId[] FindUnindexed(this in Tables t, NetworkId network, long leaseTime, long indexTime)
    {
        if (t.Ends.FirstDeferred > leaseTime || t.Ends.CountExpiring(network) == 0) return [];
        var (from, to) = Ranges.ByJoin(network);
        List<NodeId> found = [];
        if (t.MembersByJoin.CountBetween(from, to) <= t.Ends.Deferred.CountLess(TimeKey.After(leaseTime)))
        {
            foreach (var (_, node) in t.MembersByJoin.Between(from, to))
            {
                if (t.Ends.EndOf(node) <= leaseTime && t.Ends.IndexedEndOf(network, node) > indexTime) found.Add(node);
            }
        }
        else
        {
            foreach (var (key, _) in t.Ends.Deferred.Between(default, TimeKey.After(leaseTime)))
            {
                var node = new NodeId(key.Id);
                if (t.Members.Contains(network, node) && t.Ends.IndexedEndOf(network, node) > indexTime) found.Add(node);
            }
        }

        return [.. found];
    }

    /// <summary>Returns the expired members of a network that the indexes do not list yet.</summary>
    public static NodeId[] FindUnindexed(this in Tables t, NetworkId network) =>
        t.Ends.MayHaveExpired ? t.FindUnindexed(network, t.Ends.Now, t.Ends.FixedNow) : [];

    /// <summary>Counts the expired members of all live networks that the indexes do not list yet.</summary>
    public static int CountUnindexed(this in Tables t)
    {
        var count = 0;
        foreach (var (key, _) in t.Ends.Deferred.Between(default, TimeKey.After(t.Ends.Now)))
        {
            var node = new NodeId(key.Id);
            if (t.Ends.IndexedEndOf(node) <= t.Ends.Now) continue;
            foreach (var network in t.Members.NetworksOf(node))
            {
                if (t.Ends.OwnEndOf(network, node) > t.Ends.Now && !t.DeletedWithMembers.ContainsKey(network)) count++;
            }
        }

        return count;
    }

    /// <summary>Returns the networks with members that have expired after a time and still wait for the sweep.</summary>
    public static SortedSet<NetworkId> FindNetworksWithExpired(this in Tables t, long after)
    {
        SortedSet<NetworkId> networks = [];
        var (from, to) = (TimeKey.After(after), TimeKey.After(t.Ends.Now));
        foreach (var (key, _) in t.Ends.MembersByEnd.Between(from, to)) networks.Add(key.Network);
        foreach (var (key, _) in t.Ends.Deferred.Between(from, to)) networks.UnionWith(t.Members.NetworksOf(new(key.Id)));
        return networks;
    }
}
