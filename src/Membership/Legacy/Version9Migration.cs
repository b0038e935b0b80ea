using Membership.State;

namespace Membership.Legacy;

/// <summary>Converts expiries from running time to dates at the upgrade to state version 9.</summary>
internal static class Version9Migration
{
    // Each expiry keeps the date that it shows. Earlier versions did not store who set an expiry, so no node may lift one of them.
    public static void Run(Draft state)
    {
        var (offset, grace) = (state.Now - state.Header.RunningTime, state.Header.RenewalWait);
        foreach (var (node, end) in state.Tables.Ends.CopyNodes())
        {
            var renewed = ExpiryTables.Move(end.Renewed, end.Renewed > state.Header.RunningTime ? offset + grace : offset);
            state.PutNodeEnd(node, new(ExpiryTables.Move(end.Fixed, offset), end.LifetimeS, renewed) { LifetimeMaxS = end.LifetimeS });
        }

        foreach (var ((node, network), end) in state.Tables.Ends.CopyMembers()) state.PutMemberEnd(network, node, new(ExpiryTables.Move(end.Time, offset)));
    }
}
