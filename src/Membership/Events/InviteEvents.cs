namespace Membership.Events;

/// <summary>An invite was sent.</summary>
/// <param name="Network">The network.</param>
/// <param name="Inviter">The node that sent the invite.</param>
/// <param name="Target">The invited node.</param>
public sealed record InviteCreated(NetworkId Network, NodeId Inviter, NodeId Target) : Event
{
    /// <inheritdoc/>
    public override string Action => "invite.created";

    internal override EventSubjects Subjects => new(Network, Target, Inviter);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("inviter_id"u8, Inviter);
        attributes.Add("target_node_id"u8, Target);
    }
}

/// <summary>An invite was accepted or declined.</summary>
/// <param name="Node">The invited node.</param>
/// <param name="Network">The network.</param>
/// <param name="Accepted">True when the invite was accepted, false when it was declined.</param>
public sealed record InviteResponded(NodeId Node, NetworkId Network, bool Accepted) : Event
{
    /// <inheritdoc/>
    public override string Action => "invite.responded";

    internal override EventSubjects Subjects => new(Network, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => Accepted ? PeerEffect.AnyPeer : PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("node_id"u8, Node);
        attributes.Add("network_id"u8, Network);
        attributes.Add("accepted"u8, Accepted);
    }
}

/// <summary>An invite was removed before it was accepted or declined.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The invited node.</param>
/// <param name="Cause">The reason; see <see cref="InviteRevokeCause"/>.</param>
public sealed record InviteRevoked(NetworkId Network, NodeId Target, string Cause) : Event
{
    /// <inheritdoc/>
    public override string Action => "invite.revoked";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("target_node_id"u8, Target);
        attributes.Add("cause"u8, Cause);
    }
}

/// <summary>An invite expired.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The invited node.</param>
public sealed record InviteExpired(NetworkId Network, NodeId Target) : Event
{
    /// <inheritdoc/>
    public override string Action => "invite.expired";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("network_id"u8, Network);
        attributes.Add("target_node_id"u8, Target);
    }
}

/// <summary>The reasons for removing an invite before it is accepted or declined.</summary>
public static class InviteRevokeCause
{
    /// <summary>A request revoked the invite.</summary>
    public const string Revoked = "revoked";

    /// <summary>The inviter left the network.</summary>
    public const string InviterLeft = "inviter_left";

    /// <summary>The inviter was kicked.</summary>
    public const string InviterKicked = "inviter_kicked";

    /// <summary>The inviter was demoted.</summary>
    public const string InviterDemoted = "inviter_demoted";

    /// <summary>The inviter or the target was deregistered.</summary>
    public const string NodeDeregistered = "node_deregistered";

    /// <summary>The join rule of the network changed from <c>invite</c> to another rule.</summary>
    public const string JoinRuleChanged = "join_rule_changed";

    /// <summary>The network was deleted.</summary>
    public const string NetworkDeleted = "network_deleted";

    /// <summary>The target became a member in another way.</summary>
    public const string Joined = "joined";
}
