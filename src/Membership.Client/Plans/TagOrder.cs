namespace Membership.Client;

/// <summary>Orders the tag changes of a network that takes several transactions, around the one transaction that replaces the peer rules.</summary>
/// <remarks>
/// A state is safe if it has all pairs of peers that exist both before and after the plan, and no pair that exists in neither. The search works from both
/// ends: forward from the former tags under the former rules, and backward from the final tags under the final rules. Each group of similar members needs
/// interim tags that it can reach safely from both ends. If laptop:server becomes staff:server, for example, the laptops get both tags.
/// </remarks>
internal sealed class TagOrder
{
    // A group can unblock one that was tried earlier. The limit bounds the time for long chains of such groups.
    private const int PassesMax = 4;

    private readonly Mesh _before;
    private readonly Mesh _after;
    private readonly SortedSet<string> _formerNames;
    private readonly SortedSet<string> _finalNames;
    private readonly TagIndex _former;
    private readonly TagIndex _final;
    private readonly TagIndex _forward;
    private readonly TagIndex _backward;
    private readonly List<Group> _pending = [];
    private readonly List<(Group Group, Interim Tags)> _moves = [];

    private TagOrder(Mesh before, Mesh after, IEnumerable<NodeId> owners)
    {
        _before = before;
        _after = after;
        _formerNames = Mesh.TagsOf(before.Rules);
        _finalNames = Mesh.TagsOf(after.Rules);

        // Two members of a group show every kind of pair, including that of a member that has changed with one that has not.
        List<NodeId> sample = [];
        foreach (var alike in before.Tags.Keys.Where(after.Tags.ContainsKey).GroupBy(KeyOf).OrderByDescending(alike => alike.Count()))
        {
            if (alike.Key.Former != alike.Key.Final) _pending.Add(new([.. alike], sample.Count));
            sample.AddRange(alike.Take(2));
        }

        NodeId[] nodes = [.. sample, .. owners.Where(owner => before.Tags.ContainsKey(owner) != after.Tags.ContainsKey(owner))];
        _former = new(before, nodes);
        _forward = new(before, nodes);
        _final = new(after, nodes);
        _backward = new(after, nodes);
    }

    private delegate IEnumerable<string> Interim(IReadOnlyList<string> former, IReadOnlyList<string> final);

    /// <summary>The changes under the former rules.</summary>
    public IEnumerable<(NodeId Node, string[] Tags)> Early => _moves.SelectMany(move => Changes(move.Group, move.Tags));

    /// <summary>The changes that must share a transaction with the rules, because their members have no safe interim tags.</summary>
    public IEnumerable<(NodeId Node, string[] Tags)> WithRules => _pending.SelectMany(group => Changes(group, Final));

    /// <summary>The changes under the final rules.</summary>
    public IEnumerable<(NodeId Node, string[] Tags)> Late => Enumerable.Reverse(_moves).SelectMany(move => Changes(move.Group, Final));

    /// <summary>The number of members that lose their former tags before they get the final ones, and can lack peers in between.</summary>
    public int Disrupted { get; private set; }

    /// <summary>Finds an order. Members that depart must do so before these changes, and new members must join after them.</summary>
    /// <param name="before">The network before the plan.</param>
    /// <param name="after">The network after the plan.</param>
    /// <param name="owners">The former and the final owner, which depart and join together with the rules instead.</param>
    /// <param name="withRulesMax">The number of members that fit into the transaction of the rules.</param>
    /// <param name="mayAddTags">False when the state has no capacity for members that hold former and final tags at once.</param>
    public static TagOrder Of(Mesh before, Mesh after, IEnumerable<NodeId> owners, int withRulesMax, bool mayAddTags)
    {
        var order = new TagOrder(before, after, owners);
        Interim[] choices = [Final, (former, _) => former, Common, .. mayAddTags ? order.Overlaps() : []];
        for (var pass = 0; pass < PassesMax; pass++)
        {
            var moved = order._pending.RemoveAll(group => choices.Any(tags => order.TryMove(group, tags)));
            if (moved == 0) break;
        }

        order.DisruptAllBut(withRulesMax);
        return order;
    }

