using Membership.Former;
using Membership.Serialization;

namespace Membership.State;

/// <summary>Determines how entries move cluster time, session time and running time.</summary>
/// <remarks>
/// <para>
/// A session must outlive the retries of its requests, but cluster time leaps when an operator sets a clock. Sessions therefore age by session time. Session
/// time never goes back, and each entry moves it by at most a few seconds.
/// </para>
/// <para>
/// When a session expires, the signatures of its requests must be too old as well. Otherwise a copy of a request could be applied again. To prevent this,
/// only the command <c>correct_cluster_time</c> sets cluster time back to before <see cref="StateHeader.TimeFloor"/>. This floor advances together with
/// session time, so signatures age at least as fast as sessions.
/// </para>
/// <para>
/// Running time moves by the same rule. In state versions 7 and 8, it measures the expiries of nodes and memberships. Later versions keep them as dates.
/// </para>
/// </remarks>
internal static class ClusterClock
{
    private const uint SinceVersion = 2;

    /// <summary>Advances the time to the clock of the leader that created the entry.</summary>
    public static void Advance(Draft state, long leaderTime)
    {
        ref var c = ref state.Header;
        if (c.FoundedAt == 0) c.FoundedAt = c.Time = c.SessionTime = leaderTime;

        var step = Math.Max(0, leaderTime - c.Time);
        if (c.StateVersion >= StateVersions.Dates) Leases.PassTime(state, step);
        else if (c.StateVersion >= StateVersions.Lifetimes) AdvanceRunningTime(state, step);
        c.Time += step;
        if (c.StateVersion >= StateVersions.Dates) c.Hold = ExpiryHold.After(state, step);
        state.Tables.Ends.Follow(c);
        if (c.StateVersion >= SinceVersion) step = Math.Min(step, state.Limits.SessionStepMaxMs);
        c.SessionTime = Math.Min(c.SessionTime + step, FieldReader.TimeMax);
        if (c.TimeFloor > 0) c.TimeFloor = Math.Min(c.TimeFloor + step, FieldReader.TimeMax);
    }

    /// <summary>Returns true when cluster time is too far ahead of the leader's clock.</summary>
    public static bool IsAhead(in StateHeader c, long leaderTime, Limits limits) =>
        c.StateVersion >= SinceVersion && c.Time - leaderTime > limits.TimeAheadMaxMs;

    /// <summary>Returns the present in the time in which the state keeps the expiries of nodes and memberships.</summary>
    public static long NowOfEnds(in StateHeader c) => c.StateVersion >= StateVersions.Dates ? c.Time : c.RunningTime;

    /// <summary>Converts a stored expiry to cluster time; null for none.</summary>
    public static long? DateOf(in StateHeader c, long end) => end == EndTables.Never ? null : EndTables.Move(end, c.Time - NowOfEnds(c));

    /// <summary>Sets cluster time back to the leader's clock.</summary>
    public static void SetBack(Draft state, long leaderTime)
    {
        ref var c = ref state.Header;
        if (c.StateVersion >= StateVersions.Dates) Leases.Postpone(state, leaderTime - c.Time, after: -1);

        // A request that was rejected as too old must stay rejected, because its client assumes that nothing happened.
        c.SessionFloorTime = Math.Max(c.SessionFloorTime, c.SessionTime);
        c.Time = leaderTime;
        c.TimeFloor = Math.Min(c.TimeFloor, leaderTime);
        c.Hold = default;
        state.Tables.Ends.Follow(c);
    }

    /// <summary>
    /// Records the time at which a signed request was admitted. Only the command <c>correct_cluster_time</c> sets cluster time back to before that time.
    /// </summary>
    public static void OnSignedRequest(ref StateHeader c)
    {
        if (c.StateVersion >= SinceVersion) c.TimeFloor = c.Time;
    }

    /// <summary>
    /// Raises the state version. Versions before 2 did not maintain the time floor. The change to version 2 or later sets the floor to the current time if a
    /// signed request may have been admitted, and otherwise to 0.
    /// </summary>
    public static void RaiseVersion(Draft state, uint version)
    {
        ref var c = ref state.Header;
        if (c.StateVersion < SinceVersion && version >= SinceVersion) c.TimeFloor = MayHaveSignedRequests(state) ? c.Time : 0;
        if (c.StateVersion < StateVersions.Transactions && version >= StateVersions.Transactions) c.ChangesKnownSince = c.Revision;
        if (c.StateVersion < StateVersions.Dates && version >= StateVersions.Dates) ConvertToDates(state);
        if (c.StateVersion < StateVersions.Guests && version >= StateVersions.Guests) RemovalMigration.Run(state);
        if (c.StateVersion < StateVersions.KeptExpiries && version >= StateVersions.KeptExpiries) Version13Migration.Run(state);

        // Subscriptions need transactions. So a new cluster, which rises from version 1 in one step, has delivered nothing.
        if (c.StateVersion is >= StateVersions.Transactions and < StateVersions.ReadModels && version >= StateVersions.ReadModels)
            c.FormerDeliveryIdsUntil = c.Revision;
        c.StateVersion = version;
        state.Tables.Ends.Follow(c);
    }

    // In the first minutes of a cluster no session has expired yet, so the sessions show whether any request was signed.
    private static bool MayHaveSignedRequests(Draft state)
    {
        if (state.Now - state.Header.FoundedAt > state.Limits.SessionTtlMs || state.Header.SessionFloorTime > 0) return true;
        foreach (var (_, session) in state.Tables.Sessions)
        {
            if (session.GreatestIssuedAt > 0) return true;
        }

        return false;
    }

    // Each expiry keeps the date that it shows. Earlier versions did not store who set an expiry, so no node may lift one of them.
    private static void ConvertToDates(Draft state)
    {
        var (offset, grace) = (state.Now - state.Header.RunningTime, state.Header.RenewalWait);
        foreach (var (node, end) in state.Tables.Ends.CopyNodes())
        {
            var renewed = EndTables.Move(end.Renewed, end.Renewed > state.Header.RunningTime ? offset + grace : offset);
            state.PutNodeEnd(node, new(EndTables.Move(end.Fixed, offset), end.LifetimeS, renewed) { LifetimeMaxS = end.LifetimeS });
        }

        foreach (var ((node, network), end) in state.Tables.Ends.CopyMembers()) state.PutMemberEnd(network, node, new(EndTables.Move(end.Time, offset)));
    }

    private static void AdvanceRunningTime(Draft state, long step)
    {
        ref var c = ref state.Header;
        var (grace, passed) = (Leases.GraceAfter(state, step), Math.Min(step, state.Limits.RunningStepMaxMs));
        var waited = Math.Min(passed, grace);
        c.RenewalWait = grace - waited;
        c.RunningTime = Math.Min(c.RunningTime + passed - waited, FieldReader.TimeMax);
    }
}
