using Membership.State;

namespace Membership.Mutations;

/// <summary>Refuses the changes of suspended callers. Every mutation and every step of a transaction passes here before its own checks.</summary>
internal static class SuspensionGate
{
    /// <summary>Applies a mutation, unless its caller is suspended.</summary>
    public static Code Apply(MutationContext c, Mutation mutation) => Refuses(c, mutation) ? Code.Suspended : mutation.Apply(c);

    // A network's admin suspends only a membership. The node keeps its other networks, its own values, and the right to replace a stolen key.
    private static bool Refuses(MutationContext c, Mutation mutation)
    {
        ref readonly var tables = ref c.State.Tables;
        if (tables.Suspensions.IsEmpty || mutation is RenewNode or RunTransaction) return false;
        if (c.Actor.Kind != ActorKind.Node) return tables.IsPausedToken(c.Actor);
        if (mutation is DeregisterNode) return tables.IsSuspendedAnywhere(c.Actor.Node);
        if (mutation is LeaveNetwork leave && tables.OnlyAwaitsApproval(leave.Network, c.Actor.Node)) return false;
        if (mutation.Subject.Network is { } network && tables.Networks.ContainsKey(network)) return tables.IsSuspended(network, c.Actor.Node);
        return tables.IsSuspended(c.Actor.Node);
    }
}
