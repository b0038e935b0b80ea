namespace Membership.State;

/// <summary>Protects the leases of ephemeral nodes from outages and from leaps of the clock.</summary>
/// <remarks>
/// Source: reference/time.md. Since state version 9, a lease is a date like any other expiry, and it includes the remaining grace period. So the
/// methods move all leases, which takes a step for each ephemeral node. An entry that follows the previous one within seconds moves nothing.
/// </remarks>
internal static class Leases
{
    /// <summary>Postpones the leases by the part of a gap in which the cluster did not run.</summary>
    /// <param name="state">The state, before the gap is added to its time.</param>
    /// <param name="gap">The time since the previous entry, in ms.</param>
    public static void PassTime(Draft state, long gap)
    {
        var passed = Math.Min(gap, state.Limits.RunningStepMaxMs);
        if (state.IsPreview && passed < gap)
        {
            state.Tables.Ends.LeaseLag = gap;
            return;
        }

        var grace = GraceAfter(state, gap);
        Postpone(state, gap - passed + grace - state.Header.RenewalWait, after: state.Now);
        state.Header.RenewalWait = Math.Max(0, grace - passed);
    }

    /// <summary>Returns the grace period that is left when a gap begins to count.</summary>
    /// <remarks>After a leap or a restore, the cluster may refuse all signed renewals, for their time or for their cluster id.</remarks>
    public static long GraceAfter(Draft state, long gap) =>
        gap > Math.Max(state.Limits.RunningStepMaxMs, state.Limits.FreshnessBehindMs) && state.Tables.Ends.HasEphemeralNodes()
            ? state.Limits.RenewalWaitMaxMs
            : state.Header.RenewalWait;

    /// <summary>Adds the rest of the grace period to a renewed lease, because <see cref="EndGraceIfRenewed"/> will subtract it from all leases.</summary>
    public static StoredNodeExpiry RenewInGrace(Draft state, StoredNodeExpiry end)
    {
        state.Tables.Ends.IsRenewedInGrace = true;
        return end with { Renewed = ExpiryTables.Move(end.Renewed, state.Header.RenewalWait) };
    }

    /// <summary>Ends the grace period after a successful renewal, which shows that the cluster accepts renewals again.</summary>
    /// <remarks>A transaction does not call this method, because a rejected one could repeat the work without end.</remarks>
    public static void EndGraceIfRenewed(Draft state)
    {
        if (!state.Tables.Ends.IsRenewedInGrace) return;
        Postpone(state, -state.Header.RenewalWait, after: state.Now);
        (state.Header.RenewalWait, state.Tables.Ends.IsRenewedInGrace) = (0, false);
    }

    /// <summary>Moves the leases that end after the given time. A negative number of ms makes them end earlier.</summary>
    /// <param name="state">The state.</param>
    /// <param name="ms">The distance.</param>
    /// <param name="after">Leases that end by this time stay.</param>
    /// <param name="validUntil">Later renewal times are from a wrong clock, and are forgotten.</param>
    public static void Postpone(Draft state, long ms, long after, long validUntil = long.MaxValue)
    {
        if (ms == 0 || state.IsPreview) return;
        List<KeyValuePair<NodeId, StoredNodeExpiry>> moved = [];
        foreach (var (node, end) in state.Tables.Ends.CopyNodes())
        {
            if (end.Renewed <= after) continue;
            var later = end with { Renewed = ExpiryTables.Move(end.Renewed, ms), RenewedAt = end.RenewedAt <= validUntil ? end.RenewedAt : 0 };
            if (later != end) moved.Add(new(node, later));

            // A renewal from before the lease must not become the last one again.
            if (end.RenewedAt > validUntil) state.PutSeen(node, time: null);
        }

        state.PutNodeEnds(moved);
    }
}
