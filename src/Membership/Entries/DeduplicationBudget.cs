using Membership.Legacy;
using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Divides the room of sessions, outcomes and idempotency keys. Since state version 11, this room lies beside that of lasting records.</summary>
/// <remarks>Source: reference/limits.md.</remarks>
internal static class DeduplicationBudget
{
    // The load of others shrinks each share. A caller that holds less than this part of the limit must not lose its keys to it.
    private const int SafePart = 512;

    /// <summary>Returns true when the caller may store another outcome. A caller at its share first gives up its old idempotency keys.</summary>
    public static bool TryMake(MutationContext c, in SessionKey key)
    {
        for (var removed = 0; !Has(c.State, key); removed++)
        {
            if (HeldBy(c.State, key) < c.State.Header.Limit.BytesMax / SafePart) return false;
            if (removed == IdempotencyKeys.RemovedForOneMax || !IdempotencyKeys.TryRemoveSpare(c.State, key)) return false;
        }

        return true;
    }

    /// <summary>Returns true when the caller holds less than its share.</summary>
    public static bool Has(Draft state, in SessionKey key) => state.Header.Limit.BytesMax == 0 || Has(state, key, reserve: 0);

    /// <summary>Returns true when the caller has room in the reserve for removals, which is a further eighth of the limit.</summary>
    public static bool HasReserve(Draft state, in SessionKey key) => Has(state, key, state.Header.Limit.BytesMax / 8);

    /// <summary>Returns the code for a caller without room. It tells a caller that holds its share from one that finds the room used up by others.</summary>
    public static Code RefusalOf(Draft state, in SessionKey key) => key.HasShare && HeldBy(state, key) > 0 ? Code.TooManySessions : Code.Overloaded;

    /// <summary>Returns true once a quarter of one group's budget is in use. It reads no records, so it needs no read scope.</summary>
    public static bool MayBeUnderPressure(MembershipState state) => state.Header.Limit.BytesMax is > 0 and var max && state.Tables.Shares.Bytes >= max / 8;

    /// <summary>Returns true when the caller has half of its share, or its group three quarters of its budget. The state machine does not use this.</summary>
    public static bool IsUnderPressure(MembershipState state, Actor caller)
    {
        var key = SessionKey.Of(caller, client: 0);
        var max = state.Header.Limit.BytesMax;
        var free = state.Tables.Shares.FreeFor(key.Kind, max);
        if (free <= max / 8) return true;
        return key.HasShare && !Share.Allows(2 * OutcomeShares.AmountOf(state.Tables.Shares.BytesByCaller, key.Caller), free);
    }

    private static bool Has(Draft state, in SessionKey key, long reserve)
    {
        var max = state.Header.Limit.BytesMax;
        if (Share.Allows(state.Tables.Shares.Bytes, (max / 2) - state.Tables.Shares.Bytes)) return true;
        var held = HeldBy(state, key);
        var free = reserve + state.Tables.Shares.FreeFor(key.Kind, max);
        if (state.StateVersion <= 11) return Version11Outcomes.IsWithinShare(key.Kind, held, free);
        return key.Kind switch
        {
            ActorKind.Admin => free > 0,

            // The keys of all new machines count as one caller, so they may have as much as remains free.
            ActorKind.Key => held < free,

            // A bulk job needs more than a small share. It may have as much as remains free of the first half of the room, which leaves the rest to others.
            _ => Share.Allows(held, free) || held < free - (max / 4),
        };
    }

    private static long HeldBy(Draft state, in SessionKey key) => OutcomeShares.AmountOf(state.Tables.Shares.BytesByCaller, key.Caller);
}
