using System.Globalization;
using Membership.Client;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>A row's place in a sort order. An empty <paramref name="Text"/> sorts last, and <paramref name="Tie"/> orders rows with equal texts.</summary>
internal readonly record struct SortKey(long Rank, string Text, ulong Tie, NodeId Node)
{
    public static int Compare(SortKey one, SortKey other)
    {
        if (one.Rank != other.Rank) return one.Rank.CompareTo(other.Rank);
        if ((one.Text.Length == 0) != (other.Text.Length == 0)) return other.Text.Length.CompareTo(one.Text.Length);
        var byText = StringComparer.OrdinalIgnoreCase.Compare(one.Text, other.Text);
        return byText != 0 ? byText : one.Tie.CompareTo(other.Tie);
    }

    /// <summary>Reads a place for comparisons. It has no node.</summary>
    public static SortKey? Parse(string? position)
    {
        if (position?.Split(':', 3) is not [var first, var second, var text]) return null;
        if (!long.TryParse(first, CultureInfo.InvariantCulture, out var rank)) return null;
        return ulong.TryParse(second, CultureInfo.InvariantCulture, out var tie) ? new(rank, text, tie, NodeId.Nobody) : null;
    }

    public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Rank}:{Tie}:{Text}");
}

/// <summary>The sort orders of the member table. By default, members are ordered by name, and those without one follow in join order.</summary>
internal sealed class MemberOrder(MembershipState state, NetworkId network, AllocatedNumbers numbers)
{
    public SortKey KeyOf(ScannedMember member, string? column)
    {
        if (column == "external") return new(0, state.Tables.Nodes.Get(member.Node).ExternalId, member.JoinOrder, member.Node);
        var rank = column switch
        {
            "address" => AddressNumberOf(member.Node) ?? long.MaxValue,
            "role" => -(long)member.Role,
            "numbers" => numbers.Of(member.Node).FirstOrDefault().Number ?? long.MaxValue,
            "seen" => state.LastSeen(member.Node) ?? 0,
            "expiry" => Math.Min(member.ExpiresAt ?? long.MaxValue, LeaseRankOf(member)),
            "status" => member switch { { IsOverdue: true } => 0, { Status: MemberStatus.Active } => long.MaxValue, _ => (long)member.Status },
            _ => 0,
        };
        return Names.Find(state.Tables, network, member.Node) is { } name
            ? new(rank, name.Name, name.Network.Value, member.Node)
            : new(rank, "", member.JoinOrder, member.Node);
    }

    /// <summary>Returns all members in the default order, from the indexes. The work follows the number of rows that the caller reads.</summary>
    public IEnumerable<SortKey> ByName()
    {
        foreach (var (name, node) in state.Tables.Machines.ByName.From(new("", default)))
        {
            var isListed = network.IsBackbone ? Names.Find(state.Tables, network, node) == name : name.Network == network && IsLive(node);
            if (isListed) yield return new(0, name.Name, name.Network.Value, node);
        }

        foreach (var (node, joinOrder) in new MemberScan(state, network).Stored())
        {
            if (Names.Find(state.Tables, network, node) is null && IsLive(node)) yield return new(0, "", joinOrder, node);
        }
    }

    // A healthy lease sorts between the dates and "never", so that its row does not move at each renewal.
    private static long LeaseRankOf(ScannedMember member) => member switch
    {
        { LeaseEnd: { } end, IsOverdue: true } => end,
        { LifetimeS: > 0 } => long.MaxValue - 1,
        _ => long.MaxValue,
    };

    private bool IsLive(NodeId node) => network.IsBackbone ? !state.Tables.Ends.IsExpired(node) : !state.Tables.Ends.IsExpired(network, node);

    private uint? AddressNumberOf(NodeId node)
    {
        if (state.Tables.Machines.Plan is not { } plan) return null;
        if (!network.IsBackbone) return Addresses.NumberOf(state.Tables, plan, network, node);
        return state.Tables.Members.NetworksOf(node).Min(own => Addresses.NumberOf(state.Tables, plan, own, node));
    }
}
