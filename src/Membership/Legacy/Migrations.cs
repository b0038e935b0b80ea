using Membership.State;

namespace Membership.Legacy;

/// <summary>Upgrades the state version, and converts the records that earlier versions wrote.</summary>
internal static class Migrations
{
    public static void Upgrade(Draft state, uint target)
    {
        var current = state.StateVersion;
        if (Reaches(2)) Version2Migration.Run(state);
        if (Reaches(5)) state.Header.ChangesKnownSince = state.Header.Revision;
        if (Reaches(9)) Version9Migration.Run(state);

        // Subscriptions need transactions, so a new cluster that upgrades from version 1 in one step has delivered nothing.
        if (Reaches(11) && current >= StateVersions.Transactions) state.Header.FormerDeliveryIdsUntil = state.Header.Revision;
        if (Reaches(12)) Version12Migration.Run(state);
        if (Reaches(13)) Version13Migration.Run(state);
        if (Reaches(14)) Version14Migration.Run(state);
        if (Reaches(15)) Version15Migration.Run(state);
        state.Header.StateVersion = target;
        state.Tables.Ends.Follow(state.Header);

        bool Reaches(uint version) => current < version && version <= target;
    }
}
