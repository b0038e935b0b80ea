namespace Membership.Events;

/// <summary>A network was created. Its creator is the owner, or else the registry.</summary>
/// <param name="Network">The network.</param>
/// <param name="Name">The name.</param>
/// <param name="JoinRule">The join rule.</param>
/// <param name="Creator">The owner; node 0 when the registry owns the network.</param>
/// <param name="Enterprise">The enterprise flag.</param>
/// <param name="Managed">True when the network has rules.</param>
public sealed record NetworkCreated(
    NetworkId Network, string Name, JoinRule JoinRule, NodeId Creator, bool Enterprise, bool Managed) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.created";

    internal override EventSubjects Subjects => new(Network, default, Creator);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(6);
        attributes.Add("network_id"u8, Network);
        attributes.Add("name"u8, Name);
        attributes.Add("join_rule"u8, JoinRule.ToText());
        attributes.Add("creator_node_id"u8, Creator);
        attributes.Add("enterprise"u8, Enterprise);
        attributes.Add("managed"u8, Managed);
    }
}

/// <summary>A network was deleted with everything in it.</summary>
/// <param name="Network">The network.</param>
/// <param name="Name">The name.</param>
/// <param name="Members">The number of members.</param>
/// <param name="Enterprise">The enterprise flag.</param>
public sealed record NetworkDeleted(NetworkId Network, string Name, int Members, bool Enterprise) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.deleted";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.Reset;

    internal override IReadOnlyList<Scope> AffectedMembers => [Scope.Of(Network)];

    /// <summary>The requesters that could see the network; null when unknown. Not an attribute of the event.</summary>
    public Audience? Audience { get; init; }

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(4);
        attributes.Add("network_id"u8, Network);
        attributes.Add("name"u8, Name);
        attributes.Add("members"u8, Members);
        attributes.Add("enterprise"u8, Enterprise);
    }
}

/// <summary>A network was renamed.</summary>
/// <param name="Network">The network.</param>
/// <param name="OldName">The former name.</param>
/// <param name="NewName">The new name.</param>
public sealed record NetworkRenamed(NetworkId Network, string OldName, string NewName) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.renamed";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.OwnRecord;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("old_name"u8, OldName);
        attributes.Add("new_name"u8, NewName);
    }
}

/// <summary>The enterprise flag of a network changed.</summary>
/// <param name="Network">The network.</param>
/// <param name="Enterprise">The enterprise flag.</param>
/// <param name="Members">The number of members.</param>
public sealed record NetworkEnterpriseChanged(NetworkId Network, bool Enterprise, int Members) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.enterprise_changed";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("enterprise"u8, Enterprise);
        attributes.Add("members"u8, Members);
    }
}

/// <summary>The join rule or the join token of a network changed.</summary>
/// <param name="Network">The network.</param>
/// <param name="OldRule">The former rule.</param>
/// <param name="NewRule">The new rule.</param>
/// <param name="TokenChanged">True when the join token changed.</param>
public sealed record NetworkJoinRuleChanged(NetworkId Network, JoinRule OldRule, JoinRule NewRule, bool TokenChanged) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.join_rule_changed";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(4);
        attributes.Add("network_id"u8, Network);
        attributes.Add("old_rule"u8, OldRule.ToText());
        attributes.Add("new_rule"u8, NewRule.ToText());
        attributes.Add("token_changed"u8, TokenChanged);
    }
}

/// <summary>The admin token of a network was set or cleared.</summary>
/// <param name="Network">The network.</param>
public sealed record NetworkAdminTokenChanged(NetworkId Network) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.admin_token_changed";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.Admins;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(1);
        attributes.Add("network_id"u8, Network);
    }
}

/// <summary>The expression policy of a network was set.</summary>
/// <param name="Network">The network.</param>
/// <param name="Size">The length of the document in bytes.</param>
public sealed record ExprPolicySet(NetworkId Network, int Size) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.expr_policy_set";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("network_id"u8, Network);
        attributes.Add("size"u8, Size);
    }
}

