using Membership.Collections;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership.Entries;

/// <summary>
/// Applies each request once. Before the mutation of a request runs, this class checks the session and the age of the request, the version of the sender's
/// credential, and the number of sessions. After the mutation, it stores the outcome.
/// </summary>
/// <remarks>
/// Source: reference/retries.md. A request that fails one of these checks is not stored, changes nothing and does not count as a use of the
/// session.
/// </remarks>
internal static class ExactlyOnce
{
    /// <summary>
    /// Checks a request before its mutation runs. Returns the stored outcome of an earlier attempt, or a rejection. Returns null when the mutation
    /// must run; the caller must then call <see cref="Store"/>. Can evict other sessions to make room.
    /// </summary>
    /// <param name="c">The mutation's context.</param>
    /// <param name="header">The sender and the request id.</param>
    /// <param name="mutation">The mutation; null when it is unreadable.</param>
    /// <param name="place">The place for the outcome.</param>
    /// <param name="session">The session; null when there is none yet.</param>
    public static Outcome? Admit(MutationContext c, in ProposalHeader header, Mutation? mutation, OutcomePlace place, out Session? session)
    {
        var key = SessionKey.Of(header.Actor, header.RequestId.Client);
        session = FindLive(c.State, key);
        if (session is not null && FindStoredOutcome(c, session, header) is { } stored) return stored;
        if (Renewals.Find(c, header) is { } renewed) return renewed;
        var (hasKey, isSignature) = (place == OutcomePlace.Key, place == OutcomePlace.Signatures);
        if (isSignature) session = FindLive(c.State, key = UsedSignatures.KeyOf(header.Actor));
        if (isSignature && session is not null && UsedSignatures.Find(c, session, header) is { } used) return used;
        if (hasKey && IdempotencyKeys.Find(c, key, header) is { } keyed) return keyed;
        var code = CheckFreshness(c, header);

        // A copy of a request whose outcome has expired is too old. So this request has the same id with a later time, or with none.
        if (code == Code.Ok && header.RequestId.Sequence < session?.ExpiredBelow) code = Code.RequestSettled;
        if (code == Code.Ok && (!ActorGate.IsCurrent(c) || mutation?.HasStaleProof(c) is true)) code = Code.StaleCredential;
        if (code == Code.Ok && place == OutcomePlace.Renewal) return Renewals.FindLater(c, header);
        if (code == Code.Ok && hasKey) return IdempotencyKeys.MakeRoom(c, key) is var room and not Code.Ok ? new Outcome(room, c.Revision) : null;
        if (code == Code.Ok && isSignature) code = UsedSignatures.CheckRoom(c, header, session);
        else if (code == Code.Ok && !HasRoomInShare(c, key, session, header.Settled)) code = Code.TooManyUnsettled;
        if (code == Code.Ok) code = session is null ? MakeRoom(c, key, mutation) : CheckUnsettled(c, session, header.Settled);
        if (code != Code.Ok) return new Outcome(code, c.Revision);

        // When the session under this key has expired, the request starts a new one.
        if (session is null && c.State.TryGetSession(key, out var expired)) c.State.RemoveSession(key, expired);
        return null;
    }

    /// <summary>Returns the place that keeps the outcome of a request.</summary>
    public static OutcomePlace PlaceOf(Draft state, in ProposalHeader header, Mutation? mutation)
    {
        if (IdempotencyKeys.AreUsedBy(state, header)) return OutcomePlace.Key;
        if (UsedSignatures.AreUsedBy(state, header)) return OutcomePlace.Signatures;
        return Renewals.Keep(state, header, mutation) ? OutcomePlace.Renewal : OutcomePlace.Session;
    }

    /// <summary>Stores the outcome of a mutation that <see cref="Admit"/> has let run. Sessions and idempotency keys also store rejections.</summary>
    public static void Store(MutationContext c, in ProposalHeader header, OutcomePlace place, Session? admitted, in Outcome outcome)
    {
        var key = SessionKey.Of(header.Actor, header.RequestId.Client);
        var stored = new StoredOutcome(header.Fingerprint, outcome.Revision, outcome.Code, outcome.Results) { Transaction = outcome.Transaction };
        switch (place)
        {
            case OutcomePlace.Key:
                IdempotencyKeys.Store(c, key, header, stored);
                break;
            case OutcomePlace.Signatures when outcome.IsOk:
                StoreSignature(c, header, admitted);
                break;
            case OutcomePlace.Renewal when outcome.IsOk:
                StoreRenewal(c, key, header, admitted, outcome);
                break;
            case OutcomePlace.Session:
                StoreInSession(c, key, header, admitted, stored);
                break;
        }
    }

