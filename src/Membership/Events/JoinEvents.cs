using System.Collections.Immutable;

namespace Membership.Events;

/// <summary>A join key was created.</summary>
/// <param name="Network">The network.</param>
/// <param name="KeyId">The id of the key.</param>
/// <param name="Label">The label.</param>
/// <param name="ExpiresAt">The expiry in Unix seconds; 0 for none.</param>
/// <param name="Uses">The number of nodes that the key admits; 0 for any number.</param>
/// <param name="Tags">The tags of the new members.</param>
/// <param name="MemberLifetimeS">The seconds after which each new membership expires; 0 for no expiry.</param>
public sealed record JoinKeyCreated(
    NetworkId Network, uint KeyId, string Label, uint ExpiresAt, uint Uses, ImmutableArray<string> Tags, uint MemberLifetimeS) : Event
{
    /// <summary>True when the key also registers nodes.</summary>
    public bool Enrols { get; init; }

    /// <summary>True when the machines that the key admits wait for approval.</summary>
    public bool RequiresApproval { get; init; }

    /// <summary>The lifetime of the nodes that the key registers, in seconds; 0 for permanent nodes.</summary>
    public uint NodeLifetimeS { get; init; }

    /// <inheritdoc/>
    public override string Action => "join_key.created";

    /// <inheritdoc/>
    public bool Equals(JoinKeyCreated? other) => RecordContent<JoinKeyCreated>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<JoinKeyCreated>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<JoinKeyCreated>.Print(this);

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(7 + (Enrols ? 2 : 0) + (RequiresApproval ? 1 : 0));
        attributes.Add("network_id"u8, Network);
        attributes.Add("key_id"u8, KeyId);
        attributes.Add("label"u8, Label);
        attributes.Add("expires_at"u8, ExpiresAt);
        attributes.Add("uses"u8, Uses);
        attributes.Add("tags"u8, Tags);
        attributes.Add("member_lifetime_s"u8, MemberLifetimeS);
        if (Enrols)
        {
            attributes.Add("enrols"u8, true);
            attributes.Add("node_lifetime_s"u8, NodeLifetimeS);
        }

        if (RequiresApproval) attributes.Add("requires_approval"u8, true);
    }
}

/// <summary>A join key was removed. The keys of a deleted network yield no such event.</summary>
/// <param name="Network">The network.</param>
/// <param name="KeyId">The id of the key.</param>
/// <param name="Cause">The reason; see <see cref="JoinKeyCause"/>.</param>
public sealed record JoinKeyRemoved(NetworkId Network, uint KeyId, string Cause) : Event
{
    /// <inheritdoc/>
    public override string Action => "join_key.removed";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("key_id"u8, KeyId);
        attributes.Add("cause"u8, Cause);
    }
}

/// <summary>An admin has lifted a removal. An admission lifts one without this event.</summary>
/// <param name="Network">The network.</param>
/// <param name="PublicKey">The public key that the network's join keys admit again.</param>
public sealed record RemovalLifted(NetworkId Network, PublicKey PublicKey) : Event
{
    /// <inheritdoc/>
    public override string Action => "removal.lifted";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("network_id"u8, Network);
        attributes.Add("public_key"u8, PublicKey.ToString());
    }
}

/// <summary>A node asked to join a network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Node">The node.</param>
public sealed record JoinRequestCreated(NetworkId Network, NodeId Node) : Event
{
    /// <inheritdoc/>
    public override string Action => "join_request.created";

    internal override EventSubjects Subjects => new(Network, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("network_id"u8, Network);
        attributes.Add("node_id"u8, Node);
    }
}

/// <summary>A join request was removed.</summary>
/// <param name="Network">The network.</param>
/// <param name="Node">The node.</param>
/// <param name="Cause">The reason; see <see cref="JoinRequestCause"/>.</param>
public sealed record JoinRequestRemoved(NetworkId Network, NodeId Node, string Cause) : Event
{
    /// <inheritdoc/>
    public override string Action => "join_request.removed";

    internal override EventSubjects Subjects => new(Network, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("node_id"u8, Node);
        attributes.Add("cause"u8, Cause);
    }
}

/// <summary>The reasons for which a join key is removed.</summary>
public static class JoinKeyCause
{
    /// <summary>A request revoked the key.</summary>
    public const string Revoked = "revoked";

    /// <summary>The key has admitted its last node.</summary>
    public const string UsedUp = "used_up";

    /// <summary>The key has expired.</summary>
    public const string Expired = "expired";

    /// <summary>The member that created the key is no longer a member.</summary>
    public const string CreatorLeft = "creator_left";

    /// <summary>The member that created the key was demoted.</summary>
    public const string CreatorDemoted = "creator_demoted";
}

/// <summary>The reasons for which a join request is removed.</summary>
public static class JoinRequestCause
{
    /// <summary>The request was approved.</summary>
    public const string Approved = "approved";

    /// <summary>The request was declined.</summary>
    public const string Declined = "declined";

    /// <summary>The node withdrew its request.</summary>
    public const string Withdrawn = "withdrawn";

    /// <summary>Nobody decided within 30 days.</summary>
    public const string Expired = "expired";

    /// <summary>The node became a member in another way.</summary>
    public const string Joined = "joined";

    /// <summary>The node was deregistered or has expired.</summary>
    public const string NodeDeregistered = "node_deregistered";

    /// <summary>The network got another join rule.</summary>
    public const string JoinRuleChanged = "join_rule_changed";

    /// <summary>The network was deleted.</summary>
    public const string NetworkDeleted = "network_deleted";
}
