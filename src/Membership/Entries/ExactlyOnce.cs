using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership.Entries;

/// <summary>Applies each request once, by recognizing duplicates before a mutation runs and storing its outcome afterwards.</summary>
/// <remarks>Source: reference/retries.md. A request that is rejected here is not stored, and does not count as a use of its session.</remarks>
internal static class ExactlyOnce
{
    /// <summary>Returns the stored outcome for a duplicate, a rejection for a stale request, or null for a new request.</summary>
    /// <param name="c">The mutation's context.</param>
    /// <param name="header">The sender and the request id.</param>
    /// <param name="mutation">The mutation; null when it is unreadable.</param>
    /// <param name="slot">Where the outcome of a new request belongs.</param>
    public static Outcome? Deduplicate(MutationContext c, in ProposalHeader header, Mutation? mutation, out OutcomeSlot slot)
    {
        // Any request id may have been used in the client's session or by its latest renewal, wherever the outcome would go now.
        slot = FindSlot(c.State, PlaceOf(c.State, header, mutation), SessionKey.Of(header.Actor, header.RequestId.Client));
        if (slot.Session is { } session && FindStoredOutcome(c, session, header) is { } stored) return stored;
        if (Renewals.Find(c, header) is { } renewed) return renewed;

        if (slot.Place == OutcomePlace.Key && IdempotencyKeys.Find(c, slot.Key, header) is { } keyed) return keyed;
        if (slot.Place == OutcomePlace.Signatures)
        {
            slot = FindSlot(c.State, slot.Place, UsedSignatures.KeyOf(header.Actor));
            if (slot.Session is { } signatures && UsedSignatures.Find(c, signatures, header) is { } used) return used;
        }

        if (CheckNotStale(c, header, mutation, slot.Session) is var code and not Code.Ok) return new(code, c.Revision);
        return slot.Place == OutcomePlace.Renewal ? Renewals.FindLater(c, header) : null;
    }

    /// <summary>Stores the outcome of a new request. Sessions and idempotency keys also store rejections.</summary>
    public static void Store(MutationContext c, in ProposalHeader header, in OutcomeSlot slot, in Outcome outcome)
    {
        var stored = new StoredOutcome(header.Fingerprint, outcome.Revision, outcome.Code, outcome.Results) { Transaction = outcome.Transaction };
        switch (slot.Place)
        {
            case OutcomePlace.Key:
                IdempotencyKeys.Store(c, slot.Key, header, stored);
                break;
            case OutcomePlace.Signatures when outcome.IsOk:
                StoreSignature(c, slot.Key, header, slot.Session);
                break;
            case OutcomePlace.Renewal when outcome.IsOk:
                StoreRenewal(c, slot.Key, header, slot.Session, outcome);
                break;
            case OutcomePlace.Session:
                StoreInSession(c, slot.Key, header, slot.Session, stored);
                break;
        }
    }

    /// <summary>Returns true when neither the age of the request nor the version of its credential would refuse a new request.</summary>
    public static bool IsFreshAndCurrent(MutationContext c, in ProposalHeader header) => CheckFreshness(c, header) == Code.Ok && ActorGate.IsCurrent(c);

    /// <summary>Returns the request id that the events of a mutation show.</summary>
    public static RequestId ShownId(MutationContext c, RequestId id, Mutation mutation) =>
        mutation.ReturnsSecret && c.StateVersion >= StateVersions.Repetitions ? new(Client: 0, c.Revision) : id;

    private static OutcomePlace PlaceOf(Draft state, in ProposalHeader header, Mutation? mutation)
    {
        if (IdempotencyKeys.AreUsedBy(state, header)) return OutcomePlace.Key;
        if (UsedSignatures.AreUsedBy(state, header)) return OutcomePlace.Signatures;
        return Renewals.Keep(state, header, mutation) ? OutcomePlace.Renewal : OutcomePlace.Session;
    }

    private static OutcomeSlot FindSlot(Draft state, OutcomePlace place, in SessionKey key) => new(place, key, FindLive(state, key));

    private static Code CheckNotStale(MutationContext c, in ProposalHeader header, Mutation? mutation, Session? session)
    {
        if (CheckFreshness(c, header) is var code and not Code.Ok) return code;

        // A true copy of a request whose outcome has expired would be too old, so this one reuses the id with a later time, or with none.
        if (header.RequestId.Sequence < session?.ExpiredBelow) return Code.RequestSettled;
        if (!ActorGate.IsCurrent(c)) return Code.StaleCredential;
        return mutation?.HasStaleProof(c) is true ? Code.StaleCredential : Code.Ok;
    }

    private static void StoreInSession(MutationContext c, in SessionKey key, in ProposalHeader header, Session? existing, StoredOutcome stored)
    {
        // Only its age refuses the copy of a request whose outcome is gone. So the outcome of a request without a time stays as long as its session.
        if (header.IssuedAtMs is { } issuedAt && c.StateVersion >= StateVersions.RecentOutcomes)
            stored = stored with { ExpiresAfter = ExpiryOfOutcome(c, issuedAt) };
        var session = c.State.UseSession(key, existing);
        c.State.RaiseFloor(session, header.Settled + 1 ?? 0);
        c.State.AddOutcome(key, session, header.RequestId.Sequence, stored);
        c.State.RemoveExpiredOutcomes(session);
        CountUse(c, key, header, session);
    }

    private static void StoreSignature(MutationContext c, in SessionKey key, in ProposalHeader header, Session? existing)
    {
        var session = c.State.UseSession(key, existing);
        UsedSignatures.Store(c, header, session);
        CountUse(c, key, header, session);
    }

    // A renewal settles outcomes in the session of its client, but does not keep the session alive.
    private static void StoreRenewal(MutationContext c, in SessionKey key, in ProposalHeader header, Session? existing, in Outcome outcome)
    {
        Renewals.Store(c, header, outcome, ExpiryOfOutcome(c, header.IssuedAtMs!.Value));
        ClusterClock.OnSignedRequest(ref c.State.Header);
        if (existing is null || header.Settled is not { } settled || settled < existing.MinSequence) return;
        var session = c.State.UseSession(key, existing);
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
}

/// <summary>Where the outcome of a request is stored. It is looked up once and passed from step to step.</summary>
/// <param name="Place">The kind of record.</param>
/// <param name="Key">The key of the session or idempotency key.</param>
/// <param name="Session">The live session under this key; null when there is none yet.</param>
internal readonly record struct OutcomeSlot(OutcomePlace Place, SessionKey Key, Session? Session);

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
