namespace Membership.State;

/// <summary>Reports how long nodes have been silent.</summary>
internal static class LeaseUse
{
    /// <summary>Returns the time of a node's last renewal in Unix ms; null when none is recorded.</summary>
    public static long? RenewedAt(this MembershipState state, NodeId node) =>
        state.Tables.Ends.Nodes.TryGetValue(node, out var end) && end.RenewedAt > 0 ? end.RenewedAt : null;

    /// <summary>Returns the time of a node's last renewal in Unix ms, with or without a lease; null when none is recorded.</summary>
    public static long? LastSeen(this MembershipState state, NodeId node) =>
        state.RenewedAt(node) ?? (state.Tables.Machines.Seen.TryGetValue(node, out var time) ? time : null);

    /// <summary>Returns true when a node has certainly not renewed since a time.</summary>
    /// <remarks>One without a recorded renewal counts from its registration or from the upgrade, so that a cleanup job cannot take a running machine.</remarks>
    public static bool IsUnseenSince(this MembershipState state, NodeId node, long time)
    {
        if (state.LastSeen(node) is { } seen) return seen < time;
        if (state.Version < StateVersions.Machines) return false;
        return state.Tables.Machines.Seen.GetValueOrDefault(NodeId.Nobody) < time && state.Tables.Nodes.Get(node).RegisteredAt < time;
    }

    /// <summary>Counts the live leases, and those among them that are past half their lifetime. It reads every node that has an expiry.</summary>
    /// <remarks>Time in which leases were paused does not count.</remarks>
    public static (int All, int Overdue) CountLeases(this MembershipState state)
    {
        var (all, overdue) = (0, 0);
        foreach (var (_, end) in state.Tables.Ends.Nodes)
        {
            if (end.LifetimeS == 0 || end.Earlier <= state.Tables.Ends.Now) continue;
            all++;
            if (IsHalfUsed(state, end)) overdue++;
        }

        return (all, overdue);
    }

    /// <summary>Returns true for a live lease that has not been renewed for half its lifetime, even if an outage has paused it since.</summary>
    public static bool IsOverdue(this MembershipState state, in StoredNodeExpiry end)
    {
        if (end.LifetimeS == 0 || end.Earlier <= state.Tables.Ends.Now) return false;
        return IsHalfUsed(state, end) || (end.RenewedAt > 0 && 2 * (state.ClusterTime - end.RenewedAt) > end.LifetimeS * 1000L);
    }

    /// <summary>Returns the nodes with an overdue lease in the order of their ids, in one pass over the expiries.</summary>
    public static IEnumerable<NodeId> OverdueNodes(this MembershipState state, NodeId first = default)
    {
        foreach (var (node, end) in state.Tables.Ends.Nodes.From(first))
        {
            if (state.IsOverdue(end)) yield return node;
        }
    }

    private static bool IsHalfUsed(MembershipState state, in StoredNodeExpiry end) => 2 * UsedMs(state, end) > end.LifetimeS * 1000L;

    // Since state version 9, a stored lease includes the rest of the grace period.
    private static long UsedMs(MembershipState state, in StoredNodeExpiry end)
    {
        var grace = state.Tables.Ends.AreDates ? state.Header.RenewalWait : 0;
        var left = end.Renewed - grace - state.Tables.Ends.Now;
        return Math.Max(0, (end.LifetimeS * 1000L) - left);
    }
}
