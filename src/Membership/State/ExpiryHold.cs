namespace Membership.State;

/// <summary>Keeps expired records after a long gap in cluster time, because the gap may be the leap of a wrong clock. The default value holds nothing.</summary>
/// <remarks>Source: reference/time.md. A held record is absent for commands and queries, but it returns if cluster time is set back.</remarks>
/// <param name="LeftMs">The time for which the cluster must still run until the hold ends.</param>
/// <param name="Revision">The last revision before the gap. The hold does not cover expiries that were set later.</param>
/// <param name="SweptUntil">The cluster time until which the sweep has removed the records that are not held.</param>
internal readonly record struct ExpiryHold(long LeftMs, ulong Revision, long SweptUntil)
{
    public bool IsActive => LeftMs > 0;

    /// <summary>Returns the hold after a gap between two entries. The state's time includes the gap.</summary>
    public static ExpiryHold After(Draft state, long gap)
    {
        var (hold, limits) = (state.Header.Hold, state.Limits);

        // After a hold as long as the leap, the right clock has reached the same dates.
        if (gap > Math.Max(limits.RunningStepMaxMs, limits.HoldGapMinMs) && HasExpiries(state.Tables))
            return new(Math.Max(hold.LeftMs, Math.Min(gap, limits.RenewalWaitMaxMs)), state.Header.Revision, state.Now);
        var left = hold.LeftMs - Math.Min(gap, limits.RunningStepMaxMs);
        return left > 0 ? hold with { LeftMs = left } : default;
    }

    /// <summary>Returns true when the hold keeps this expired node. A lease has a grace period instead.</summary>
    public bool Keeps(in Tables t, NodeId id) =>
        t.Ends.Nodes.TryGetValue(id, out var end) && end.Renewed > t.Ends.Now && t.Nodes.TryGetValue(id, out var node) && node.ChangedAt <= Revision;

    /// <summary>Returns true when the hold keeps this expired membership.</summary>
    public bool Keeps(in Tables t, NetworkId network, NodeId node) =>
        (!t.Ends.IsExpired(node) || Keeps(t, node))
        && (t.Ends.OwnEndOf(network, node) > t.Ends.Now
            || (t.Members.TryGetValue(network, node, out var member) && Math.Max(member.JoinRevision, member.ChangedAt) <= Revision));

    /// <summary>Returns true when an expired record waits for the end of the hold.</summary>
    public bool KeepsAny(in Tables t, long now, long liveSince) => IsActive
        && (t.Ends.First <= t.Ends.Now
            || (t.InvitesByAge.TryGetFirst(out var invite) && invite.Key.CreatedAt < liveSince)
            || (t.Joins.KeysByEnd.TryGetFirst(out var key) && key.Key.Time <= now)
            || (t.Joins.RequestsByAge.TryGetFirst(out var request) && request.Key.Time < liveSince));

    private static bool HasExpiries(in Tables t) =>
        t.Ends.First != ExpiryTables.Never || !t.Invites.IsEmpty || !t.Joins.KeysByEnd.IsEmpty || !t.Joins.Requests.IsEmpty;
}
