using System.Collections.Immutable;
using System.Globalization;
using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

/// <summary>Selects a page of the member table. <paramref name="PeersOf"/> restricts the table to one member's peers.</summary>
internal sealed record MemberQuery(string? Search, string? Tag, string? Status, string? Sort, bool? Descending, int? Offset, uint? PeersOf)
{
    /// <summary>In a live update, the <see cref="MemberRow.Position"/> of the first visible row, which the page then follows.</summary>
    public string? Anchor { get; init; }

    /// <summary>The index of that row on its page.</summary>
    public int AnchorIndex { get; init; }
}

/// <summary>A row of the member table.</summary>
/// <param name="Member">The member.</param>
/// <param name="Numbers">Its allocated numbers.</param>
/// <param name="FixedExpiry">The expiry that no renewal postpones, in Unix ms; null for none.</param>
/// <param name="LifetimeS">The lease of an ephemeral node, in seconds; 0 for other nodes.</param>
/// <param name="Rules">In a table of peers, the rules that connect this peer.</param>
internal sealed record MemberRow(MemberView Member, IReadOnlyList<NumberView> Numbers, long? FixedExpiry, uint LifetimeS, IReadOnlyList<string> Rules)
{
    /// <summary>The row's place in the sort order. It stays valid if the member is renamed or leaves.</summary>
    public string? Position { get; init; }

    /// <summary>The time at which an overdue lease lapses, in Unix ms; null for other members.</summary>
    public long? LapsesAt { get; init; }

    /// <summary>The last renewal of an overdue lease, in Unix ms; null for other members, and when none is recorded.</summary>
    public long? RenewedAt { get; init; }
}

/// <summary>A page of members. If they are peers, <paramref name="Subject"/> is the member whose peers they are, or null if it has left.</summary>
internal sealed record MemberTableView(TablePage<MemberRow> Table, MemberRow? Subject);

/// <summary>Searches, filters and sorts the members of one network.</summary>
internal sealed class MemberTable(MembershipState state, Viewer viewer, NetworkAnswer network)
{
    private readonly MemberScan _scan = new(state, network.Id);
    private readonly AllocatedNumbers _numbers = new(state, network.Id);

    public MemberTableView Read(MemberQuery query)
    {
        if (query.PeersOf is not { } id) return new(Select(_scan.CandidatesFor(query.Status), query, []), null);

        // This is the view behind list_peers and peer streams, so the dashboard shows what the machine receives.
        var peers = viewer.ViewPeers(new(new NodeId(id)) { Network = network.Id }).Answer;
        if (peers is null || _scan.Find(new(id)) is not { } subject) return new(Select([], query, []), null);

        var members = _scan.All().Where(member => member.Node != subject.Node && peers.Sees(network.Id, member.Node));
        var rules = network.PeerRules.Pairs.Select(pair => new RuleSight(pair, new PeerRules(pair).SightOf(subject.Tags)));
        return new(Select(members, query, [.. rules]), Describe(subject.Node, []));
    }

    private TablePage<MemberRow> Select(IEnumerable<ScannedMember> members, MemberQuery query, ImmutableArray<RuleSight> rules)
    {
        var search = new TableSearch(query.Search);
        if (query.Tag is { Length: > 0 } tag) members = members.Where(member => member.Tags.Contains(tag));
        if (query.Status is { Length: > 0 } status) members = members.Where(member => member.HasStatus(status));
        if (!search.IsEmpty) members = members.Where(member => Matches(member, search));

        Comparison<SortKey> order = query.Descending is true ? static (one, other) => Compare(other, one) : Compare;
        var keys = members.Select(member => KeyOf(member, query.Sort));
        var offset = query.Offset ?? 0;
        if (SortKey.Parse(query.Anchor) is { } anchor) offset = SortedPage.Follow(offset, query.AnchorIndex, keys.Count(key => order(key, anchor) < 0));
        return SortedPage.Select(keys, order, offset, key => Describe(key.Node, rules) with { Position = key.ToString() });
    }

    private bool Matches(ScannedMember member, TableSearch search)
    {
        var node = NodeOf(member.Node);
        if (search.Matches(member.Node) || search.Matches(node.ExternalId) || search.Key == node.PublicKey) return true;
        foreach (var tag in member.Tags)
        {
            if (search.Matches(tag)) return true;
        }

        return search.Number is { } number && HasNumber(member.Node, number);
    }

    private bool HasNumber(NodeId node, uint number) => _numbers.Of(node).Exists(held => held.Number == number);

    private SortKey KeyOf(ScannedMember member, string? column)
    {
        var name = NodeOf(member.Node).ExternalId;
        var rank = column switch
        {
            "role" => -(long)member.Role,
            "numbers" => _numbers.Of(member.Node).FirstOrDefault().Number ?? long.MaxValue,
            "expiry" => Math.Min(member.ExpiresAt ?? long.MaxValue, LeaseRankOf(member)),
            "status" => member switch { { IsOverdue: true } => 0, { IsSuspended: true } => 1, _ => 2 },
            _ => name.Length == 0 ? 1 : 0,
        };
        return new(rank, name, member.Node);
    }

    // A healthy lease sorts between the dates and "never", so that its row does not move at each renewal.
    private static long LeaseRankOf(ScannedMember member) => member switch
    {
        { LeaseEnd: { } end, IsOverdue: true } => end,
        { LifetimeS: > 0 } => long.MaxValue - 1,
        _ => long.MaxValue,
    };

    private static int Compare(SortKey one, SortKey other)
    {
        if (one.Rank != other.Rank) return one.Rank.CompareTo(other.Rank);
        var byName = StringComparer.OrdinalIgnoreCase.Compare(one.Name, other.Name);
        return byName != 0 ? byName : one.Node.CompareTo(other.Node);
    }

    private MemberRow Describe(NodeId node, ImmutableArray<RuleSight> rules)
    {
        var member = _scan.Find(node)!.Value;
        var answer = network.Id.IsBackbone ? viewer.ListAllNodes(new(NodeOf(node).PublicKey)).Answer!.Items[0] : viewer.GetMember(network.Id, node).Answer!;
        var connecting = rules.Where(rule => rule.Sight.Includes(member.Tags)).Select(rule => rule.Pair.ToString());
        var row = new MemberRow(MemberView.Of(answer, state.Limits, new(viewer)), _numbers.Of(node), member.ExpiresAt, member.LifetimeS, [.. connecting]);
        return member.IsOverdue ? row with { LapsesAt = member.LeaseEnd, RenewedAt = state.RenewedAt(node) } : row;
    }

    private Node NodeOf(NodeId id)
    {
        state.Tables.Nodes.TryGetValue(id, out var node);
        return node!;
    }

    private readonly record struct SortKey(long Rank, string Name, NodeId Node)
    {
        public static SortKey? Parse(string? text)
        {
            if (text?.Split(':', 3) is not [var first, var second, var name]) return null;
            return long.TryParse(first, CultureInfo.InvariantCulture, out var rank) && NodeId.TryParse(second, out var node) ? new(rank, name, node) : null;
        }

        public override string ToString() => string.Create(CultureInfo.InvariantCulture, $"{Rank}:{Node.Value}:{Name}");
    }

    // The members that the subject would see if the network had only this rule.
    private readonly record struct RuleSight(TagPair Pair, TagSight Sight);
}
