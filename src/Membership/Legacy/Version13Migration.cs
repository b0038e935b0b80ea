using Membership.State;

namespace Membership.Legacy;

/// <summary>Copies the expiries in removals at the upgrade to state version 13, so that machines that are away at that moment keep them.</summary>
internal static class Version13Migration
{
    public static void Run(Draft state)
    {
        var removals = state.Tables.Joins.Removals.CopyRange((default, new(int.MaxValue, default)));

        // If several networks have recorded a node's expiry, the latest record wins.
        foreach (var (key, removal) in removals.OrderBy(static held => held.Value.Revision))
        {
            state.KeepExpiry(PairAndNetwork.Of(key), new(removal.MemberEnd, removal.MemberEndSetter));

            // If the pair is registered again, an admin may have changed the expiry since.
            if (!state.TryGetKeyHolder(key.Pair, out _)) state.KeepExpiry(new(key.Pair, NetworkId.Backbone), KeptExpiry.OfNode(removal.NodeEnd));
        }
    }
}
