using System.Collections.Immutable;

namespace Membership.Events;

/// <summary>A node became a member.</summary>
/// <param name="Node">The node.</param>
/// <param name="Network">The network.</param>
/// <param name="Role">The role of the new member.</param>
public sealed record NetworkJoined(NodeId Node, NetworkId Network, Role Role) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.joined";

    /// <summary>The id of the join key that admitted the node; null when no key did.</summary>
    public uint? KeyId { get; init; }

    internal override EventSubjects Subjects => new(Network, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(KeyId is null ? 3 : 4);
        attributes.Add("node_id"u8, Node);
        attributes.Add("network_id"u8, Network);
        attributes.Add("role"u8, Role);
        if (KeyId is { } key) attributes.Add("key_id"u8, key);
    }
}

/// <summary>A node left a network or was deregistered, or its membership expired.</summary>
/// <param name="Node">The node.</param>
/// <param name="Network">The network.</param>
public sealed record NetworkLeft(NodeId Node, NetworkId Network) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.left";

    /// <summary>Null when a request caused the event; otherwise <see cref="DepartureCause.Expired"/>.</summary>
    public string? Cause { get; init; }

    /// <summary>The tags that the member had; null in a network without peer rules.</summary>
    public ImmutableArray<string>? OldTags { get; init; }

    /// <inheritdoc/>
    public bool Equals(NetworkLeft? other) => RecordContent<NetworkLeft>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<NetworkLeft>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<NetworkLeft>.Print(this);

    internal override EventSubjects Subjects => new(Network, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.ListedPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2 + (Cause is null ? 0 : 1) + (OldTags is null ? 0 : 1));
        attributes.Add("node_id"u8, Node);
        attributes.Add("network_id"u8, Network);
        if (Cause is not null) attributes.Add("cause"u8, Cause);
        if (OldTags is { } old) attributes.Add("old_tags"u8, old);
    }
}

/// <summary>A member was kicked.</summary>
/// <param name="Target">The former member.</param>
/// <param name="Network">The network.</param>
/// <param name="Role">The role of the former member.</param>
public sealed record MemberKicked(NodeId Target, NetworkId Network, Role Role) : Event
{
    /// <inheritdoc/>
    public override string Action => "member.kicked";

    /// <summary>The tags that the member had; null in a network without peer rules.</summary>
    public ImmutableArray<string>? OldTags { get; init; }

    /// <inheritdoc/>
    public bool Equals(MemberKicked? other) => RecordContent<MemberKicked>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<MemberKicked>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<MemberKicked>.Print(this);

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.ListedPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(OldTags is null ? 3 : 4);
        attributes.Add("target_node_id"u8, Target);
        attributes.Add("network_id"u8, Network);
        attributes.Add("role"u8, Role);
        if (OldTags is { } old) attributes.Add("old_tags"u8, old);
    }
}

/// <summary>The tags of a member changed.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Tags">The new tags.</param>
public sealed record MemberTagsChanged(NetworkId Network, NodeId Target, ImmutableArray<string> Tags) : Event
{
    /// <inheritdoc/>
    public override string Action => "member_tags.changed";

    /// <summary>The tags that the member had; null in a network without peer rules.</summary>
    public ImmutableArray<string>? OldTags { get; init; }

    /// <inheritdoc/>
    public bool Equals(MemberTagsChanged? other) => RecordContent<MemberTagsChanged>.Equal(this, other);

    /// <inheritdoc/>
    public override int GetHashCode() => RecordContent<MemberTagsChanged>.Hash(this);

    /// <inheritdoc/>
    public override string ToString() => RecordContent<MemberTagsChanged>.Print(this);

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(OldTags is null ? 3 : 4);
        attributes.Add("network_id"u8, Network);
        attributes.Add("target_node_id"u8, Target);
        attributes.Add("tags"u8, Tags);
        if (OldTags is { } old) attributes.Add("old_tags"u8, old);
    }
}

/// <summary>A plain member became an admin.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="OldRole">The former role.</param>
/// <param name="Cause">Null when a command changed the role; otherwise <see cref="RoleChangeCause.PreAssignment"/>.</param>
public sealed record MemberPromoted(NetworkId Network, NodeId Target, Role OldRole, string? Cause = null) : Event
{
    /// <inheritdoc/>
    public override string Action => "member.promoted";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes) =>
        RoleChangeCause.Describe(ref attributes, Network, Target, OldRole, Role.Admin, Cause);
}

/// <summary>An admin became a plain member.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="OldRole">The former role.</param>
/// <param name="Cause">Null when a command changed the role; otherwise <see cref="RoleChangeCause.PreAssignment"/>.</param>
public sealed record MemberDemoted(NetworkId Network, NodeId Target, Role OldRole, string? Cause = null) : Event
{
    /// <inheritdoc/>
    public override string Action => "member.demoted";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes) =>
        RoleChangeCause.Describe(ref attributes, Network, Target, OldRole, Role.Member, Cause);
}

/// <summary>The reasons for a role change without a command.</summary>
public static class RoleChangeCause
{
    /// <summary>The new external id of the node matches a pre-assigned role.</summary>
    public const string PreAssignment = "pre_assignment";

    internal static void Describe(
        ref AttributeWriter attributes, NetworkId network, NodeId target, Role oldRole, Role newRole, string? cause)
    {
        attributes.Begin(cause is null ? 4 : 5);
        attributes.Add("target_node_id"u8, target);
        attributes.Add("network_id"u8, network);
        attributes.Add("old_role"u8, oldRole);
        attributes.Add("new_role"u8, newRole);
        if (cause is not null) attributes.Add("cause"u8, cause);
    }
}
