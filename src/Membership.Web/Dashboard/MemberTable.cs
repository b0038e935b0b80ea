using System.Collections.Immutable;
using Membership.Client;
using Membership.Queries;
using Membership.State;

namespace Membership.Web.Dashboard;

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

    /// <summary>In the backbone, the node's first memberships, which have its names and addresses. Otherwise empty.</summary>
    public IReadOnlyList<MembershipView> Memberships { get; init; } = [];
}

/// <summary>A member that matches a search among another member's peers, but is not one of them.</summary>
/// <param name="Node">The member.</param>
/// <param name="Reason"><c>self</c>, <c>isolated</c> if the other member has no peers at all, <c>collision</c>, <c>rules</c>, or the member's status.</param>
internal sealed record NonPeerView(NodeLabel Node, string Reason);

/// <summary>A page of members.</summary>
/// <param name="Table">The page.</param>
/// <param name="HasAddresses">True when the registry has an address range.</param>
/// <param name="HasNumbers">True when members can have allocated numbers other than their address.</param>
internal sealed record MemberTableView(TablePage<MemberRow> Table, bool HasAddresses, bool HasNumbers)
{
    /// <summary>In a table of peers, the member whose peers they are; null if it has left.</summary>
    public MemberRow? Subject { get; init; }

    /// <summary>The first members that match the search, but are not peers of the subject.</summary>
    public IReadOnlyList<NonPeerView> NonPeers { get; init; } = [];

    /// <summary>The first peers that the subject's machine does not get because of their addresses, in any of its networks.</summary>
    public IReadOnlyList<ConflictView> Conflicts { get; init; } = [];
}

/// <summary>Reads one page of the members of a network, or of one member's peers.</summary>
internal sealed class MemberTable(MembershipState state, Viewer viewer, NetworkAnswer network, MemberQuery query)
{
    private const int NonPeersMax = 5;
    private const int ConflictsMax = 10;
    private const int MembershipsMax = 20;
    private const int SkippedNodesMax = 20_000;

    // The index has the names of all networks. Skipping this many of them costs about as much as scanning one member.
    private const int NamesPerMember = 50;

    private readonly MemberScan _scan = new(state, network.Id);
    private readonly MemberFilter _filter = new(state, viewer, network, query);
    private readonly AllocatedNumbers _numbers = new(state, network.Id);

    /// <summary>False when <see cref="Read"/> can take as long as a scan. In the backbone, each row before the page costs a lookup.</summary>
    public bool IsQuick => IsInIndexOrder ? !(network.Id.IsBackbone && query.Offset > SkippedNodesMax) : _filter.IsIndexed;

    private bool IsInIndexOrder => _filter.SelectsAll
        && query is { Sort: null or "name", Descending: not true, PeersOf: null }
        && network.Members >= state.Tables.Machines.ByName.Count / NamesPerMember;

    private MemberOrder Order => new(state, network.Id, _numbers);

    public MemberTableView Read()
    {
        if (query.PeersOf is { } subject) return ReadPeers(new(subject));
        if (!IsInIndexOrder) return ViewOf(Sort(_filter.Select(), []));
        var keys = Order.ByName();
        var offset = FindOffset(anchor => keys.TakeWhile(key => SortKey.Compare(key, anchor) < 0).Count());
        return ViewOf(SortedPage.Slice(keys, network.Members ?? 0, offset, key => Describe(key, [])));
    }

    // The view behind peer streams decides, so the dashboard shows what the machine receives.
    private MemberTableView ReadPeers(NodeId id)
    {
        var peers = viewer.ViewPeers(new(id) { Network = network.Id }).Answer;
        if (peers is null || _scan.Find(id) is not { } subject) return ViewOf(Sort([], []));

        var plan = state.Tables.Machines.Plan;
        var colliding = plan is null ? [] : AddressCollisions.Find(new(state, new(id)), plan);
        var leftOut = colliding.Where(loser => loser.Network == network.Id).Select(static loser => loser.Node).ToHashSet();
        var rules = network.PeerRules.Pairs.Select(pair => new RuleSight(pair, new PeerRules(pair).SightOf(subject.Tags)));
        var others = _filter.HasSearch ? _filter.Select().Where(member => !IsPeer(member)).Take(NonPeersMax) : [];
        var conflicts = colliding.Take(ConflictsMax).Select(loser => new AddressConflict(id, loser.Network, loser.Node, plan!.AddressOf(loser.Number)));
        return ViewOf(Sort(_filter.Select().Where(IsPeer), [.. rules])) with
        {
            Subject = Describe(subject, []),
            NonPeers = [.. others.Select(member => new NonPeerView(new Names(state).OfNode(network.Id, member.Node), ReasonOf(member)))],
            Conflicts = [.. conflicts.Select(conflict => ConflictView.Of(conflict, plan!, new(state)))],
        };

        bool IsPeer(ScannedMember member) => member.Node != id && peers.Sees(network.Id, member.Node) && !leftOut.Contains(member.Node);

        string ReasonOf(ScannedMember member)
        {
            if (member.Node == id) return "self";
            if (subject.Status != MemberStatus.Active) return "isolated";
            if (member.Status != MemberStatus.Active) return member.Status.ToText();
            return leftOut.Contains(member.Node) ? "collision" : "rules";
        }
    }

    private MemberTableView ViewOf(TablePage<MemberRow> page) => new(page, HasAddresses: state.Tables.Machines.Plan is not null, HasNumbers: !_numbers.IsEmpty);

    private TablePage<MemberRow> Sort(IEnumerable<ScannedMember> members, ImmutableArray<RuleSight> rules)
    {
        Comparison<SortKey> compare = query.Descending is true ? static (one, other) => SortKey.Compare(other, one) : SortKey.Compare;
        var order = Order;
        var keys = members.Select(member => order.KeyOf(member, query.Sort));
        return SortedPage.Select(keys, compare, FindOffset(anchor => keys.Count(key => compare(key, anchor) < 0)), key => Describe(key, rules));
    }

    private int FindOffset(Func<SortKey, int> countBefore)
    {
        var offset = query.Offset ?? 0;
        return SortKey.Parse(query.Anchor) is { } anchor ? SortedPage.Follow(offset, query.AnchorIndex, countBefore(anchor)) : offset;
    }

    private MemberRow Describe(SortKey key, ImmutableArray<RuleSight> rules) => Describe(_scan.Find(key.Node)!.Value, rules) with { Position = key.ToString() };

    private MemberRow Describe(ScannedMember member, ImmutableArray<RuleSight> rules)
    {
        var answer = viewer.ListAllNodes(NodeSelection.All with { Network = network.Id, Node = member.Node }).Answer!.Items[0];
        var connecting = rules.Where(rule => rule.Sight.Includes(member.Tags)).Select(rule => rule.Pair.ToString());
        return new(MemberView.Of(answer, state), _numbers.Of(member.Node), member.ExpiresAt, member.LifetimeS, [.. connecting])
        {
            LapsesAt = member.IsOverdue ? member.LeaseEnd : null,
            Memberships = network.Id.IsBackbone ? [.. MembershipView.AllOf(member.Node, viewer, state).Take(MembershipsMax)] : [],
        };
    }

    // The members that the subject would see if the network had only this rule.
    private readonly record struct RuleSight(TagPair Pair, TagSight Sight);
}
