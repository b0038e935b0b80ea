using Membership.State;

namespace Membership.Mutations;

/// <summary>Renews the lease of a machine whose enrolment was rejected as suspended. This is the only rejection that changes a record.</summary>
/// <remarks>An agent that restarts while suspended does nothing but enrol, and its node must still exist when an admin resumes it.</remarks>
internal static class SuspendedEnrolment
{
    /// <summary>Call this after a rejected transaction has been rolled back.</summary>
    public static void Renew(MutationContext c, Mutation? mutation, in Outcome outcome)
    {
        if (outcome.Code != Code.Suspended || c.StateVersion < StateVersions.SuspendedEnrolments) return;
        if (mutation is RunTransaction all && outcome.Transaction?.FailedStep is { } step) mutation = all.Steps[step].Mutation;
        if (mutation is not EnrolNode { PublicKey: var key }) return;

        // A suspended caller gets the same code before anything has checked its right to this key.
        if (!c.Actor.IsAdmin && !c.Actor.Holds(key)) return;
        if (!c.State.TryGetKeyHolder(key, out var holder) || !c.State.Tables.HasNode(holder.Node)) return;
        RenewNode.Renew(c, holder.Node, c.State.EndOfNode(holder.Node));
    }
}
