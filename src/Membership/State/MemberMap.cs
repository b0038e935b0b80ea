using System.Collections.Immutable;
using Membership.Collections;

namespace Membership.State;

/// <summary>The members of all networks, ordered by node and then by network. The map therefore also lists the networks of a node.</summary>
/// <remarks>
/// Tags and the revision of a change have a map of their own, because few members have them. The large map then contains no references, which the garbage collector would have to
/// follow for every member.
/// </remarks>
internal readonly struct MemberMap
{
    private readonly OrderedMap<NodeNetworkKey, Row> _rows;
    private readonly OrderedMap<NodeNetworkKey, Details> _details;

    private MemberMap(in OrderedMap<NodeNetworkKey, Row> rows, in OrderedMap<NodeNetworkKey, Details> details)
    {
        _rows = rows;
        _details = details;
    }

    public int Count => _rows.Count;

    /// <summary>Returns true when the member has an entry in the second map.</summary>
    public static bool HasDetails(in Member member) =>
        member.Tags.Length > 0 || member.ChangedAt != 0 || !member.TagsSetter.Node.IsNobody || !member.ExpirySetter.Node.IsNobody;

    /// <summary>Finds several members at once. See <see cref="OrderedMap{TKey,TValue}.GetMany"/>.</summary>
    /// <param name="keys">Up to <see cref="Prefetch.KeysMax"/> keys.</param>
    /// <param name="joins">
    /// Receives the position of each member in the join order of its network. For a node that is not a member, this is the position it would get by
    /// joining now.
    /// </param>
    public void GetMany(ReadOnlySpan<NodeNetworkKey> keys, Span<JoinOrderKey> joins)
    {
        Span<Row> rows = stackalloc Row[Prefetch.KeysMax];
        _rows.GetMany(keys, rows);
        for (var i = 0; i < keys.Length; i++) joins[i] = new(keys[i].Network, rows[i].JoinRevision is > 0 and var revision ? revision : ulong.MaxValue);
    }

    public bool Contains(NetworkId network, NodeId node) => _rows.ContainsKey(new(node, network));

    public bool TryGetValue(NetworkId network, NodeId node, out Member member)
    {
        var key = new NodeNetworkKey(node, network);
        var found = _rows.TryGetValue(key, out var row);
        member = found ? ToMember(key, row) : default;
        return found;
    }

    /// <summary>Returns the networks of a node in ascending order.</summary>
    public IEnumerable<NetworkId> NetworksOf(NodeId node)
    {
        var (from, to) = Ranges.OfNode(node);
        foreach (var (key, _) in _rows.Between(from, to)) yield return key.Network;
    }

    /// <summary>Returns true when a node is a member of at least this number of networks.</summary>
    public bool HasAtLeast(NodeId node, int count)
    {
        var (from, to) = Ranges.OfNode(node);
        foreach (var _ in _rows.Between(from, to))
        {
            if (--count <= 0) return true;
        }

        return false;
    }

    /// <summary>Returns the networks that two nodes have in common, in ascending order. The work follows the node with fewer networks.</summary>
    public IEnumerable<NetworkId> NetworksOfBoth(NodeId one, NodeId other)
    {
        var ((from, to), (otherFrom, otherTo)) = (Ranges.OfNode(one), Ranges.OfNode(other));
        if (_rows.CountBetween(from, to) > _rows.CountBetween(otherFrom, otherTo)) (from, to, other) = (otherFrom, otherTo, one);
        foreach (var (key, _) in _rows.Between(from, to))
        {
            if (Contains(key.Network, other)) yield return key.Network;
        }
    }

    /// <summary>Enumerates all members in ascending order.</summary>
    public IEnumerator<KeyValuePair<NodeNetworkKey, Member>> GetEnumerator()
    {
        foreach (var (key, row) in _rows) yield return new(key, ToMember(key, row));
    }

    /// <summary>Returns the nodes of all members by network, then by the revision of their join.</summary>
    public OrderedMap<JoinOrderKey, NodeId> OrderByJoin(EditMark mark)
    {
        var entries = new NodeEntries<JoinOrderKey, NodeId>.Entry[Count];
        var count = 0;
        foreach (var (key, row) in _rows) entries[count++] = new(new(key.Network, row.JoinRevision), key.Node);
        return OrderedMap<JoinOrderKey, NodeId>.Of(entries, mark);
    }

    /// <summary>Adds or replaces a member. The caller must know whether the member had details before.</summary>
    public MemberMap Set(NetworkId network, NodeId node, in Member member, bool hadDetails, EditMark? mark)
    {
        var key = new NodeNetworkKey(node, network);
        var hasDetails = HasDetails(member);
        var rows = _rows.Set(key, new(member, hasDetails), mark);
        var details = new Details(member.Tags, member.ChangedAt, member.TagsSetter.Node, member.ExpirySetter.Node);
        return new(rows, hasDetails ? _details.Set(key, details, mark) : WithoutDetails(key, hadDetails, mark));
    }

    public MemberMap Remove(NetworkId network, NodeId node, bool hasDetails, EditMark? mark)
    {
        var key = new NodeNetworkKey(node, network);
        return new(_rows.Remove(key, mark), WithoutDetails(key, hasDetails, mark));
    }

    private OrderedMap<NodeNetworkKey, Details> WithoutDetails(NodeNetworkKey key, bool hadDetails, EditMark? mark) =>
        hadDetails ? _details.Remove(key, mark) : _details;

    private Member ToMember(NodeNetworkKey key, in Row row)
    {
        var details = new Details([], 0, default, default);
        if (row.HasDetails) details = _details.Get(key);
        return new(row.Role, row.JoinedAt, row.JoinRevision, details.Tags)
        {
            ChangedAt = details.ChangedAt,
            TagsSetter = new(row.TagsSetter, details.TagsSetter),
            ExpirySetter = new(row.ExpirySetter, details.ExpirySetter),
            AwaitsApproval = row.AwaitsApproval,
        };
    }

    private readonly record struct Details(ImmutableArray<string> Tags, ulong ChangedAt, NodeId TagsSetter, NodeId ExpirySetter);

    // The small fields share 64 bits with the time to save memory: a time in Unix ms needs at most 48 bits.
    private readonly struct Row(in Member member, bool hasDetails)
    {
        private readonly ulong _packed = (ulong)member.JoinedAt << 16 | (uint)member.ExpirySetter.Kind << 12 | (uint)member.TagsSetter.Kind << 8
            | (uint)member.Role << 2 | (member.AwaitsApproval ? 2u : 0) | (hasDetails ? 1u : 0);

        public long JoinedAt => (long)(_packed >> 16);

        public ulong JoinRevision { get; } = member.JoinRevision;

        public SetterKind ExpirySetter => (SetterKind)((_packed >> 12) & 15);

        public SetterKind TagsSetter => (SetterKind)((_packed >> 8) & 15);

        public Role Role => (Role)((byte)_packed >> 2);

        public bool AwaitsApproval => (_packed & 2) != 0;

        public bool HasDetails => (_packed & 1) != 0;
    }
}