    private static IEnumerable<string> Final(IReadOnlyList<string> former, IReadOnlyList<string> final) => final;

    private static IEnumerable<string> Common(IReadOnlyList<string> former, IReadOnlyList<string> final) => final.Intersect(former);

    // A tag that only one set of rules names is harmless under the other, so each choice has these. They differ in the tags that both name.
    private Interim[] Overlaps()
    {
        return
        [
            (former, final) => final.Union(Retired(former)),
            (former, final) => Fresh(final).Union(former.Where(IsNamed)),
            (former, final) => final.Union(former.Where(IsNamed)),
            (former, final) => Fresh(final).Union(Retired(former)).Union(Common(former, final)),
        ];

        IEnumerable<string> Retired(IEnumerable<string> tags) => tags.Where(tag => _formerNames.Contains(tag) && !_finalNames.Contains(tag));

        IEnumerable<string> Fresh(IEnumerable<string> tags) => tags.Where(tag => !_formerNames.Contains(tag));
    }

    private bool IsNamed(string tag) => _formerNames.Contains(tag) || _finalNames.Contains(tag);

    // The tags that no rule names matter only to a member that could reach the tag limit.
    private (string Former, string Final, int Count) KeyOf(NodeId node)
    {
        var former = _before.Tags[node];
        var final = _after.Tags[node];
        var mayOverflow = former.Count + final.Count > Limits.Production.TagsMax;
        return (Join(former), Join(final), mayOverflow ? final.Count : 0);

        string Join(IEnumerable<string> tags) => string.Join(' ', tags.Where(IsNamed).Order(StringComparer.Ordinal));
    }

    private bool TryMove(Group group, Interim interim)
    {
        var (node, tags) = Changes(group, interim).First();
        if (tags.Length > Limits.Production.TagsMax) return false;
        var places = Enumerable.Range(group.Place, Math.Min(2, group.Members.Length));
        if (places.All(place => SetAndCheck(place, tags)))
        {
            _moves.Add((group, interim));
            return true;
        }

        foreach (var place in places)
        {
            _forward.Set(place, _before.Tags[node]);
            _backward.Set(place, _after.Tags[node]);
        }

        return false;
    }

    private bool SetAndCheck(int place, string[] tags)
    {
        _forward.Set(place, tags);
        _backward.Set(place, tags);
        var had = _former.PeersOf(place);
        var gets = _final.PeersOf(place);
        return IsSafe(_forward.PeersOf(place)) && IsSafe(_backward.PeersOf(place));

        bool IsSafe(ulong[] peers)
        {
            for (var word = 0; word < peers.Length; word++)
            {
                var lost = had[word] & gets[word] & ~peers[word];
                var granted = peers[word] & ~(had[word] | gets[word]);
                if ((lost | granted) != 0) return false;
            }

            return true;
        }
    }

    // Dropping tags never grants access. The smallest groups are spared, because they tend to be the servers that all others need.
    private void DisruptAllBut(int membersMax)
    {
        var excess = _pending.Sum(group => group.Members.Length) - membersMax;
        var groups = 0;
        for (; Disrupted < excess; groups++)
        {
            _moves.Add((_pending[groups], Common));
            Disrupted += _pending[groups].Members.Length;
        }

        _pending.RemoveRange(0, groups);
    }

    private IEnumerable<(NodeId Node, string[] Tags)> Changes(Group group, Interim interim) =>
        group.Members.Select(node => (node, interim(_before.Tags[node], _after.Tags[node]).ToArray()));

    // Place is the position of the first member in the indexes.
    private sealed record Group(NodeId[] Members, int Place);
}
