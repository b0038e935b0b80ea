using Membership.Collections;
using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Limits the number of sessions and of the outcomes in them.</summary>
/// <remarks>Source: reference/retries.md, step 4 of the checks.</remarks>
internal static class SessionLimits
{
    /// <summary>Checks that the request's session can take another record, or that a new session can start. May evict another session.</summary>
    public static Code MakeRoom(MutationContext c, in ProposalHeader header, Mutation? mutation, in OutcomeSlot slot)
    {
        if (slot.Session is { } session) return CheckUnsettled(c, session, header.Settled);
        if (MakeRoomForNew(c, slot.Key, mutation) is var code and not Code.Ok) return code;
        if (c.State.TryGetSession(slot.Key, out var expired)) c.State.RemoveSession(slot.Key, expired);
        return Code.Ok;
    }

    /// <summary>Removes up to <paramref name="max"/> expired sessions. The limit bounds the work of one entry.</summary>
    public static void RemoveExpired(Draft state, int max)
    {
        state.IndexUsedSessions();
        while (max-- > 0
            && state.Tables.SessionsByExpiry.TryGetFirst(out var first)
            && first.Key.ExpiresAfter < state.SessionNow)
        {
            var key = state.Tables.SessionsByUse.Get(first.Key.LastUseRevision);
            var session = state.GetSession(key);
            state.RemoveSession(key, session);
        }
    }

    /// <summary>Checks the outcomes in all sessions of the actor. Those that this request settles do not count.</summary>
    public static bool HasRoomInShare(MutationContext c, in SessionKey key, Session? session, ulong? settled)
    {
        if (!key.HasShare || c.StateVersion < StateVersions.Repetitions) return true;
        var held = OutcomeShares.AmountOf(c.State.Tables.Shares.InSessions, key.Caller);
        if (held >= c.Limits.ActorOutcomesMax && session is not null && settled is { } last)
        {
            foreach (var (sequence, outcome) in session.Outcomes) held -= sequence <= last ? outcome.Weight : 0;
        }

        return held < c.Limits.ActorOutcomesMax;
    }

    /// <summary>Returns the maximum number of sessions of one actor.</summary>
    public static int LimitOf(Limits limits, ActorKind kind) => kind switch
    {
        ActorKind.Admin => limits.AdminSessionsMax,
        ActorKind.Key => limits.KeySessionsMax,
        _ => limits.ActorSessionsMax,
    };

    /// <summary>Counts the records that have the same actor as the key.</summary>
    public static int CountOfActor<T>(OrderedMap<SessionKey, T> records, in SessionKey key)
    {
        // Admin tokens and registering keys all have the id 0, so each of these kinds counts as one actor.
        return records.CountBetween(SessionKey.First(key.Kind, key.Id), SessionKey.First(key.Kind, key.Id + 1));
    }

    private static Code CheckUnsettled(MutationContext c, Session session, ulong? settled)
    {
        var floor = Math.Max(session.MinSequence, settled + 1 ?? 0);
        var above = session.Outcomes.Count - session.Outcomes.CountLess(floor);
        return above < c.Limits.OutcomesMax ? Code.Ok : Code.TooManyUnsettled;
    }

    // At the total limit, the new session replaces the least recently used one.
    private static Code MakeRoomForNew(MutationContext c, in SessionKey key, Mutation? mutation)
    {
        if (CorrectsStoppedClock(c, key, mutation)) return Code.Ok;
        if (IsAtLimit(c, key)) RemoveExpired(c.State, int.MaxValue);
        if (CountOfActor(c.State.Tables.Sessions, key) >= LimitOf(c.Limits, key.Kind)) return Code.TooManySessions;
        if (c.State.Tables.Sessions.Count < c.Limits.SessionsMax) return Code.Ok;
        return TryEvict(c) ? Code.Ok : Code.Overloaded;
    }

    // While cluster time is ahead of the leader's clock, cluster time does not advance and no session expires. The number of sessions can then be at its limit.
    // The command that corrects the time must therefore work without a free session.
    private static bool CorrectsStoppedClock(MutationContext c, in SessionKey key, Mutation? mutation) =>
        mutation is CorrectClusterTime && key.Kind == ActorKind.Admin && ClusterClock.IsAhead(c.State.Header, c.State.LeaderTime, c.Limits);

    private static bool IsAtLimit(MutationContext c, in SessionKey key) =>
        c.State.Tables.Sessions.Count >= c.Limits.SessionsMax || CountOfActor(c.State.Tables.Sessions, key) >= LimitOf(c.Limits, key.Kind);

    private static bool TryEvict(MutationContext c)
    {
        c.State.IndexUsedSessions();
        var longestUnused = c.State.Tables.SessionsByUse.GetFirst();
        var session = c.State.GetSession(longestUnused.Value);
        if (session.GreatestIssuedAt > c.State.SessionNow - c.Limits.SessionFloorLagMs) return false;
        c.State.RemoveSession(longestUnused.Value, session);
        c.State.Header.SessionFloorTime = Math.Max(c.State.Header.SessionFloorTime, session.GreatestIssuedAt);
        return true;
    }
}
