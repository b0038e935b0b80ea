using System.Collections.Immutable;

namespace Membership.Events;

/// <summary>The peer rules of a network changed.</summary>
/// <param name="Network">The network.</param>
/// <param name="Rules">The new rules.</param>
public sealed record PeerRulesChanged(NetworkId Network, PeerRules Rules) : Event
{
    /// <inheritdoc/>
    public override string Action => "network.peer_rules_changed";

    internal override EventSubjects Subjects => new(Network, default);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => [];

    /// <summary>Reads the attribute <c>pairs</c>; null when a text is not a pair.</summary>
    internal static PeerRules? ReadRules(ImmutableArray<string> texts)
    {
        var pairs = new TagPair[texts.Length];
        for (var i = 0; i < pairs.Length; i++)
        {
            if (!TagPair.TryParse(texts[i], out pairs[i])) return null;
        }

        return new(pairs);
    }

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2);
        attributes.Add("network_id"u8, Network);
        attributes.Add("pairs"u8, ImmutableArray.CreateRange(Rules.Pairs, static pair => pair.ToString()));
    }
}

/// <summary>A member was suspended or resumed in one network.</summary>
/// <param name="Network">The network.</param>
/// <param name="Target">The member.</param>
/// <param name="Suspended">True when the member was suspended.</param>
public sealed record MemberSuspensionSet(NetworkId Network, NodeId Target, bool Suspended) : Event
{
    /// <summary>True when a new member is suspended only until a manager approves it, because its join key requires that.</summary>
    public bool AwaitsApproval { get; init; }

    /// <inheritdoc/>
    public override string Action => "member.suspension_set";

    internal override EventSubjects Subjects => new(Network, Target);

    internal override VisibleTo VisibleTo => VisibleTo.NetworkViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => Subjects.ToMembers();

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(AwaitsApproval ? 4 : 3);
        attributes.Add("network_id"u8, Network);
        attributes.Add("target_node_id"u8, Target);
        attributes.Add("suspended"u8, Suspended);
        if (AwaitsApproval) attributes.Add("awaits_approval"u8, true);
    }
}

/// <summary>A node was suspended or resumed in all its networks.</summary>
/// <param name="Node">The node.</param>
/// <param name="Suspended">True when the node was suspended.</param>
public sealed record NodeSuspensionSet(NodeId Node, bool Suspended) : Event
{
    /// <inheritdoc/>
    public override string Action => "node.suspension_set";

    internal WatchedNetwork Watched { get; init; }

    internal override EventSubjects Subjects => new(Watched.Id, Node);

    internal override VisibleTo VisibleTo => VisibleTo.NodeViewers;

    internal override PeerEffect PeerEffect => PeerEffect.AnyPeer;

    internal override IReadOnlyList<Scope> AffectedMembers => [new(Watched.Id, Node)];

    internal override void Describe(ref AttributeWriter attributes)
    {
        attributes.Begin(2 + Watched.AttributeCount);
        attributes.Add("node_id"u8, Node);
        attributes.Add("suspended"u8, Suspended);
        Watched.Describe(ref attributes);
    }
}
