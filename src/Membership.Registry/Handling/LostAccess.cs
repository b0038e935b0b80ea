using Membership.Queries;
using Membership.State;

namespace Membership.Registry.Handling;

/// <summary>Finds out whether a kept state would show a caller a network, or a part of it, that the caller may no longer see.</summary>
internal static class LostAccess
{
    /// <summary>Returns true when the caller has lost its view of a network, a role in it, or the sight of some members.</summary>
    /// <param name="kept">The earlier state.</param>
    /// <param name="present">The present state.</param>
    /// <param name="caller">The caller; null for an anonymous one.</param>
    /// <param name="named">The network that the query names; null to check all networks of the calling node.</param>
    /// <param name="access">Determines who may see a network that is not open.</param>
    public static bool Between(MembershipState kept, MembershipState present, Actor? caller, NetworkId? named, DirectoryAccess access)
    {
        if (caller is { IsAdmin: true } || kept.Revision == present.Revision) return false;
        var (before, now, admin) = (new Viewer(kept, caller, access), new Viewer(present, caller, access), new Viewer(present, Actor.Admin()));
        var node = caller?.Node ?? NodeId.Nobody;
        return named is { } network ? IsLost(network) : before.GetNode(node).Answer?.Networks.Any(IsLost) is true;

        // A list may end although its network was deleted in the meantime.
        bool IsLost(NetworkId id) => admin.MaySee(id) && ((before.MaySee(id) && !now.MaySee(id)) || RoleIn(now, id) < RoleIn(before, id) || SeesLess(id));

        bool SeesLess(NetworkId id) => !Peering.SightOf(present.Tables, id, node).Covers(Peering.SightOf(kept.Tables, id, node));

        Role RoleIn(Viewer viewer, NetworkId id) => viewer.GetMemberRole(id, node).Answer is { IsSuspended: false } held ? held.Role : Role.None;
    }
}
