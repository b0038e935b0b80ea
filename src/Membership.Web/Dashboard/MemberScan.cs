using System.Collections.Immutable;
using Membership.Client;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>The fields by which the dashboard filters, sorts and counts a member. <paramref name="ExpiresAt"/> ignores the lease.</summary>
internal readonly record struct ScannedMember(NodeId Node, Role Role, ImmutableArray<string> Tags, MemberStatus Status, long? ExpiresAt, uint LifetimeS)
{
    public static ImmutableArray<string> Statuses { get; } = ["active", "waiting", "enrolling", "suspended", "expiring", "ephemeral", "overdue", "untagged"];

    /// <summary>The revision of the join, or the node's id in the backbone.</summary>
    public ulong JoinOrder { get; init; }

    /// <summary>The time at which the lease lapses, in Unix ms; null without a lease.</summary>
    public long? LeaseEnd { get; init; }

    /// <summary>True when the node has not renewed for half its lease.</summary>
    public bool IsOverdue { get; init; }

    public bool IsActive => Status == MemberStatus.Active && !IsOverdue;

    public bool HasStatus(string status) => status switch
    {
        "active" => IsActive,
        "waiting" => Status == MemberStatus.Waiting,
        "enrolling" => Status == MemberStatus.Enrolling,
        "suspended" => Status == MemberStatus.Suspended,
        "expiring" => ExpiresAt is not null,
        "ephemeral" => LifetimeS > 0,
        "overdue" => IsOverdue,
        "untagged" => Tags.IsEmpty,
        _ => false,
    };
}

/// <summary>Reads the live members of a network without allocating per member. Every node is a member of the backbone.</summary>
internal sealed class MemberScan(MembershipState state, NetworkId network)
{
    private readonly NodeId _heir = state.Tables.HeirOf(network);

    public IEnumerable<ScannedMember> All() => FindAll(Stored().Select(static member => member.Node));

    /// <summary>Returns the members that may have a status, if that needs no lookup of every member; otherwise null.</summary>
    public IEnumerable<ScannedMember>? CandidatesFor(string? status) => status switch
    {
        "overdue" when network.IsBackbone => FindAll(state.OverdueNodes()),
        "waiting" => FindAll(state.WaitingMembers().Select(static member => member.Node).Distinct()),
        _ => null,
    };

    public ScannedMember? Find(NodeId node)
    {
        ref readonly var tables = ref state.Tables;
        var member = new Member(Role.None, 0, node.Value, []);
        var isLive = network.IsBackbone ? tables.HasNode(node) : tables.TryGetMember(network, node, _heir, out member);
        if (!isLive) return null;

        if (!tables.Ends.Nodes.TryGetValue(node, out var nodeEnd)) nodeEnd = StoredNodeExpiry.None;
        var expiresAt = ClusterClock.DateOf(state.Header, Math.Min(nodeEnd.Fixed, tables.Ends.OwnEndOf(network, node)));
        return new(node, member.Role, member.Tags, tables.StatusOf(network, node), expiresAt, nodeEnd.LifetimeS)
        {
            JoinOrder = member.JoinRevision,
            LeaseEnd = ClusterClock.DateOf(state.Header, nodeEnd.Renewed),
            IsOverdue = state.IsOverdue(nodeEnd),
        };
    }

    public IEnumerable<ScannedMember> FindAll(IEnumerable<NodeId> nodes)
    {
        foreach (var node in nodes)
        {
            if (Find(node) is { } member) yield return member;
        }
    }

    /// <summary>Returns the stored members in join order, even expired ones.</summary>
    public IEnumerable<(NodeId Node, ulong JoinOrder)> Stored()
    {
        if (network.IsBackbone)
        {
            foreach (var (node, _) in state.Tables.Nodes.From(default)) yield return (node, node.Value);
            yield break;
        }

        var (from, to) = Ranges.ByJoin(network);
        foreach (var (join, node) in state.Tables.MembersByJoin.Between(from, to)) yield return (node, join.JoinRevision);
    }
}
