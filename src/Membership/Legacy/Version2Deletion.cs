using Membership.State;

namespace Membership.Legacy;

/// <summary>Up to state version 2, deleting a network removes all its members in the same entry, however many there are.</summary>
internal static class Version2Deletion
{
    public static void RemoveMembersNow(Draft state, NetworkId deleted) => state.RemoveMembersOf(deleted, int.MaxValue);
}
