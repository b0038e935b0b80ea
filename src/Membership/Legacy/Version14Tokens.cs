using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary>Up to state version 14, a member's tokens survive its demotion and some of its departures.</summary>
internal static class Version14Tokens
{
    /// <summary>Returns true when the tokens of a member end with its present departure.</summary>
    public static bool EndWithDeparture(MutationContext c, NetworkId network, NodeId node)
    {
        if (c.StateVersion < StateVersions.Guests) return false;
        if (c.State.Tables.HaveTokensExpired(network, node) || c.State.Tables.IsSuspended(network, node)) return true;
        var isRemoved = c.Actor.Kind != ActorKind.System && !c.Actor.Is(node);
        if (isRemoved && c.StateVersion >= StateVersions.RemovedTokens) return true;
        if (Guest.EndOf(c, network, node) == ExpiryTables.Never) return false;
        return c.StateVersion >= StateVersions.KeptExpiries || Guest.EndOfActor(c, network) != ExpiryTables.Never;
    }
}
