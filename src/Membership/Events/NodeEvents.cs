namespace Membership.Events;

/// <summary>A node was registered.</summary>
/// <param name="Node">The node.</param>
public sealed record NodeRegistered(NodeId Node) : Event
{
    /// <inheritdoc/>
    public override string Action => "node.registered";

    internal override EventSubjects Subjects => new(null, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NodeViewers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(1);
        attributes.Add("node_id"u8, Node);
    }
}

/// <summary>A node was deregistered. It left its networks, and its invites were removed.</summary>
/// <param name="Node">The node.</param>
public sealed record NodeDeregistered(NodeId Node) : Event
{
    /// <inheritdoc/>
    public override string Action => "node.deregistered";

    /// <summary>Null when a request caused the event; otherwise <see cref="DepartureCause.Expired"/>.</summary>
    public string? Cause { get; init; }

    /// <summary>The number of the node's networks, with the backbone. Null after an expiry, and before state version 9.</summary>
    public uint? Networks { get; init; }

    internal override EventSubjects Subjects => new(null, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NodeViewers;

    internal override PeerEffect PeerEffect => PeerEffect.ListedPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(1 + (Networks is null ? 0 : 1) + (Cause is null ? 0 : 1));
        attributes.Add("node_id"u8, Node);
        if (Networks is { } networks) attributes.Add("networks"u8, networks);
        if (Cause is not null) attributes.Add("cause"u8, Cause);
    }
}

/// <summary>A node has a new key.</summary>
/// <param name="Node">The node.</param>
/// <param name="KeyVersion">The version of the new key.</param>
public sealed record NodeKeyRotated(NodeId Node, uint KeyVersion) : Event
{
    /// <inheritdoc/>
    public override string Action => "node.key_rotated";

    internal override EventSubjects Subjects => new(null, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NodeViewers;

    internal override PeerEffect PeerEffect => PeerEffect.ListedPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("node_id"u8, Node);
        attributes.Add("key_version"u8, KeyVersion);
    }
}

/// <summary>The external id of a node changed.</summary>
/// <param name="Node">The node.</param>
/// <param name="ExternalId">The new external id.</param>
public sealed record ExternalIdSet(NodeId Node, string ExternalId) : Event
{
    /// <inheritdoc/>
    public override string Action => "identity.external_id_set";

    internal override EventSubjects Subjects => new(null, Node);

    internal override VisibleTo VisibleTo => VisibleTo.Node;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("node_id"u8, Node);
        attributes.Add("external_id"u8, ExternalId);
    }
}

/// <summary>The task-exec flag of a node changed.</summary>
/// <param name="Node">The node.</param>
/// <param name="OldEnabled">The former value.</param>
/// <param name="NewEnabled">The new value.</param>
public sealed record TaskExecChanged(NodeId Node, bool OldEnabled, bool NewEnabled) : Event
{
    /// <inheritdoc/>
    public override string Action => "task_exec.changed";

    internal override EventSubjects Subjects => new(null, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NodeViewers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("node_id"u8, Node);
        attributes.Add("old_enabled"u8, OldEnabled);
        attributes.Add("new_enabled"u8, NewEnabled);
    }
}
