using Membership.Entries;
using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary>In state versions 9 and 10, outcomes and idempotency keys count towards the state size limit.</summary>
internal static class Version10Capacity
{
    /// <summary>Returns true when a request has an idempotency key, and such keys already take too much of the state.</summary>
    public static bool RejectsKey(MutationContext c, RequestId id)
    {
        var sixteenths = c.Actor.IsAdmin ? 8 : 6;
        return id.IsOfKey && c.State.Tables.KeyedBytes >= sixteenths * (c.State.Header.Limit.BytesMax / 16);
    }

    /// <summary>Once the reserve is used up, an outcome can only take the place of another.</summary>
    public static Code CheckOutcomeInFullState(in ProposalHeader header, Mutation? mutation, Session? session) =>
        StateBudget.ReplacesOutcome(header, mutation, session) ? Code.Ok : Code.Overloaded;
}
