namespace Membership;

/// <summary>The origin of a member's tags, a membership's expiry or a node's lifetime. A new join key replaces nothing that a caller has set.</summary>
/// <param name="Kind">The kind of origin.</param>
/// <param name="Node">The node, if <paramref name="Kind"/> is <see cref="SetterKind.Node"/>; otherwise node 0.</param>
public readonly record struct Setter(SetterKind Kind, NodeId Node = default)
{
    private const string NodePrefix = "node:";

    /// <summary>True when a join key has given the setting, or nobody has set it.</summary>
    internal bool YieldsToKey => Kind is SetterKind.Nobody or SetterKind.JoinKey;

    /// <summary>Returns <c>admin</c>, <c>network_token</c>, <c>join_key</c>, <c>nobody</c>, <c>unknown</c>, or a string such as <c>node:7</c>.</summary>
    public override string ToString() => Kind switch
    {
        SetterKind.Nobody => "nobody",
        SetterKind.JoinKey => "join_key",
        SetterKind.Admin => "admin",
        SetterKind.NetworkToken => "network_token",
        SetterKind.Node => NodePrefix + Node,
        _ => "unknown",
    };

    /// <summary>Reads the text of <see cref="ToString"/>. Other strings give <see cref="SetterKind.Unknown"/>, as later releases may add kinds.</summary>
    public static Setter FromText(string? text) => text switch
    {
        "nobody" => new(SetterKind.Nobody),
        "join_key" => new(SetterKind.JoinKey),
        "admin" => new(SetterKind.Admin),
        "network_token" => new(SetterKind.NetworkToken),
        not null when text.StartsWith(NodePrefix, StringComparison.Ordinal) && NodeId.TryParse(text.AsSpan(NodePrefix.Length), provider: null, out var node)
            => new(SetterKind.Node, node),
        _ => default,
    };
}

/// <summary>The kinds of <see cref="Setter"/>. Snapshots store the numbers, so a number is never reused.</summary>
public enum SetterKind : byte
{
    /// <summary>The record is older than state version 12, or was imported. It counts as set by a caller.</summary>
    Unknown = 0,

    /// <summary>Nobody has set it.</summary>
    Nobody = 1,

    /// <summary>A join key has given it.</summary>
    JoinKey = 2,

    /// <summary>A registry admin has set it.</summary>
    Admin = 3,

    /// <summary>The network's admin token has set it.</summary>
    NetworkToken = 4,

    /// <summary>A node has set it. For an inherited expiry, this is the guest that has admitted the member.</summary>
    Node = 5,
}
