using Membership.Entries;
using Membership.State;

namespace Membership.Legacy;

/// <summary>In state versions 5 to 8, all callers share one pool of idempotency keys, and the oldest key is evicted first.</summary>
internal static class Version8IdempotencyKeys
{
    public static Code CheckCapacity(Draft state, in SessionKey key)
    {
        var keys = state.Tables.KeyedOutcomes;
        if (key.Kind != ActorKind.Admin && SessionLimits.CountOfActor(keys, key) >= SessionLimits.LimitOf(state.Limits, key.Kind)) return Code.TooManySessions;
        return keys.Count < state.Limits.SessionsMax ? Code.Ok : Code.Overloaded;
    }

    public static bool HasExpired(Limits limits, long age, bool isCrowded) => age > (isCrowded ? IdempotencyKeys.AgeMin(limits) : limits.IdempotencyKeyTtlMs);
}
