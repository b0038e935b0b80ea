using System.Diagnostics;
using Membership.Mutations;

namespace Membership.Entries;

/// <summary>Whether the state can take a new request and its outcome.</summary>
/// <param name="Code"><see cref="Code.Ok"/>, or the error for the limit that was reached.</param>
/// <param name="Exemption">Why the request may run despite that limit. If it then fails, it still gets the limit's error.</param>
internal readonly record struct Capacity(Code Code, Exemption Exemption = Exemption.None)
{
    public static Capacity Available => new(Code.Ok);

    public bool IsDenied => Code != Code.Ok && Exemption == Exemption.None;

    /// <summary>Checks the limits on record counts, and then those on bytes. May evict old sessions and idempotency keys.</summary>
    public static Capacity Check(MutationContext c, in ProposalHeader header, Mutation? mutation, in OutcomeSlot slot) => slot.Place switch
    {
        OutcomePlace.Session => CheckSession(c, header, mutation, slot),
        OutcomePlace.Key => CheckKey(c, header, mutation, slot),
        OutcomePlace.Signatures => CheckSignature(c, header, mutation, slot),

        // A node has only one such record, and Renewals.Keep has checked that it fits.
        OutcomePlace.Renewal => Available,
        _ => throw new UnreachableException(),
    };

    /// <summary>Returns true when there is memory for this outcome. Beyond the limit, only a successful removal gets any.</summary>
    public bool CanStore(in Outcome outcome) => Code == Code.Ok || (Exemption == Exemption.Removal && outcome.IsOk);

    private static Capacity CheckSession(MutationContext c, in ProposalHeader header, Mutation? mutation, in OutcomeSlot slot)
    {
        if (!SessionLimits.HasRoomInShare(c, slot.Key, slot.Session, header.Settled)) return new(Code.TooManyUnsettled);
        if (SessionLimits.MakeRoom(c, header, mutation, slot) is var code and not Code.Ok) return new(code);
        return StateBudget.Check(c, header, mutation, slot);
    }

    private static Capacity CheckKey(MutationContext c, in ProposalHeader header, Mutation? mutation, in OutcomeSlot slot)
    {
        if (IdempotencyKeys.MakeRoom(c, slot.Key) is var code and not Code.Ok) return new(code);
        return StateBudget.Check(c, header, mutation, slot);
    }

    private static Capacity CheckSignature(MutationContext c, in ProposalHeader header, Mutation? mutation, in OutcomeSlot slot)
    {
        if (UsedSignatures.CheckRoom(c, header, slot.Session) is var code and not Code.Ok) return new(code);
        return new(SessionLimits.MakeRoom(c, header, mutation, slot));
    }
}

/// <summary>The reason why a request runs although its caller has no room for another outcome.</summary>
internal enum Exemption
{
    None,

    /// <summary>A renewal without an audit record is harmless to repeat, so its outcome is not stored.</summary>
    Renewal,

    /// <summary>A removal may use the reserve, but only if it finds something to remove.</summary>
    Removal,
}
