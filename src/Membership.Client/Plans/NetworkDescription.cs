namespace Membership.Client;

/// <summary>A network as it should be. A property that is null leaves the current value unchanged.</summary>
/// <param name="Name">The name, which identifies the network.</param>
public sealed record NetworkDescription(string Name)
{
    /// <summary>The cluster that the description is meant for; null for any cluster. An export sets it, because node ids mean other nodes elsewhere.</summary>
    public string? Cluster { get; init; }

    /// <summary>An earlier name. A network with that name is renamed, and keeps its id, its addresses and all its content.</summary>
    public string? RenamedFrom { get; init; }

    /// <summary>The join rule; a new network defaults to invites. A change to <see cref="JoinRule.Token"/> sets a random token that nobody knows.</summary>
    public JoinRule? JoinRule { get; init; }

    /// <summary>The enterprise flag; a new network defaults to true.</summary>
    public bool? Enterprise { get; init; }

    /// <summary>The maximum number of members; 0 for no limit.</summary>
    public uint? MaxMembers { get; init; }

    /// <summary>The allowed ports.</summary>
    public IReadOnlyList<uint>? AllowedPorts { get; init; }

    /// <summary>The description.</summary>
    public string? Description { get; init; }

    /// <summary>The rules of a managed network. They cannot change after its creation.</summary>
    public RuleSet? Rules { get; init; }

    /// <summary>The expression policy as JSON; empty for none. White space and the order of keys do not count as differences.</summary>
    public string? ExprPolicy { get; init; }

    /// <summary>The pre-assigned roles.</summary>
    public IReadOnlyList<PreAssignment>? Roles { get; init; }

    /// <summary>The members. The registry owns a new network that has no owner among them.</summary>
    public IReadOnlyList<MemberDescription>? Members { get; init; }

    /// <summary>The peer rules. An export always sets them, so that applying it also restores the default.</summary>
    public PeerRules? PeerRules { get; init; }
}

/// <summary>A member as it should be. A property that is null leaves the current value unchanged.</summary>
/// <param name="Node">The node.</param>
/// <param name="Role">The role. A new member without one becomes a plain member.</param>
/// <param name="Tags">All tags.</param>
public sealed record MemberDescription(NodeId Node, Role? Role = null, IReadOnlyList<string>? Tags = null)
{
    /// <summary>The expiry of the membership: a date, or <see cref="Membership.Expiry.Never"/>. After the date, the node is not meant to be a member.</summary>
    public Expiry? Expiry { get; init; }

    /// <summary>
    /// True to skip the member when its node is not registered, or departs while the plan runs. An export sets it for nodes that expire, such as ephemeral
    /// ones.
    /// </summary>
    public bool IsOptional { get; init; }

    /// <summary>True to suspend the member in this network. False changes nothing, because a plan never resumes a member.</summary>
    public bool IsSuspended { get; init; }
}
