using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>The result of registering or deregistering a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Existing">True when the node was already registered before the request.</param>
public sealed record NodeRegistration(NodeId Node, bool Existing);

/// <summary>The result of a key rotation.</summary>
/// <param name="Node">The node.</param>
/// <param name="KeyVersion">The version of the new key, 2 or more.</param>
public sealed record RotatedKey(NodeId Node, uint KeyVersion);

/// <summary>The external id of a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="ExternalId">0 to 256 UTF-8 bytes.</param>
public sealed record NodeExternalId(NodeId Node, string ExternalId);

/// <summary>The task-exec flag of a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="TaskExec">The flag.</param>
public sealed record NodeTaskExec(NodeId Node, bool TaskExec);

/// <summary>A registered node.</summary>
/// <param name="Node">The node.</param>
/// <param name="PublicKey">The node's current key.</param>
/// <param name="KeyVersion">The version of the key.</param>
/// <param name="TaskExec">The task-exec flag.</param>
/// <param name="RegisteredAt">The cluster time of the registration, to the second.</param>
/// <param name="Networks">The node's networks that the caller can see, in ascending order, without the backbone.</param>
/// <param name="ExternalId">The external id; null unless the caller is the node itself or an admin.</param>
public sealed record NodeInfo(
    NodeId Node,
    PublicKey PublicKey,
    uint KeyVersion,
    bool TaskExec,
    DateTimeOffset RegisteredAt,
    ImmutableArray<NetworkId> Networks,
    string? ExternalId)
{
    private readonly Uncompared<DateTimeOffset?> _renewedAt;
    private readonly Uncompared<DateTimeOffset?> _lastSeen;

    /// <summary>For admins: the former keys that the registry keeps, the newest first. Empty for other callers.</summary>
    public ImmutableArray<PublicKey> FormerKeys { get; init; } = [];

    /// <summary>The time at which the node expires, to the second: the earlier of its fixed expiry and that of its lease. Null when it has neither.</summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The TTL of an ephemeral node's lease; null for other nodes.</summary>
    public TimeSpan? Lifetime { get; init; }

    /// <summary>When an ephemeral node last renewed its lease, to the second; null for other nodes, and until the first renewal.</summary>
    /// <remarks>Equality ignores it.</remarks>
    public DateTimeOffset? RenewedAt { get => _renewedAt.Value; init => _renewedAt = new(value); }

    /// <summary>When the node last renewed, with or without a lease, to the second; null until it first does. Equality ignores it.</summary>
    public DateTimeOffset? LastSeen { get => _lastSeen.Value; init => _lastSeen = new(value); }

    /// <summary>For admins: who has set or removed the lifetime; null if that is unknown or nobody has.</summary>
    public Setter? LifetimeSetBy { get; init; }

    /// <summary>True when the node is suspended in all its networks.</summary>
    public bool IsSuspended { get; init; }

    /// <inheritdoc/>
    public bool Equals(NodeInfo? other) => RecordContent<NodeInfo>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<NodeInfo>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<NodeInfo>.Print(this);
}

/// <summary>The expiry of a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="ExpiresAt">The expiry, to the second; null for none. After a renewal, it is the earlier of the fixed expiry and that of the lease.</param>
public sealed record NodeExpiry(NodeId Node, DateTimeOffset? ExpiresAt);

/// <summary>The suspension of a node.</summary>
/// <param name="Node">The node.</param>
/// <param name="Suspended">True when the node is suspended in all its networks.</param>
public sealed record NodeSuspension(NodeId Node, bool Suspended);
