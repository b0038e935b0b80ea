namespace Membership.Client;

/// <summary>A new network.</summary>
/// <param name="Network">The network's id.</param>
/// <param name="Name">The network's name.</param>
/// <param name="Enterprise">The enterprise flag.</param>
/// <param name="Managed">True when the network has rules.</param>
public sealed record CreatedNetwork(NetworkId Network, string Name, bool Enterprise, bool Managed)
{
    /// <summary>The join rule.</summary>
    public JoinRule JoinRule { get; init; } = JoinRule.Invite;
}

/// <summary>The name of a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Name">The name.</param>
public sealed record NetworkName(NetworkId Network, string Name);

/// <summary>The enterprise flag of a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Enterprise">The flag.</param>
public sealed record NetworkEnterprise(NetworkId Network, bool Enterprise);

/// <summary>The join rule of a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="JoinRule">The join rule.</param>
public sealed record NetworkJoinRule(NetworkId Network, JoinRule JoinRule);

/// <summary>The peer rules of a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Rules">The rules.</param>
public sealed record NetworkPeerRules(NetworkId Network, PeerRules Rules);

/// <summary>The policy of a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Policy">The policy. Null in the response to a retried change, if the network was deleted or the caller's node has left it since then.</param>
public sealed record PolicyOfNetwork(NetworkId Network, NetworkPolicy? Policy);

/// <summary>The expression policy of a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Document">The JSON document, unchanged; null for none.</param>
public sealed record NetworkExprPolicy(NetworkId Network, string? Document);

/// <summary>The result of a change of an expression policy.</summary>
/// <param name="Network">The network.</param>
/// <param name="Cleared">True when the policy was removed.</param>
public sealed record ExprPolicyChange(NetworkId Network, bool Cleared);

/// <summary>The number of pre-assigned roles in a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Count">The number of roles.</param>
public sealed record PreAssignmentCount(NetworkId Network, uint Count);

/// <summary>A network.</summary>
/// <param name="Network">The network's id; 0 is the backbone.</param>
/// <param name="Name">The network's name.</param>
/// <param name="JoinRule">The join rule.</param>
/// <param name="Enterprise">The enterprise flag.</param>
/// <param name="CreatedAt">The cluster time of the creation, to the second.</param>
/// <param name="Members">The number of members. For the backbone it can be null if the caller is not an admin.</param>
/// <param name="MaxMembers">The maximum number of members; 0 for no limit.</param>
/// <param name="Description">The description; empty for none.</param>
/// <param name="Rules">The rules; null for an unmanaged network.</param>
/// <param name="HasExprPolicy">True when the network has an expression policy.</param>
public sealed record NetworkInfo(
    NetworkId Network,
    string Name,
    JoinRule JoinRule,
    bool Enterprise,
    DateTimeOffset CreatedAt,
    uint? Members,
    uint MaxMembers,
    string Description,
    RuleSet? Rules,
    bool HasExprPolicy)
{
    /// <summary>The node that has set the join token; null if no node has, or if the caller does not manage the network.</summary>
    public NodeId? JoinTokenSetBy { get; init; }

    /// <summary>The node that has set the admin token; null if no node has, or if the caller does not manage the network.</summary>
    public NodeId? AdminTokenSetBy { get; init; }

    /// <summary>Determines which members are peers.</summary>
    public PeerRules PeerRules { get; init; } = PeerRules.Everybody;

    /// <summary>True when the registry owns the network, so that no member has the role <see cref="Role.Owner"/>.</summary>
    public bool IsOwnedByRegistry { get; init; }
}
