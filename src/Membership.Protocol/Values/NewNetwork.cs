namespace Membership.Client;

/// <summary>The properties of a new network.</summary>
public sealed record NewNetwork
{
    /// <summary>The node that owns the network.</summary>
    public required NodeId Creator { get; init; }

    /// <summary>A name that no other network has: 1 to 63 characters of <c>a-z 0-9 -</c>, not starting or ending with <c>-</c>.</summary>
    public required string Name { get; init; }

    /// <summary>The join rule. With the default, <see cref="JoinRule.Open"/>, every registered node can see and join the network.</summary>
    public JoinRule JoinRule { get; init; } = JoinRule.Open;

    /// <summary>
    /// The join token for <see cref="JoinRule.Token"/>, 1 to 256 UTF-8 bytes. With an open network, it is rejected as <c>invalid_argument</c>.
    /// </summary>
    public string? JoinToken { get; init; }

    /// <summary>The network's admin token, 1 to 256 UTF-8 bytes; null for none.</summary>
    public string? AdminToken { get; init; }

    /// <summary>True for an enterprise network, which allows invites, approval, kicks, changes of roles and a policy. Default false.</summary>
    public bool Enterprise { get; init; }

    /// <summary>The rules of a managed network; null for an unmanaged one. The client sends the original text of a duration, such as <c>24h</c>.</summary>
    public RuleSet? Rules { get; init; }

    /// <summary>The expression policy: a JSON object of at most 64 KiB with <c>version</c> 1; null for none.</summary>
    public string? ExprPolicy { get; init; }

    /// <summary>Returns the network without its tokens.</summary>
    public override string ToString() => $"{Name} of {Creator}, {JoinRule.ToText()}";
}

/// <summary>A change of a network's policy. A property that is null leaves the current value unchanged. At least one property must have a value.</summary>
public sealed record PolicyChange
{
    /// <summary>The maximum number of members, 0 to 10000; 0 for no limit.</summary>
    public uint? MaxMembers { get; init; }

    /// <summary>Up to 100 ports, each 1 to 65535. The registry stores them for the nodes, and does not enforce them.</summary>
    public IReadOnlyList<uint>? AllowedPorts { get; init; }

    /// <summary>A description of the network: up to 256 UTF-8 bytes without control characters.</summary>
    public string? Description { get; init; }
}
