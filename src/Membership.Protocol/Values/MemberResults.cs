using System.Collections.Immutable;
using System.Text.Json.Serialization;

namespace Membership.Client;

/// <summary>The result of joining a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Address">The node's address in the network.</param>
/// <param name="Role">The node's role in the network.</param>
/// <param name="Rules">
/// The network's rules; null for an unmanaged network. Also null in the response to a retried request, if the node has left the network since then.
/// </param>
/// <param name="ExprPolicy">
/// The network's expression policy as JSON; null for none. Also null in the response to a retried request, if the node has left the network since then.
/// </param>
public sealed record Admission(NetworkId Network, NodeAddress Address, Role Role, RuleSet? Rules, string? ExprPolicy)
{
    /// <summary>The time at which the new membership expires, to the second; null when it has no expiry of its own.</summary>
    /// <remarks>The expiry comes from the join key, or from the guest that has admitted the node.</remarks>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>True when the new member is suspended, for example because it was suspended when it last left the network.</summary>
    public bool IsSuspended { get; init; }
}

/// <summary>The network and the node that a change was about.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The node.</param>
public sealed record TargetOfNetwork(NetworkId Network, NodeId Target);

/// <summary>The role of a member.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Role">The role.</param>
public sealed record MemberRole(NetworkId Network, NodeId Target, Role Role)
{
    /// <summary>After an approval by a guest: the expiry that the new member has inherited, to the second. Otherwise null.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>True when the member is suspended, so that its role gives it no rights.</summary>
    /// <remarks>Queries, approvals and <c>set_member</c> report it. Promotions and demotions do not.</remarks>
    public bool IsSuspended { get; init; }
}

/// <summary>The tags of a member.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The node.</param>
/// <param name="Tags">The tags in the order in which they were set. A node that is not a member has no tags.</param>
public sealed record MemberTags(NetworkId Network, NodeId Target, ImmutableArray<string> Tags)
{
    /// <inheritdoc/>
    public bool Equals(MemberTags? other) => RecordContent<MemberTags>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<MemberTags>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<MemberTags>.Print(this);
}

/// <summary>The result of an ownership transfer.</summary>
/// <param name="Network">The network.</param>
/// <param name="OldOwner">The old owner, who is an admin now; node 0 for the registry.</param>
/// <param name="NewOwner">The new owner; node 0 for the registry.</param>
public sealed record OwnershipTransfer(NetworkId Network, NodeId OldOwner, NodeId NewOwner);

/// <summary>A member in a list.</summary>
/// <param name="Address">The network and the node.</param>
/// <param name="Role">The role; <see cref="Role.None"/> on the backbone.</param>
/// <param name="Tags">The tags; empty on the backbone.</param>
/// <param name="TaskExec">The node's task-exec flag.</param>
/// <param name="JoinedAt">The cluster time when the node joined the network, to the second. On the backbone, the time when the node was registered.</param>
public sealed record MemberInfo(NodeAddress Address, Role Role, ImmutableArray<string> Tags, bool TaskExec, DateTimeOffset JoinedAt)
{
    private readonly Uncompared<DateTimeOffset?> _renewedAt;
    private readonly Uncompared<DateTimeOffset?> _lastSeen;

    /// <summary>The member's node id. JSON omits it, because it is part of <see cref="Address"/>.</summary>
    [JsonIgnore]
    public NodeId Node => Address.Node;

    /// <summary>The member's name, which is a DNS label; null for none, and unless the caller is the member, its peer or a manager.</summary>
    public string? Name { get; init; }

    /// <summary>The IP address that the machine routes have given the member; null for none, and unless the caller may read its value.</summary>
    public string? IpAddress { get; init; }

