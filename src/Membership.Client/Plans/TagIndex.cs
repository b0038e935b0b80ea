namespace Membership.Client;

/// <summary>Computes peers as bit sets, in which each bit stands for a place in a list of nodes.</summary>
internal sealed class TagIndex
{
    private readonly PeerRules _rules;

    // Null stands for a node that is nobody's peer.
    private readonly IReadOnlyList<string>?[] _tags;

    // The members for each tag of the rules, and all members.
    private readonly Dictionary<string, ulong[]> _holders;
    private readonly ulong[] _peers;

    public TagIndex(Mesh mesh, NodeId[] nodes)
    {
        _rules = mesh.Rules;
        _tags = new IReadOnlyList<string>?[nodes.Length];
        _peers = new ulong[(nodes.Length + 63) / 64];
        _holders = Mesh.TagsOf(mesh.Rules).Append(TagPair.Any).ToDictionary(tag => tag, _ => new ulong[_peers.Length], StringComparer.Ordinal);
        foreach (var (place, node) in nodes.Index())
        {
            if (mesh.Tags.TryGetValue(node, out var tags)) Set(place, tags);
        }
    }

    public void Set(int place, IReadOnlyList<string> tags)
    {
        var bit = 1UL << (place % 64);
        foreach (var tag in Named(_tags[place] ?? [])) _holders[tag][place / 64] &= ~bit;
        foreach (var tag in Named(tags).Append(TagPair.Any)) _holders[tag][place / 64] |= bit;
        _tags[place] = tags;
    }

    /// <summary>Returns a string that is equal for members that the rules treat alike. Other tags, such as host names, do not count.</summary>
    public string? KeyOf(int place) => _tags[place] is { } tags ? string.Join(' ', Named(tags).Order(StringComparer.Ordinal)) : null;

    /// <summary>Returns the peers of a node. The next call overwrites the result.</summary>
    public ulong[] PeersOf(int place)
    {
        Array.Clear(_peers);
        if (_tags[place] is not { } tags) return _peers;
        foreach (var tag in _rules.SightOf([.. tags]).Tags)
        {
            var holders = _holders[tag];
            for (var word = 0; word < holders.Length; word++) _peers[word] |= holders[word];
        }

        _peers[place / 64] &= ~(1UL << (place % 64));
        return _peers;
    }

    private IEnumerable<string> Named(IEnumerable<string> tags) => tags.Where(_holders.ContainsKey);
}
