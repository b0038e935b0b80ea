using Membership.Mutations;
using Membership.State;

namespace Membership.Legacy;

/// <summary>In state version 12, a guest's tokens survive if the caller that removes it is not a guest.</summary>
internal static class Version12Tokens
{
    public static bool EndWithDeparture(MutationContext c, NetworkId network, NodeId node)
    {
        if (c.State.Tables.HaveTokensExpired(network, node) || c.State.Tables.IsSuspended(network, node)) return true;
        if (Guest.EndOf(c, network, node) == ExpiryTables.Never) return false;
        return Guest.EndOfActor(c, network) != ExpiryTables.Never;
    }
}
