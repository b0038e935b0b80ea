namespace Membership.Client;

/// <summary>The effect of a planned change on the access of a node.</summary>
public enum AccessEffect
{
    /// <summary>No node joins or leaves.</summary>
    None = 0,

    /// <summary>The node becomes a member.</summary>
    Gains = 1,

    /// <summary>The node stops being a member.</summary>
    Loses = 2,
}

/// <summary>A difference between a description and the registry.</summary>
/// <param name="Network">The name of the network.</param>
/// <param name="Node">The member; null for a change of the network itself.</param>
/// <param name="Effect">Whether the node gains or loses access.</param>
/// <param name="Text">The change in words, such as <c>role: member -> admin</c>.</param>
public sealed record PlannedChange(string Network, NodeId? Node, AccessEffect Effect, string Text)
{
    /// <summary>True when the change deletes the network, or records that depend on a network or a member.</summary>
    public bool Deletes { get; init; }

    /// <summary>Returns a line that begins with <c>+</c> for a gain, with <c>-</c> for a loss or a deletion, and otherwise with <c>~</c>.</summary>
    public override string ToString()
    {
        var sign = Effect switch { AccessEffect.Gains => '+', AccessEffect.Loses => '-', _ => Deletes ? '-' : '~' };
        return Node is { } node ? $"{sign} {Network}: node {node} {Text}" : $"{sign} {Network}: {Text}";
    }
}

/// <summary>A difference between a description and the registry that a plan leaves as it is.</summary>
/// <param name="Network">The name of the network.</param>
/// <param name="Node">The member; null for the network itself.</param>
/// <param name="Text">The difference in words.</param>
public sealed record PlanRemark(string Network, NodeId? Node, string Text)
{
    /// <summary>Returns a line that begins with <c>!</c>.</summary>
    public override string ToString() => Node is { } node ? $"! {Network}: node {node} {Text}" : $"! {Network}: {Text}";
}