/// <summary>The expression policy of a network was removed.</summary>
/// <param name="Network">The network.</param>
public sealed record ExprPolicyCleared(NetworkId Network) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.expr_policy_cleared";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(1);
        attributes.Add("network_id"u8, Network);
    }
}

/// <summary>The pre-assigned roles of a network were replaced.</summary>
/// <param name="Network">The network.</param>
/// <param name="Count">The number of pre-assigned roles.</param>
public sealed record PreAssignmentsSet(NetworkId Network, int Count) : Event
{
    /// <inheritdoc/>
    public override string Action => "rbac.preassignments_set";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.Admins;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("network_id"u8, Network);
        attributes.Add("count"u8, Count);
    }
}

/// <summary>A network got a new owner without a transfer.</summary>
/// <param name="Network">The network.</param>
/// <param name="OldOwner">The former owner; node 0 when the network had none.</param>
/// <param name="NewOwner">The new owner; node 0 for the registry.</param>
/// <param name="Cause">The reason; see <see cref="OwnerChangeCause"/>.</param>
public sealed record OwnerChanged(NetworkId Network, NodeId OldOwner, NodeId NewOwner, string Cause) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.owner_changed";

    internal override EventSubjects Subjects => new(Network, default, OldOwner, NewOwner);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(4);
        attributes.Add("network_id"u8, Network);
        attributes.Add("old_owner"u8, OldOwner);
        attributes.Add("new_owner"u8, NewOwner);
        attributes.Add("cause"u8, Cause);
    }
}

/// <summary>A network was handed to another member or to the registry.</summary>
/// <param name="Network">The network.</param>
/// <param name="OldOwner">The former owner, which is now an admin; node 0 for the registry.</param>
/// <param name="NewOwner">The new owner; node 0 for the registry.</param>
/// <param name="NewOwnerOldRole">The former role of the new owner; <see cref="Role.None"/> for the registry.</param>
public sealed record OwnershipTransferred(NetworkId Network, NodeId OldOwner, NodeId NewOwner, Role NewOwnerOldRole) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.ownership_transferred";

    internal override EventSubjects Subjects => new(Network, default, OldOwner, NewOwner);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(4);
        attributes.Add("network_id"u8, Network);
        attributes.Add("old_owner"u8, OldOwner);
        attributes.Add("new_owner"u8, NewOwner);
        attributes.Add("new_owner_old_role"u8, NewOwnerOldRole);
    }
}

/// <summary>The reasons for a new owner without a transfer.</summary>
public static class OwnerChangeCause
{
    /// <summary>The owner left. The new owner is an admin that is neither a guest nor suspended, or else the registry.</summary>
    public const string Succession = "succession";

    /// <summary>The network was empty, so the first node to join owns it. Only state versions up to 13 have this cause.</summary>
    public const string FirstJoiner = "first_joiner";
}

/// <summary>The policy of a network changed. The attributes hold the old and new value of each changed field.</summary>
/// <param name="Network">The network.</param>
/// <param name="Old">The former policy.</param>
/// <param name="New">The new policy.</param>
public sealed record NetworkPolicyChanged(NetworkId Network, NetworkPolicy Old, NetworkPolicy New) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.policy_changed";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.None;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    internal override void Describe(ref AttributeWriter attributes)
    {
        var maxMembers = Old.MaxMembers != New.MaxMembers;
        var ports = !Old.AllowedPorts.AsSpan().SequenceEqual(New.AllowedPorts.AsSpan());
        var description = Old.Description != New.Description;
        attributes.Begin(1 + (maxMembers ? 2 : 0) + (ports ? 2 : 0) + (description ? 2 : 0));
        attributes.Add("network_id"u8, Network);
        if (maxMembers)
        {
            attributes.Add("old_max_members"u8, Old.MaxMembers);
            attributes.Add("new_max_members"u8, New.MaxMembers);
        }

        if (ports)
        {
            attributes.Add("old_allowed_ports"u8, Old.AllowedPorts);
            attributes.Add("new_allowed_ports"u8, New.AllowedPorts);
        }

        if (description)
        {
            attributes.Add("old_description"u8, Old.Description);
            attributes.Add("new_description"u8, New.Description);
        }
    }
}
