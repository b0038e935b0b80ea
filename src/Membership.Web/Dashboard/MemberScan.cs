using System.Collections.Immutable;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>The fields by which the dashboard filters, sorts and counts a member. <paramref name="ExpiresAt"/> ignores the lease.</summary>
internal readonly record struct ScannedMember(NodeId Node, Role Role, ImmutableArray<string> Tags, bool IsSuspended, long? ExpiresAt, uint LifetimeS)
{
    public static ImmutableArray<string> Statuses { get; } = ["active", "suspended", "expiring", "ephemeral", "overdue", "untagged"];

    /// <summary>The time at which the lease lapses, in Unix ms; null without a lease.</summary>
    public long? LeaseEnd { get; init; }

    /// <summary>True when the node has not renewed for half its lease.</summary>
    public bool IsOverdue { get; init; }

    public bool HasStatus(string status) => status switch
    {
        "active" => !IsSuspended && !IsOverdue,
        "suspended" => IsSuspended,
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

    public IEnumerable<ScannedMember> All() => FindAll(StoredIds());

    /// <summary>Returns the members that may have a status. In the backbone, finding the overdue ones needs no lookup of every node.</summary>
    public IEnumerable<ScannedMember> CandidatesFor(string? status) => network.IsBackbone && status == "overdue" ? FindAll(state.OverdueNodes()) : All();

    public ScannedMember? Find(NodeId node)
    {
        ref readonly var tables = ref state.Tables;
        var member = new Member(Role.None, 0, 0, []);
        var isLive = network.IsBackbone ? tables.HasNode(node) : tables.TryGetMember(network, node, _heir, out member);
        if (!isLive) return null;

        if (!tables.Ends.Nodes.TryGetValue(node, out var nodeEnd)) nodeEnd = StoredNodeExpiry.None;
        var expiresAt = ClusterClock.DateOf(state.Header, Math.Min(nodeEnd.Fixed, tables.Ends.OwnEndOf(network, node)));
        return new(node, member.Role, member.Tags, tables.IsSuspended(network, node), expiresAt, nodeEnd.LifetimeS)
        {
            LeaseEnd = ClusterClock.DateOf(state.Header, nodeEnd.Renewed),
            IsOverdue = state.IsOverdue(nodeEnd),
        };
    }

    private IEnumerable<ScannedMember> FindAll(IEnumerable<NodeId> nodes)
    {
        foreach (var node in nodes)
        {
            if (Find(node) is { } member) yield return member;
        }
    }

    private IEnumerable<NodeId> StoredIds()
    {
        if (network.IsBackbone)
        {
            foreach (var (node, _) in state.Tables.Nodes.From(default)) yield return node;
            yield break;
        }

        var (from, to) = Ranges.ByJoin(network);
        foreach (var (_, node) in state.Tables.MembersByJoin.Between(from, to)) yield return node;
    }
}
