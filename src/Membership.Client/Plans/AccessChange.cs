using Membership.Events;

namespace Membership.Client;

/// <summary>A proposed change of one network, which <see cref="AccessPreview"/> explains.</summary>
/// <param name="Name">The name of the network.</param>
/// <param name="Network">The network before the change; null for a new one.</param>
internal sealed record AccessChange(string Name, NetworkInfo? Network)
{
    /// <summary>The peer rules after the change; null when the change is not about rules or tags.</summary>
    public PeerRules? Rules { get; init; }

    /// <summary>The members before the change; null when they were not read.</summary>
    public IReadOnlyDictionary<NodeId, MemberInfo>? Members { get; init; }

    /// <summary>All members after the change, with their tags; null when nobody joins and no tag changes.</summary>
    public IReadOnlyDictionary<NodeId, IReadOnlyList<string>>? FinalTags { get; init; }

    public IReadOnlyList<NodeInfo> Joining { get; init; } = [];

    /// <summary>The join rule that the leaving members face afterwards; null unless they are forced out and stay registered.</summary>
    public JoinRule? RuleAfterKick { get; init; }

    public HashSet<NodeId> Leaving { get; init; } = [];

    public HashSet<NodeId> Suspending { get; init; } = [];

    /// <summary>The managers that have set a token, and become plain members.</summary>
    public HashSet<NodeId> Demoting { get; init; } = [];

    /// <summary>False when a return with a join key needs no warning, as after a cleanup.</summary>
    public bool WarnsOfReturn { get; init; } = true;

    /// <summary>The events of the dry runs.</summary>
    public IReadOnlyList<Event> Events { get; init; } = [];

    public PeerRules FormerRules => Network?.PeerRules ?? PeerRules.Everybody;
}

/// <summary>A side effect of a change.</summary>
/// <param name="Node">The subject of the text; null for a complete sentence.</param>
/// <param name="Text">The effect.</param>
/// <param name="Advice">What a user of the CLI can do about it; null for nothing.</param>
internal sealed record AccessWarning(NodeId? Node, string Text, string? Advice = null)
{
    private const int NodesShown = 5;

    public static string ListOf(IReadOnlyCollection<NodeId> nodes, int max = NodesShown)
    {
        var shown = $"{(nodes.Count == 1 ? "node" : "nodes")} {string.Join(", ", nodes.Take(max))}";
        return nodes.Count > max ? $"{shown} and {nodes.Count - max} more" : shown;
    }

    /// <summary>Puts the name of a node, if it has one, before the words that follow its id.</summary>
    public static string WithName(NodeInfo? node, string text) => node?.ExternalId is { Length: > 0 } name ? $"('{name}') {text}" : text;

    public static string NameOf(JoinKeyInfo key) => key.Label.Length == 0 ? $"join key {key.KeyId}" : $"join key {key.KeyId} ('{key.Label}')";

    public override string ToString()
    {
        var sentence = Node is { } node ? $"node {node} {Text}" : Text;
        return Advice is null ? sentence : $"{sentence}, {Advice}";
    }
}
