using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>The rules of a network and the tags of its members, before or after a plan.</summary>
/// <param name="Rules">The peer rules.</param>
/// <param name="Tags">The tags of each member that is not suspended.</param>
internal sealed record Mesh(PeerRules Rules, IReadOnlyDictionary<NodeId, IReadOnlyList<string>> Tags)
{
    /// <summary>Returns the tags that rules name.</summary>
    public static SortedSet<string> TagsOf(PeerRules rules) =>
        new(rules.Pairs.SelectMany(pair => new[] { pair.First, pair.Second }).Where(side => side != TagPair.Any), StringComparer.Ordinal);
}

/// <summary>The effect of a plan on the peers in one network.</summary>
/// <param name="Gained">The number of pairs of members that become peers.</param>
/// <param name="Lost">The number of pairs of members that stop being peers.</param>
internal readonly record struct PeerChange(long Gained, long Lost)
{
    /// <summary>Counts the pairs. Members with equal tags before and after form a group, so the time grows with the pairs of groups.</summary>
    public static PeerChange Between(Mesh before, Mesh after)
    {
        var namedBefore = Mesh.TagsOf(before.Rules);
        var namedAfter = Mesh.TagsOf(after.Rules);
        var groups = before.Tags.Keys.Union(after.Tags.Keys)
            .CountBy(node => (Before: KeyOf(before, namedBefore, node), After: KeyOf(after, namedAfter, node)))
            .Select(group => (Before: Place.Of(before.Rules, group.Key.Before), After: Place.Of(after.Rules, group.Key.After), Size: (long)group.Value))
            .ToArray();

        long gained = 0;
        long lost = 0;
        for (var i = 0; i < groups.Length; i++)
        {
            var one = groups[i];
            for (var j = i; j < groups.Length; j++)
            {
                var other = groups[j];
                var pairs = i == j ? one.Size * (one.Size - 1) / 2 : one.Size * other.Size;
                var wasConnected = one.Before.Sees(other.Before);
                var isConnected = one.After.Sees(other.After);
                if (isConnected && !wasConnected) gained += pairs;
                if (wasConnected && !isConnected) lost += pairs;
            }
        }

        return new(gained, lost);
    }

    // Only the tags of the rules count, so that tags such as host names make no further groups. Null stands for a node that is nobody's peer.
    private static string? KeyOf(Mesh mesh, SortedSet<string> named, NodeId node) =>
        mesh.Tags.TryGetValue(node, out var tags) ? string.Join(' ', tags.Where(named.Contains).Order(StringComparer.Ordinal)) : null;

    private readonly record struct Place(ImmutableArray<string>? Tags, TagSight Sight)
    {
        public static Place Of(PeerRules rules, string? key)
        {
            if (key is null) return new(null, TagSight.None);
            ImmutableArray<string> tags = [.. key.Split(' ', StringSplitOptions.RemoveEmptyEntries)];
            return new(tags, rules.SightOf(tags));
        }

        public bool Sees(Place other) => other.Tags is { } tags && Sight.Includes(tags);
    }
}
