using System.Collections.Immutable;
using Membership.State;

namespace Membership.Web.Page;

/// <summary>The fields by which the dashboard filters, sorts and counts a member. <paramref name="ExpiresAt"/> ignores the lease.</summary>
internal readonly record struct ScannedMember(NodeId Node, Role Role, ImmutableArray<string> Tags, bool IsSuspended, long? ExpiresAt, uint LifetimeS)
{
    public static ImmutableArray<string> Statuses { get; } = ["active", "suspended", "expiring", "ephemeral", "untagged"];

    public bool HasStatus(string status) => status switch
    {
        "active" => !IsSuspended,
        "suspended" => IsSuspended,
        "expiring" => ExpiresAt is not null,
        "ephemeral" => LifetimeS > 0,
        "untagged" => Tags.IsEmpty,
        _ => false,
    };
}

/// <summary>Reads the live members of a network without allocating per member. Every node is a member of the backbone.</summary>
internal sealed class MemberScan(MembershipState state, NetworkId network)
{
    private readonly NodeId _heir = state.Tables.HeirOf(network);

    public IEnumerable<ScannedMember> All()
    {
        foreach (var node in StoredIds())
        {
            if (Find(node) is { } member) yield return member;
        }
    }

    public ScannedMember? Find(NodeId node)
    {
        ref readonly var tables = ref state.Tables;
        var member = new Member(Role.None, 0, 0, []);
        var isLive = network.IsBackbone ? tables.HasNode(node) : tables.TryGetMember(network, node, _heir, out member);
        if (!isLive) return null;

        if (!tables.Ends.Nodes.TryGetValue(node, out var nodeEnd)) nodeEnd = StoredNodeExpiry.None;
        var expiresAt = ClusterClock.DateOf(state.Header, Math.Min(nodeEnd.Fixed, tables.Ends.OwnEndOf(network, node)));
        return new(node, member.Role, member.Tags, tables.IsSuspended(network, node), expiresAt, nodeEnd.LifetimeS);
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