    /// <summary>Removes up to <paramref name="max"/> expired sessions. The limit bounds the work of one entry.</summary>
    public static void RemoveExpired(Draft state, int max)
    {
        state.IndexUsedSessions();
        while (max-- > 0
            && state.Tables.SessionsByExpiry.TryGetFirst(out var first)
            && first.Key.ExpiresAfter < state.SessionNow)
        {
            state.Tables.SessionsByUse.TryGetValue(first.Key.LastUseRevision, out var key);
            state.TryGetSession(key, out var session);
            state.RemoveSession(key, session);
        }
    }

    /// <summary>Returns true when neither the age of the request nor the version of its credential would refuse a new request.</summary>
    public static bool IsFreshAndCurrent(MutationContext c, in ProposalHeader header) => CheckFreshness(c, header) == Code.Ok && ActorGate.IsCurrent(c);

    /// <summary>Returns the request id that the events of a mutation show.</summary>
    public static RequestId ShownId(MutationContext c, RequestId id, Mutation mutation) =>
        mutation.ReturnsSecret && c.StateVersion >= StateVersions.Repetitions ? new(Client: 0, c.Revision) : id;

    private static void StoreInSession(MutationContext c, in SessionKey key, in ProposalHeader header, Session? admitted, StoredOutcome stored)
    {
        // Only its age refuses the copy of a request whose outcome is gone. So the outcome of a request without a time stays as long as its session.
        if (header.IssuedAtMs is { } issuedAt && c.StateVersion >= StateVersions.RecentOutcomes)
            stored = stored with { ExpiresAfter = ExpiryOfOutcome(c, issuedAt) };
        var session = c.State.UseSession(key, admitted);
        c.State.RaiseFloor(session, header.Settled + 1 ?? 0);
        c.State.AddOutcome(key, session, header.RequestId.Sequence, stored);
        c.State.RemoveExpiredOutcomes(session);
        CountUse(c, key, header, session);
    }

    private static void StoreSignature(MutationContext c, in ProposalHeader header, Session? admitted)
    {
        var key = UsedSignatures.KeyOf(header.Actor);
        var session = c.State.UseSession(key, admitted);
        UsedSignatures.Store(c, header, session);
        CountUse(c, key, header, session);
    }

    // A renewal settles outcomes in the session of its client, but does not keep the session alive.
    private static void StoreRenewal(MutationContext c, in SessionKey key, in ProposalHeader header, Session? admitted, in Outcome outcome)
    {
        Renewals.Store(c, header, outcome, ExpiryOfOutcome(c, header.IssuedAtMs!.Value));
        ClusterClock.OnSignedRequest(ref c.State.Header);
        if (admitted is null || header.Settled is not { } settled || settled < admitted.MinSequence) return;
        var session = c.State.UseSession(key, admitted);
        c.State.RaiseFloor(session, settled + 1);
        c.State.CountOutcomes(key, session);
    }

    private static void CountUse(MutationContext c, in SessionKey key, in ProposalHeader header, Session session)
    {
        c.State.CountOutcomes(key, session);
        session.LastUse = c.State.SessionNow;
        session.LastUseRevision = c.Revision;
        if (header.IssuedAtMs is not { } issuedAt) return;
        session.GreatestIssuedAt = Math.Max(session.GreatestIssuedAt, ToSessionTime(c, issuedAt));
        ClusterClock.OnSignedRequest(ref c.State.Header);
    }

    // An outcome lasts as long as a session that has only this request.
    private static long ExpiryOfOutcome(MutationContext c, long issuedAt) =>
        Math.Min(Math.Max(c.State.SessionNow, ToSessionTime(c, issuedAt)) + c.Limits.SessionTtlMs, FieldReader.TimeMax);

    private static Session? FindLive(Draft state, in SessionKey key) =>
        state.TryGetSession(key, out var session) && session.ExpiresAfter(state.Limits) >= state.SessionNow ? session : null;

