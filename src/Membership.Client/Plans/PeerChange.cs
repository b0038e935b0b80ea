using System.Numerics;

namespace Membership.Client;

/// <summary>The rules of a network and the tags of its members, before or after a change.</summary>
/// <param name="Rules">The peer rules.</param>
/// <param name="Tags">The tags of each member that is not suspended.</param>
internal sealed record Mesh(PeerRules Rules, IReadOnlyDictionary<NodeId, IReadOnlyList<string>> Tags)
{
    /// <summary>Returns the tags that rules name.</summary>
    public static SortedSet<string> TagsOf(PeerRules rules) =>
        new(rules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second }).Where(side => side != TagPair.Any), StringComparer.Ordinal);
}

/// <summary>The effect of a change on the peers in one network.</summary>
/// <param name="Gained">The number of pairs of members that become peers.</param>
/// <param name="Lost">The number of pairs of members that stop being peers.</param>
internal readonly record struct PeerChange(long Gained, long Lost)
{
    /// <summary>Counts the pairs. Members with equal tags before and after form a group, whose peers are computed once as a bit set.</summary>
    public static PeerChange Between(Mesh before, Mesh after)
    {
        NodeId[] nodes = [.. before.Tags.Keys.Union(after.Tags.Keys)];
        var former = new TagIndex(before, nodes);
        var final = new TagIndex(after, nodes);
        long gained = 0;
        long lost = 0;
        foreach (var group in Enumerable.Range(0, nodes.Length).GroupBy(place => (former.KeyOf(nodes[place]), final.KeyOf(nodes[place]))))
        {
            var place = group.First();
            long size = group.Count();
            var had = former.PeersOf(nodes[place], place);
            var has = final.PeersOf(nodes[place], place);
            for (var word = 0; word < had.Length; word++)
            {
                gained += size * BitOperations.PopCount(has[word] & ~had[word]);
                lost += size * BitOperations.PopCount(had[word] & ~has[word]);
            }
        }

        // Each pair was counted from both ends.
        return new(gained / 2, lost / 2);
    }

    // Has a bit set of members for each tag of the rules, and one for all members.
    private sealed class TagIndex
    {
        private readonly Mesh _mesh;
        private readonly Dictionary<string, ulong[]> _holders;
        private readonly ulong[] _peers;

        public TagIndex(Mesh mesh, NodeId[] nodes)
        {
            _mesh = mesh;
            _peers = new ulong[(nodes.Length + 63) / 64];
            _holders = Mesh.TagsOf(mesh.Rules).Append(TagPair.Any).ToDictionary(tag => tag, _ => new ulong[_peers.Length], StringComparer.Ordinal);
            foreach (var (place, node) in nodes.Index())
            {
                if (!mesh.Tags.TryGetValue(node, out var tags)) continue;
                foreach (var tag in tags.Where(_holders.ContainsKey).Append(TagPair.Any)) _holders[tag][place / 64] |= 1UL << (place % 64);
            }
        }

        // Only the tags of the rules count, so that tags such as host names make no further groups. Null stands for a node that is nobody's peer.
        public string? KeyOf(NodeId node) =>
            _mesh.Tags.TryGetValue(node, out var tags) ? string.Join(' ', tags.Where(_holders.ContainsKey).Order(StringComparer.Ordinal)) : null;

        // The next call overwrites the result.
        public ulong[] PeersOf(NodeId node, int place)
        {
            Array.Clear(_peers);
            if (!_mesh.Tags.TryGetValue(node, out var tags)) return _peers;
            foreach (var tag in _mesh.Rules.SightOf([.. tags]).Tags)
            {
                var holders = _holders[tag];
                for (var word = 0; word < holders.Length; word++) _peers[word] |= holders[word];
            }

            _peers[place / 64] &= ~(1UL << (place % 64));
            return _peers;
        }
    }
}
