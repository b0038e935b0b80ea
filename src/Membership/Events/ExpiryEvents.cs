namespace Membership.Events;

/// <summary>The expiry of a membership was set or removed.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="ExpiresAt">The expiry in Unix seconds; 0 for none.</param>
public sealed record MemberExpirySet(NetworkId Network, NodeId Target, uint ExpiresAt) : Event
{
    /// <inheritdoc/>
    public override string Action => "member.expiry_set";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("target_node_id"u8, Target);
        attributes.Add("expires_at"u8, ExpiresAt);
    }
}

/// <summary>The fixed expiry of a node was set or removed.</summary>
/// <param name="Node">The node.</param>
/// <param name="ExpiresAt">The expiry in Unix seconds; 0 for none.</param>
public sealed record NodeExpirySet(NodeId Node, uint ExpiresAt) : Event
{
    /// <inheritdoc/>
    public override string Action => "node.expiry_set";

    internal override EventSubjects Subjects => new(null, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NodeViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("node_id"u8, Node);
        attributes.Add("expires_at"u8, ExpiresAt);
    }
}

/// <summary>A node became ephemeral or permanent, or got another lifetime.</summary>
/// <param name="Node">The node.</param>
/// <param name="LifetimeS">The seconds for which a renewal keeps the node; 0 for a permanent node.</param>
public sealed record NodeEphemeralSet(NodeId Node, uint LifetimeS) : Event
{
    /// <inheritdoc/>
    public override string Action => "node.ephemeral_set";

    internal override EventSubjects Subjects => new(null, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NodeViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("node_id"u8, Node);
        attributes.Add("lifetime_s"u8, LifetimeS);
    }
}

/// <summary>The reasons for which a membership or a node is removed without a request.</summary>
public static class DepartureCause
{
    /// <summary>It has expired.</summary>
    public const string Expired = "expired";
}