    // Converts the time of a signature from cluster time to session time. The age of the signature stays the same. Sessions use session time, because cluster
    // time can leap.
    private static long ToSessionTime(MutationContext c, long issuedAt) =>
        Math.Clamp(c.State.SessionNow + issuedAt - c.Now, 0, FieldReader.TimeMax);

    // Step (1) of reference/retries.md: a retry gets the stored outcome.
    private static Outcome? FindStoredOutcome(MutationContext c, Session session, in ProposalHeader header)
    {
        var sequence = header.RequestId.Sequence;
        if (session.Outcomes.TryGetValue(sequence, out var stored))
            return stored.Content == header.Fingerprint ? stored.ToRepeated() : new Outcome(Code.RequestIdReused, c.Revision);

        return sequence < session.MinSequence ? new Outcome(Code.RequestSettled, c.Revision) : null;
    }

    /// <summary>Step (2): checks the age of a signed request.</summary>
    public static Code CheckFreshness(MutationContext c, in ProposalHeader header)
    {
        if (header.IssuedAtMs is not { } issuedAt) return Code.Ok;
        if (issuedAt < c.Now - c.Limits.FreshnessBehindMs) return Code.RequestExpired;
        if (issuedAt > c.Now + c.Limits.FreshnessAheadMs) return Code.RequestFromFuture;
        return ToSessionTime(c, issuedAt) > c.State.Header.SessionFloorTime ? Code.Ok : Code.RequestExpired;
    }

    // Step (4): checks the outcomes in all sessions of the actor. The outcomes that this request settles do not count.
    private static bool HasRoomInShare(MutationContext c, in SessionKey key, Session? session, ulong? settled)
    {
        if (!key.HasShare || c.StateVersion < StateVersions.Repetitions) return true;
        var held = OutcomeShares.AmountOf(c.State.Tables.Shares.InSessions, key.Caller);
        if (held >= c.Limits.ActorOutcomesMax && session is not null && settled is { } last)
        {
            foreach (var (sequence, outcome) in session.Outcomes) held -= sequence <= last ? outcome.Weight : 0;
        }

        return held < c.Limits.ActorOutcomesMax;
    }

    // Step (4) for an existing session: checks the number of unsettled outcomes.
    private static Code CheckUnsettled(MutationContext c, Session session, ulong? settled)
    {
        var floor = Math.Max(session.MinSequence, settled + 1 ?? 0);
        var above = session.Outcomes.Count - session.Outcomes.CountLess(floor);
        return above < c.Limits.OutcomesMax ? Code.Ok : Code.TooManyUnsettled;
    }

    // Step (4) for a new session: checks the limit of the actor, then the total limit. At the total limit, the new session replaces the least recently used
    // one.
    private static Code MakeRoom(MutationContext c, in SessionKey key, Mutation? mutation)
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
        // All admin tokens together count as one actor. All registering keys together count as another one.
        var all = key.Kind is ActorKind.Admin or ActorKind.Key;
        var from = SessionKey.First(key.Kind, all ? 0 : key.Id);
        var to = all ? SessionKey.First(key.Kind + 1) : SessionKey.First(key.Kind, key.Id + 1);
        return records.CountBetween(from, to);
    }

    private static bool TryEvict(MutationContext c)
    {
        c.State.IndexUsedSessions();
        c.State.Tables.SessionsByUse.TryGetFirst(out var longestUnused);
        c.State.TryGetSession(longestUnused.Value, out var session);
        if (session.GreatestIssuedAt > c.State.SessionNow - c.Limits.SessionFloorLagMs) return false;
        c.State.RemoveSession(longestUnused.Value, session);
        c.State.Header.SessionFloorTime = Math.Max(c.State.Header.SessionFloorTime, session.GreatestIssuedAt);
        return true;
    }
}

/// <summary>The record that recognizes the repetition of a request.</summary>
internal enum OutcomePlace
{
    /// <summary>An outcome in the session of the client.</summary>
    Session,

    /// <summary>See <see cref="IdempotencyKeys"/>.</summary>
    Key,

    /// <summary>See <see cref="UsedSignatures"/>.</summary>
    Signatures,

    /// <summary>See <see cref="Renewals"/>.</summary>
    Renewal,
}
