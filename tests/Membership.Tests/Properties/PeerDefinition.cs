using System.Collections.Immutable;
using Membership.Events;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties;

/// <summary>Defines peers a second time, from the rules and the lists of members that an admin gets.</summary>
internal static class PeerDefinition
{
    /// <summary>Returns the memberships of the other nodes in the networks in which they are peers of a node.</summary>
    public static IEnumerable<MemberAnswer> PeersOf(MembershipState state, NodeId node) =>
        from network in state.AsAdmin().GetNode(node).Answer?.Networks ?? []
        let own = state.Member(network, node)!
        let rules = RulesOf(state, network)
        from other in state.Members(network)
        where other.Address.Node != node && IsConnected(own) && IsConnected(other) && Match(rules, own.Tags, other.Tags)
        select other;

    /// <summary>Returns true when a stream may name a node after a step: the node had tags that the rules show, or a network had no rules.</summary>
    public static bool MayName(Step step, NodeId viewer, NodeId node) => step.After.Tables.Members.NetworksOf(viewer).Any(network =>
    {
        var changes = step.Emitted<PeerRulesChanged>().Where(changed => changed.Network == network).Select(changed => changed.Rules);
        var hadNoRules = changes.Append(RulesOf(step.Before, network)).Any(rules => rules.IsDefault);
        var own = StoredTags(step.After, network, viewer).Single();
        return TagsDuring(step, network, node).Any(tags => hadNoRules || Match(RulesOf(step.After, network), own, tags));
    });

    public static PeerRules RulesOf(MembershipState state, NetworkId network) => state.AsAdmin().GetNetwork(network).Answer?.PeerRules ?? PeerRules.Everybody;

    private static bool IsConnected(MemberAnswer member) => member is { IsSuspended: false, AwaitsSteps: false };

    private static bool Match(PeerRules rules, ImmutableArray<string> one, ImmutableArray<string> other) =>
        rules.Pairs.Any(pair => (Has(one, pair.First) && Has(other, pair.Second)) || (Has(one, pair.Second) && Has(other, pair.First)));

    private static bool Has(ImmutableArray<string> tags, string side) => side == "*" || tags.Contains(side);

    private static IEnumerable<ImmutableArray<string>> TagsDuring(Step step, NetworkId network, NodeId node) =>
    [
        .. StoredTags(step.Before, network, node),
        .. StoredTags(step.After, network, node),
        .. step.Emitted<NetworkJoined>().Where(joined => joined.Network == network && joined.Node == node).Select(_ => ImmutableArray<string>.Empty),
        .. step.Emitted<MemberTagsChanged>().Where(changed => changed.Network == network && changed.Target == node).Select(changed => changed.Tags),
    ];

    // No query shows a member that has expired, and waits for its removal.
    private static IEnumerable<ImmutableArray<string>> StoredTags(MembershipState state, NetworkId network, NodeId node) =>
        state.Tables.Members.TryGetValue(network, node, out var member) ? [member.Tags] : [];
}