    /// <summary>Whether the member has access, and if not, why. JSON omits it, because it follows from other properties.</summary>
    [JsonIgnore]
    public MemberStatus Status => this switch
    {
        { AwaitsApproval: true, IsNodeSuspended: false } => MemberStatus.Waiting,
        { IsSuspended: true } => MemberStatus.Suspended,
        { AwaitsSteps: true } => MemberStatus.Enrolling,
        _ => MemberStatus.Active,
    };

    /// <summary>The node's <see cref="NodeInfo.LastSeen"/>; null unless the caller may see the node. Equality ignores it.</summary>
    public DateTimeOffset? LastSeen { get => _lastSeen.Value; init => _lastSeen = new(value); }

    /// <summary>The node's current key, in a selection of nodes, and for managers while the member waits for approval. Otherwise null.</summary>
    public PublicKey? PublicKey { get; init; }

    /// <summary>The node's external id, for admins and the node itself. For none, it is empty in a selection of nodes, and otherwise null.</summary>
    public string? ExternalId { get; init; }

    /// <summary>The time at which the membership or its node expires, to the second; null when neither has an expiry.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>True when the membership has an expiry of its own.</summary>
    public bool IsTemporary { get; init; }

    /// <summary>The expiry of the membership itself, to the second; null for none. Its node may expire earlier.</summary>
    public DateTimeOffset? OwnExpiresAt { get; init; }

    /// <summary>The origin of the tags; null if it is unknown or there is none, or if the caller does not manage the network.</summary>
    public Setter? TagsSetBy { get; init; }

    /// <summary>The origin of the membership's expiry, or the caller that has removed it. Null when <see cref="TagsSetBy"/> would be.</summary>
    public Setter? ExpirySetBy { get; init; }

    /// <summary>The node's <see cref="NodeInfo.RenewedAt"/>, in a list that has a node selection. Otherwise null. Equality ignores it.</summary>
    public DateTimeOffset? RenewedAt { get => _renewedAt.Value; init => _renewedAt = new(value); }

    /// <summary>True when the member is suspended, in this network or with its node. It then has no peers and no rights.</summary>
    public bool IsSuspended { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsNodeSuspended { get; init; }

    /// <summary>True when the member waits for the approval that its join key requires. It is suspended until a manager approves it.</summary>
    public bool AwaitsApproval { get; init; }

    /// <summary>True while the member has no peers, because a host has yet to run its <c>AddEnrolmentSteps</c>.</summary>
    public bool AwaitsSteps { get; init; }

    /// <summary>For managers, while the member waits for approval: the host name that its machine claims. Nothing verifies it.</summary>
    public string? ClaimedName { get; init; }

    /// <summary>For managers, while the member waits for approval or for its enrolment steps: the join key that has admitted it.</summary>
    public AdmittingKey? AdmittedBy { get; init; }

    /// <summary>For managers, while the member waits for approval: the removal of its key pair from this network, such as a kick.</summary>
    public RemovalInfo? EarlierRemoval { get; init; }

    /// <inheritdoc/>
    public bool Equals(MemberInfo? other) => RecordContent<MemberInfo>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<MemberInfo>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<MemberInfo>.Print(this);
}

/// <summary>Whether a member has access, and if not, why.</summary>
public enum MemberStatus
{
    /// <summary>It has its peers and the permissions of its role.</summary>
    Active,

    /// <summary>It waits for the approval that its join key requires.</summary>
    Waiting,

    /// <summary>It has no peers until a host has run its enrolment steps. If this lasts, the host's log says which step is rejected.</summary>
    Enrolling,

    /// <summary>It or its node is suspended.</summary>
    Suspended,
}

/// <summary>The expiry of a membership.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="ExpiresAt">The expiry, to the second; null for none.</param>
public sealed record MemberExpiry(NetworkId Network, NodeId Target, DateTimeOffset? ExpiresAt);

/// <summary>The suspension of a membership. The suspension of its node is independent.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Suspended">True when the membership is suspended.</param>
public sealed record MemberSuspension(NetworkId Network, NodeId Target, bool Suspended);
