namespace Membership.State;

/// <summary>Derives from a stored lease how long its node has been silent. Time in which leases were paused does not count.</summary>
internal static class LeaseUse
{
    /// <summary>Returns the time of a node's last renewal in Unix ms, which is never after cluster time; null for a node without a lease.</summary>
    public static long? RenewedAt(this MembershipState state, NodeId node)
    {
        if (!state.Tables.Ends.Nodes.TryGetValue(node, out var end) || end.LifetimeS == 0) return null;

        // A query can see the state at a later time than that of its leases.
        return (state.Tables.Ends.AreDates ? state.Tables.Ends.Now : state.Header.Time) - UsedMs(state, end);
    }

    /// <summary>Counts the live leases, and those among them that are past half their lifetime. It reads every node that has an expiry.</summary>
    public static (int All, int Overdue) CountLeases(this MembershipState state)
    {
        var (all, overdue) = (0, 0);
        foreach (var (_, end) in state.Tables.Ends.Nodes)
        {
            if (end.LifetimeS == 0 || end.Earlier <= state.Tables.Ends.Now) continue;
            all++;
            if (2 * UsedMs(state, end) > end.LifetimeS * 1000L) overdue++;
        }

        return (all, overdue);
    }

    // Since state version 9, a stored lease includes the rest of the grace period.
    private static long UsedMs(MembershipState state, in StoredNodeExpiry end)
    {
        var grace = state.Tables.Ends.AreDates ? state.Header.RenewalWait : 0;
        var left = end.Renewed - grace - state.Tables.Ends.Now;
        return Math.Max(0, (end.LifetimeS * 1000L) - left);
    }
}
