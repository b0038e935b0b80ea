using System.Net;

namespace Membership.Events;

/// <summary>The range of the machines' IP addresses was stored or changed.</summary>
/// <param name="Range">The range; null for no addresses.</param>
/// <param name="ValueName">The member value that holds each machine's offset in the range.</param>
public sealed record AddressRangeSet(IPNetwork? Range, string ValueName) : Event
{
    /// <inheritdoc/>
    public override string Action => "address_range.set";

    internal override EventSubjects Subjects => default;

    internal override VisibleTo VisibleTo => VisibleTo.Admins;

    internal override PeerEffect PeerEffect => PeerEffect.Reset;

    internal override IReadOnlyList<Scope> AffectedMembers => [Scope.Cluster];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("range"u8, Range is { } range ? AddressPlan.ToText(range) : "none");
        attributes.Add("value_name"u8, ValueName);
    }
}

/// <summary>A member got its first name from its machine's host name, or a manager renamed it.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Name">The new name.</param>
public sealed record MemberRenamed(NetworkId Network, NodeId Target, string Name) : Event
{
    /// <inheritdoc/>
    public override string Action => "member.renamed";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkManagers;

    internal override PeerEffect PeerEffect => PeerEffect.ListedPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("target_node_id"u8, Target);
        attributes.Add("name"u8, Name);
    }
}

/// <summary>A host has run its enrolment steps for a member, which now has peers. A registry whose hosts have no such steps never has this event.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
public sealed record EnrolmentFinished(NetworkId Network, NodeId Target) : Event
{
    /// <inheritdoc/>
    public override string Action => "enrolment.finished";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("network_id"u8, Network);
        attributes.Add("target_node_id"u8, Target);
    }
}
