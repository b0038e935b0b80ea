using Membership.Legacy;
using Membership.Mutations;
using Membership.State;

namespace Membership.Entries;

/// <summary>Refuses requests for which the state has no room. As the state fills, it first refuses the growth of nodes and networks, and last the removals.</summary>
/// <remarks>Source: reference/limits.md. A refusal is not stored, because its outcome would need room, too.</remarks>
internal static class StateBudget
{
    /// <summary>Checks the state size limit, and then the caller's deduplication memory. One request can exceed a limit by its own size.</summary>
    public static Capacity Check(MutationContext c, in ProposalHeader header, Mutation? mutation, in OutcomeSlot slot)
    {
        if (c.State.Header.Limit.BytesMax == 0) return Capacity.Available;
        if (CheckSize(c, header, mutation, slot.Session) is var size and not Code.Ok) return new(size);
        if (c.StateVersion < StateVersions.Shares) return Capacity.Available;
        if (ReplacesOutcome(header, mutation, slot.Session)) return Capacity.Available;
        if (DeduplicationBudget.TryMake(c, slot.Key)) return Capacity.Available;
        return new(DeduplicationBudget.RefusalOf(c.State, slot.Key), ExemptionOf(c.State, mutation, slot.Key));
    }

    /// <summary>Returns the number of idempotency keys of admins, and of all other callers, above which the oldest ones end early.</summary>
    /// <remarks>In a full state, keys must not occupy the reserve for a day.</remarks>
    public static long KeysKept(Draft state) => state.Header.Limit.BytesMax is > 0 and var max
        ? Math.Min(state.Limits.IdempotencyKeysKept, max / (state.Tables.LimitedBytes(state.Header) < max ? 8 : 64) / RecordBytes.IdempotencyKey)
        : state.Limits.IdempotencyKeysKept;

    /// <summary>Returns true when a request needs no extra deduplication memory, because it settles an earlier outcome.</summary>
    public static bool ReplacesOutcome(in ProposalHeader header, Mutation? mutation, Session? session)
    {
        if (mutation is RunTransaction { Steps.Length: > 1 } || header.RequestId.IsOfKey) return false;
        return session is not null && session.Outcomes.TryGetFirst(out var oldest) && oldest.Key <= header.Settled;
    }

    private static Code CheckSize(MutationContext c, in ProposalHeader header, Mutation? mutation, Session? session)
    {
        var (max, bytes) = (c.State.Header.Limit.BytesMax, c.State.Tables.LimitedBytes(c.State.Header));
        if (bytes < max / 2) return Code.Ok;

        var (need, part) = (NeedOf(c.State, mutation), max / 16);
        if (need == CapacityNeed.Growth && bytes >= (c.Actor.IsAdmin ? max : max - 2 * part)) return Code.StateFull;
        if (c.StateVersion <= 10 && need > CapacityNeed.Removal && Version10Capacity.RejectsKey(c, header.RequestId)) return Code.Overloaded;

        // The reserve lies above the size that the state had when it got its limit, which can be more than the limit.
        var parts = (need == CapacityNeed.Removal ? 3 : 1) + (c.Actor.IsAdmin ? 1 : 0);
        if (bytes < Math.Max(max, c.State.Header.BytesAtLimit) + parts * part) return Code.Ok;
        if (need > CapacityNeed.Outcome) return Code.StateFull;
        if (c.StateVersion <= 10) return Version10Capacity.CheckOutcomeInFullState(header, mutation, session);
        return Code.Ok;
    }

    private static Exemption ExemptionOf(Draft state, Mutation? mutation, in SessionKey key)
    {
        if (mutation is RenewNode { IsAnnotated: false }) return Exemption.Renewal;
        if (NeedOf(state, mutation) != CapacityNeed.Removal) return Exemption.None;
        return DeduplicationBudget.HasReserve(state, key) ? Exemption.Removal : Exemption.None;
    }

    // An unreadable mutation only stores its rejection.
    private static CapacityNeed NeedOf(Draft state, Mutation? mutation) => mutation?.NeedIn(state) ?? CapacityNeed.Outcome;
}
