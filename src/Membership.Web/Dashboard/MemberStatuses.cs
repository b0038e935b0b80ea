using Membership.Client;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>Reads <see cref="MemberInfo.Status"/> from the tables, because a scan cannot afford a query result per member.</summary>
internal static class MemberStatuses
{
    /// <summary>In the backbone, a node takes the status of a membership that is not active, so that the node table shows it.</summary>
    public static MemberStatus StatusOf(this in Tables t, NetworkId network, NodeId node)
    {
        if (t.Suspensions.IsEmpty && t.Machines.Due.IsEmpty) return MemberStatus.Active;
        if (network.IsBackbone) return StatusOfNode(t, node);
        if (t.IsSuspended(network, node)) return t.OnlyAwaitsApproval(network, node) ? MemberStatus.Waiting : MemberStatus.Suspended;
        return t.Machines.AwaitsSteps(network, node) ? MemberStatus.Enrolling : MemberStatus.Active;
    }

    /// <summary>Returns the members of all networks that wait for approval, ordered by node, in one pass over the suspensions.</summary>
    public static IEnumerable<NodeNetworkKey> WaitingMembers(this MembershipState state)
    {
        foreach (var (member, _) in state.Tables.Suspensions.From(default))
        {
            if (state.Tables.OnlyAwaitsApproval(member.Network, member.Node) && state.Tables.IsLive(member)) yield return member;
        }
    }

    /// <summary>Returns false for a stored member that has expired, or whose network was deleted.</summary>
    public static bool IsLive(this in Tables t, NodeNetworkKey member) =>
        t.Networks.ContainsKey(member.Network) && !t.Ends.IsExpired(member.Network, member.Node);

    public static string ToText(this MemberStatus status) => status switch
    {
        MemberStatus.Waiting => "waiting",
        MemberStatus.Enrolling => "enrolling",
        MemberStatus.Suspended => "suspended",
        _ => "active",
    };

    private static MemberStatus StatusOfNode(in Tables t, NodeId node)
    {
        if (t.IsSuspended(node)) return MemberStatus.Suspended;
        var (from, to) = Ranges.OfNode(node);
        var status = MemberStatus.Active;
        foreach (var (member, _) in t.Suspensions.Between(from, to))
        {
            if (!t.IsLive(member)) continue;
            if (t.AwaitsApproval(member.Network, node)) return MemberStatus.Waiting;
            status = MemberStatus.Suspended;
        }

        if (status != MemberStatus.Active) return status;
        foreach (var (member, _) in t.Machines.Due.Between(from, to))
        {
            if (t.Machines.AwaitsSteps(member.Network, node) && t.IsLive(member)) return MemberStatus.Enrolling;
        }

        return MemberStatus.Active;
    }
}
