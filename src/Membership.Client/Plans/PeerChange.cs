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
        foreach (var group in Enumerable.Range(0, nodes.Length).GroupBy(place => (former.KeyOf(place), final.KeyOf(place))))
        {
            var place = group.First();
            long size = group.Count();
            var had = former.PeersOf(place);
            var has = final.PeersOf(place);
            for (var word = 0; word < had.Length; word++)
            {
                gained += size * BitOperations.PopCount(has[word] & ~had[word]);
                lost += size * BitOperations.PopCount(had[word] & ~has[word]);
            }
        }

        // Each pair was counted from both ends.
        return new(gained / 2, lost / 2);
    }
}
