using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>A new join key. No later query shows its text.</summary>
/// <param name="Network">The network.</param>
/// <param name="KeyId">The id, by which the key is listed and revoked.</param>
/// <param name="Key">The text that a node needs to join.
/// It is empty in a dry run, and when a node retries the request with a replaced key or an old signature.</param>
public sealed record CreatedJoinKey(NetworkId Network, uint KeyId, string Key)
{
    /// <summary>
    /// The expiry of the key, to the second; null for none. For an expiry that was given as a duration, it is also null in a dry run, and in a retry after
    /// the key was removed.
    /// </summary>
    public DateTimeOffset? ExpiresAt { get; init; }

    /// <summary>The number of nodes that the key admits; 0 for any number.</summary>
    public uint Uses { get; init; }

    /// <summary>The time after which each new membership expires; null for no expiry.</summary>
    public TimeSpan? MemberLifetime { get; init; }

    /// <summary>True when the key also registers nodes.</summary>
    public bool Enrols { get; init; }

    /// <summary>True when the machines that the key admits wait for approval.</summary>
    public bool RequiresApproval { get; init; }

    /// <summary>The TTL of the lease that each enrolled node gets; null for permanent nodes.</summary>
    public TimeSpan? NodeLifetime { get; init; }

    /// <summary>Returns a string without the secret.</summary>
    public override string ToString() => $"key {KeyId} of network {Network}";
}

/// <summary>A join key in a list.</summary>
/// <param name="KeyId">The id.</param>
/// <param name="Label">The label; empty for none.</param>
/// <param name="Creator">The member that created the key; null when a token did. The key is removed when this member no longer manages the network.</param>
/// <param name="CreatedAt">The cluster time of the creation, to the second.</param>
/// <param name="ExpiresAt">The expiry, to the second; null for none.</param>
/// <param name="Uses">The number of nodes that the key admits in all; 0 for any number.</param>
/// <param name="Used">The number of nodes that the key has admitted.</param>
/// <param name="Tags">The tags of the new members.</param>
/// <param name="MemberLifetime">The time after which each new membership expires; null for no expiry.</param>
public sealed record JoinKeyInfo(
    uint KeyId, string Label, NodeId? Creator, DateTimeOffset CreatedAt, DateTimeOffset? ExpiresAt, uint Uses, uint Used, ImmutableArray<string> Tags,
    TimeSpan? MemberLifetime)
{
    /// <summary>True when the key also registers nodes.</summary>
    public bool Enrols { get; init; }

    /// <summary>True when the machines that the key admits wait for approval.</summary>
    public bool RequiresApproval { get; init; }

    /// <summary>The TTL of the lease that each enrolled node gets; null for permanent nodes.</summary>
    public TimeSpan? NodeLifetime { get; init; }

    /// <summary>For admins: the external id of the nodes that the key registers; null for none.</summary>
    public string? ExternalId { get; init; }

    /// <summary>True during the last week of an enrolling key that lasts a month or more and has been used. Replace it before machines are rejected.</summary>
    public bool ExpiresSoon { get; init; }

    /// <inheritdoc/>
    public bool Equals(JoinKeyInfo? other) => RecordContent<JoinKeyInfo>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<JoinKeyInfo>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<JoinKeyInfo>.Print(this);
}

/// <summary>A key pair that was removed from a network. The join keys that have admitted it reject it.</summary>
/// <param name="PublicKey">The public key of the pair.</param>
/// <param name="Node">The node that had the pair; null when a record from before state version 12 does not show it.</param>
/// <param name="Cause">The reason.</param>
/// <param name="RemovedAt">The cluster time of the departure, to the second; null for a record from before state version 12.</param>
/// <param name="KeyIds">The live join keys that reject the pair, now or from <see cref="RefusedFrom"/> on.</param>
public sealed record RemovalInfo(PublicKey PublicKey, NodeId? Node, RemovalCause Cause, DateTimeOffset? RemovedAt, ImmutableArray<uint> KeyIds)
{
    /// <summary>The expiry that the machine had, to the second, if it has not passed; otherwise null. A machine that returns earlier keeps this date.</summary>
    public DateTimeOffset? RefusedFrom { get; init; }

    /// <inheritdoc/>
    public bool Equals(RemovalInfo? other) => RecordContent<RemovalInfo>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<RemovalInfo>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<RemovalInfo>.Print(this);
}

/// <summary>The result of lifting a removal.</summary>
/// <param name="Network">The network.</param>
/// <param name="PublicKey">The public key of the pair.</param>
/// <param name="Existing">False when the pair had no removal, so nothing changed.</param>
public sealed record LiftedRemoval(NetworkId Network, PublicKey PublicKey, bool Existing);

/// <summary>The result of asking to join.</summary>
/// <param name="Network">The network.</param>
/// <param name="Existing">True when the node had asked before, so nothing changed.</param>
public sealed record SentJoinRequest(NetworkId Network, bool Existing);

/// <summary>A join request that waits for a decision.</summary>
/// <param name="Network">The network.</param>
/// <param name="Node">The node that asks.</param>
/// <param name="CreatedAt">The cluster time of the request, to the second. The request expires 30 days later.</param>
public sealed record JoinRequest(NetworkId Network, NodeId Node, DateTimeOffset CreatedAt);
