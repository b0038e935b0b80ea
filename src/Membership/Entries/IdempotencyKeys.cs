using Membership.Legacy;
using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Keeps the outcomes of requests with an idempotency key. They need no session and no settling, and last much longer than a session.</summary>
/// <remarks>Source: reference/retries.md.</remarks>
internal static class IdempotencyKeys
{
    // These numbers bound the work of one request. The first is above the weight of the largest transaction.
    public const int RemovedForOneMax = 128;
    private const int HoldersExaminedMax = 16;

    private static SessionKey Admins => SessionKey.First(ActorKind.Admin);

    /// <summary>Returns true when the request has a key. Before state version 5, such a request uses an ordinary session.</summary>
    public static bool AreUsedBy(Draft state, in ProposalHeader header) => header.RequestId.IsOfKey && state.StateVersion >= StateVersions.Transactions;

    /// <summary>Returns the outcome of an earlier request with this key; null when there is none.</summary>
    public static Outcome? Find(MutationContext c, in SessionKey key, in ProposalHeader header)
    {
        if (!c.State.Tables.KeyedOutcomes.TryGetValue(key, out var keyed)) return null;
        if (keyed.Outcome.Content != header.Fingerprint) return new(Code.RequestIdReused, c.Revision);

        // A repetition has its own time of issue, and the key must outlive that time, too. A recorded request or a former credential must not keep a key.
        if (c.StateVersion < StateVersions.Repetitions || ExactlyOnce.IsFreshAndCurrent(c, header)) Store(c, key, header, keyed.Outcome);
        return keyed.Outcome.ToRepeated();
    }

    /// <summary>Returns <see cref="Code.Ok"/> when the state can take another key.</summary>
    public static Code MakeRoom(MutationContext c, in SessionKey key)
    {
        RemoveOld(c.State, max: 2);
        if (c.StateVersion <= 8) return Version8IdempotencyKeys.CheckCapacity(c.State, key);
        return MakeRoomInShare(c.State, key);
    }

    public static void Store(MutationContext c, in SessionKey key, in ProposalHeader header, in StoredOutcome outcome)
    {
        c.State.PutKeyedOutcome(key, new(outcome, c.State.SessionNow, c.Revision));
        if (header.IssuedAt is not null) ClusterClock.OnSignedRequest(ref c.State.Header);
    }

    /// <summary>Removes up to <paramref name="max"/> keys that have reached their lifetime, or that exceed the number of kept keys.</summary>
    public static void RemoveOld(Draft state, int max)
    {
        while (max-- > 0 && FindEnded(state) is { } key) Remove(state, key);
    }

    /// <summary>Removes the oldest key of a caller, if this key may end early.</summary>
    public static bool TryRemoveSpare(Draft state, in SessionKey key)
    {
        if (FindSpare(state, key.Caller) is not { } oldest) return false;
        Remove(state, oldest);
        return true;
    }

    /// <summary>Returns the age up to which every key is kept, because a copy of its request could still be fresh.</summary>
    public static long AgeMin(Limits limits) => limits.SessionTtlMs + limits.FreshnessAheadMs;

    // A caller at its limit gives up its own oldest keys. No caller needs the room of admins, and admins do not need the room of others.
    private static Code MakeRoomInShare(Draft state, in SessionKey key)
    {
        var (limits, ofAdmins) = (state.Limits, SessionLimits.CountOfActor(state.Tables.KeyedOutcomes, Admins));
        if (key.Kind == ActorKind.Admin) return ofAdmins < limits.SessionsMax ? Code.Ok : Code.Overloaded;
        for (var removed = 0; AmountOf(state, key) >= SessionLimits.LimitOf(limits, key.Kind); removed++)
        {
            if (removed == RemovedForOneMax || !TryRemoveSpare(state, key)) return Code.TooManySessions;
        }

        return state.Tables.KeyedOutcomes.Count - ofAdmins < limits.SessionsMax ? Code.Ok : Code.Overloaded;
    }

    private static SessionKey? FindEnded(Draft state)
    {
        if (!state.Tables.KeyedByUse.TryGetFirst(out var oldest)) return null;
        var (limits, age) = (state.Limits, AgeOf(state, oldest.Value));
        var isCrowded = state.Tables.KeyedWeight > StateBudget.KeysKept(state);
        if (state.StateVersion <= 8) return Version8IdempotencyKeys.HasExpired(limits, age, isCrowded) ? oldest.Value : null;
        if (age > limits.IdempotencyKeyTtlMs) return oldest.Value;
        return isCrowded && age > AgeMin(limits) ? FindSurplus(state) : null;
    }

    // Among nodes and tokens, the callers with the most keys lose theirs first. A caller with no more than an equal part loses none.
    private static SessionKey? FindSurplus(Draft state)
    {
        var (kept, ofAdmins) = (StateBudget.KeysKept(state), AmountOf(state, Admins));
        if (ofAdmins > kept && FindSpare(state, Admins.Caller) is { } own) return own;
        if (state.Tables.KeyedWeight - ofAdmins <= kept) return null;

        var (holders, examined) = (state.Tables.Shares.KeyHolders, 0);
        foreach (var ((negated, caller), _) in holders)
        {
            if (examined++ == HoldersExaminedMax || -negated * holders.Count <= kept) break;
            if (FindSpare(state, caller) is { } spare) return spare;
        }

        return null;
    }

    // Returns the oldest key of a caller, if this key may end early.
    private static SessionKey? FindSpare(Draft state, ulong caller)
    {
        var keys = state.Tables.Shares.KeysByUse.Between((caller, 0), (caller + 1, 0)).GetEnumerator();
        return keys.MoveNext() && state.Tables.KeyedByUse.TryGetValue(keys.Current.Key.Revision, out var key) && AgeOf(state, key) > AgeMin(state.Limits) ? key : null;
    }

    private static long AgeOf(Draft state, in SessionKey key) => state.Tables.KeyedOutcomes.TryGetValue(key, out var keyed) ? state.SessionNow - keyed.LastUse : 0;

    private static long AmountOf(Draft state, in SessionKey key) => OutcomeShares.AmountOf(state.Tables.Shares.InKeys, key.Caller);

    private static void Remove(Draft state, in SessionKey key)
    {
        var keyed = state.Tables.KeyedOutcomes.Get(key);
        state.RemoveKeyedOutcome(key, keyed);
    }
}
