using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Keeps the outcomes of requests with an idempotency key. They need no session and no settling, and last much longer than a session.</summary>
/// <remarks>Source: command specification, section 5.</remarks>
internal static class IdempotencyKeys
{
    /// <summary>Returns true when the request has a key. Before state version 5, such a request uses an ordinary session.</summary>
    public static bool AreUsedBy(Draft state, in ProposalHeader header) => header.RequestId.IsOfKey && state.Header.StateVersion >= StateVersions.Transactions;

    /// <summary>Returns the outcome of an earlier request with this key; null when there is none.</summary>
    public static Outcome? Find(MutationContext c, in SessionKey key, in ProposalHeader header)
    {
        if (!c.State.Tables.KeyedOutcomes.TryGetValue(key, out var keyed)) return null;
        if (keyed.Outcome.Content != header.Fingerprint) return new(Code.RequestIdReused, c.Revision);

        // A repetition has its own time of issue, and the key must outlive that time, too. A recorded request or a former credential must not keep a key.
        if (c.State.Header.StateVersion < StateVersions.Repetitions || ExactlyOnce.IsFreshAndCurrent(c, header)) Store(c, key, header, keyed.Outcome);
        return keyed.Outcome.ToRepeated();
    }

    /// <summary>Returns <see cref="Code.Ok"/> when the state can take another key.</summary>
    public static Code MakeRoom(MutationContext c, in SessionKey key)
    {
        RemoveOld(c.State, max: 2);
        var keyed = c.State.Tables.KeyedOutcomes;
        if (key.Kind != ActorKind.Admin && ExactlyOnce.CountOfActor(keyed, key) >= ExactlyOnce.LimitOf(c.Limits, key.Kind)) return Code.TooManySessions;
        return keyed.Count < c.Limits.SessionsMax ? Code.Ok : Code.Overloaded;
    }

    public static void Store(MutationContext c, in SessionKey key, in ProposalHeader header, in StoredOutcome outcome)
    {
        c.State.PutKeyedOutcome(key, new(outcome, c.State.SessionNow, c.Revision));
        if (header.IssuedAt is not null) ClusterClock.OnSignedRequest(ref c.State.Header);
    }

    /// <summary>Removes up to <paramref name="max"/> keys that have reached their lifetime, or that exceed the number of kept keys.</summary>
    public static void RemoveOld(Draft state, int max)
    {
        var limits = state.Limits;
        while (max-- > 0 && state.Tables.KeyedByUse.TryGetFirst(out var oldest))
        {
            state.Tables.KeyedOutcomes.TryGetValue(oldest.Value, out var keyed);
            var isCrowded = state.Tables.KeyedWeight > limits.IdempotencyKeysKept || StateRoom.IsShortForKeys(state);

            // Even in a crowded state, a key stays until no copy of its request is fresh.
            var lifetime = isCrowded ? limits.SessionTtlMs + limits.FreshnessAheadMs : limits.IdempotencyKeyTtlMs;
            if (state.SessionNow - keyed.LastUse <= lifetime) return;
            state.RemoveKeyedOutcome(oldest.Value, keyed);
        }
    }
}
