using Membership.Collections;

namespace Membership.State;

/// <summary>The indexes that show how many stored outcomes each caller holds. They are derived from sessions and idempotency keys.</summary>
/// <remarks>A caller is the number of <see cref="SessionKey.Caller"/>. An amount is a sum of <see cref="StoredOutcome.Weight"/>.</remarks>
internal struct OutcomeShares
{
    /// <summary>The amounts in the sessions of nodes and of the admin tokens of networks.</summary>
    public OrderedMap<ulong, long> InSessions;

    /// <summary>The amounts of idempotency keys.</summary>
    public OrderedMap<ulong, long> InKeys;

    /// <summary>The callers with idempotency keys, except admins. The amount is negated, so that the greatest comes first.</summary>
    public OrderedMap<(long Negated, ulong Caller), Present> KeyHolders;

    /// <summary>The idempotency keys of each caller, by the revision of their last use.</summary>
    public OrderedMap<(ulong Caller, ulong Revision), Present> KeysByUse;

    /// <summary>The size of each caller's sessions, outcomes and idempotency keys.</summary>
    public OrderedMap<ulong, long> BytesByCaller;

    /// <summary>The sum of <see cref="BytesByCaller"/>.</summary>
    public long Bytes;

    public static long AmountOf(in OrderedMap<ulong, long> amounts, ulong caller) => amounts.TryGetValue(caller, out var amount) ? amount : 0;

    /// <summary>Returns the size of the sessions, outcomes and idempotency keys of admins, or of all other callers.</summary>
    public readonly long HeldByGroupOf(ActorKind kind)
    {
        var ofAdmins = AmountOf(BytesByCaller, SessionKey.First(ActorKind.Admin).Caller);
        return kind == ActorKind.Admin ? ofAdmins : Bytes - ofAdmins;
    }

    /// <summary>Returns the free room of a group. Admins and all other callers each have up to half of the limit, and together three quarters.</summary>
    public readonly long FreeFor(ActorKind kind, long limit) => Math.Min((limit / 2) - HeldByGroupOf(kind), limit - (limit / 4) - Bytes);

    public void AddKey(in SessionKey key, in KeyedOutcome keyed, EditMark mark)
    {
        KeysByUse = KeysByUse.Set((key.Caller, keyed.LastUseRevision), default, mark);
        CountKey(key, keyed.Weight, mark);
    }

    public void RemoveKey(in SessionKey key, in KeyedOutcome keyed, EditMark mark)
    {
        KeysByUse = KeysByUse.Remove((key.Caller, keyed.LastUseRevision), mark);
        CountKey(key, -keyed.Weight, mark);
    }

    public void CountInSessions(in SessionKey key, long change, long bytes, EditMark mark)
    {
        if (change != 0 && key.HasShare) Change(ref InSessions, key.Caller, change, mark);
        if (bytes != 0) CountBytes(key, bytes, mark);
    }

    private static long Change(ref OrderedMap<ulong, long> amounts, ulong caller, long change, EditMark mark)
    {
        var amount = AmountOf(amounts, caller) + change;
        amounts = amount == 0 ? amounts.Remove(caller, mark) : amounts.Set(caller, amount, mark);
        return amount;
    }

    private void CountBytes(in SessionKey key, long bytes, EditMark mark)
    {
        Change(ref BytesByCaller, key.Caller, bytes, mark);
        Bytes += bytes;
    }

    private void CountKey(in SessionKey key, int change, EditMark mark)
    {
        CountBytes(key, (long)change * RecordBytes.IdempotencyKey, mark);
        var amount = Change(ref InKeys, key.Caller, change, mark);
        if (key.Kind == ActorKind.Admin) return;
        if (amount != change) KeyHolders = KeyHolders.Remove((change - amount, key.Caller), mark);
        if (amount != 0) KeyHolders = KeyHolders.Set((-amount, key.Caller), default, mark);
    }
}
