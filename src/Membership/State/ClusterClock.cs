using Membership.Legacy;
using Membership.Serialization;

namespace Membership.State;

/// <summary>Determines how entries move cluster time and session time.</summary>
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
/// </remarks>
internal static class ClusterClock
{
    /// <summary>Advances the time to the clock of the leader that created the entry.</summary>
    public static void Advance(Draft state, long leaderTime)
    {
        ref var c = ref state.Header;
        if (c.FoundedAt == 0) c.FoundedAt = c.Time = c.SessionTime = leaderTime;

        var step = Math.Max(0, leaderTime - c.Time);
        if (c.StateVersion >= StateVersions.Dates) Leases.PassTime(state, step);
        else if (c.StateVersion is 7 or 8) Version8Clock.Advance(state, step);
        c.Time += step;
        if (c.StateVersion >= StateVersions.Dates) c.Hold = ExpiryHold.After(state, step);
        state.Tables.Ends.Follow(c);
        if (c.StateVersion >= StateVersions.SessionTime) step = Math.Min(step, state.Limits.SessionStepMaxMs);
        c.SessionTime = Math.Min(c.SessionTime + step, FieldReader.TimeMax);
        if (c.TimeFloor > 0) c.TimeFloor = Math.Min(c.TimeFloor + step, FieldReader.TimeMax);
    }

    /// <summary>Returns true when cluster time is too far ahead of the leader's clock.</summary>
    public static bool IsAhead(in StateHeader c, long leaderTime, Limits limits) =>
        c.StateVersion >= StateVersions.SessionTime && c.Time - leaderTime > limits.TimeAheadMaxMs;

    /// <summary>Returns the present in the time in which the state keeps the expiries of nodes and memberships.</summary>
    public static long NowOfEnds(in StateHeader c) => c.StateVersion >= StateVersions.Dates ? c.Time : c.RunningTime;

    /// <summary>Converts a stored expiry to cluster time; null for none.</summary>
    public static long? DateOf(in StateHeader c, long end) => end == ExpiryTables.Never ? null : ExpiryTables.Move(end, c.Time - NowOfEnds(c));

    /// <summary>Sets cluster time back to the leader's clock.</summary>
    public static void SetBack(Draft state, long leaderTime)
    {
        ref var c = ref state.Header;
        if (c.StateVersion >= StateVersions.Dates) Leases.Postpone(state, leaderTime - c.Time, after: -1, validUntil: leaderTime);
        state.ForgetSeenAfter(leaderTime);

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
        if (c.StateVersion >= StateVersions.SessionTime) c.TimeFloor = c.Time;
    }
}
