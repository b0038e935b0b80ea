using System.Collections.Immutable;
using Membership.Queries;
using Membership.State;
using Xunit;

namespace Membership.Tests.Properties;

/// <summary>The rules of owners and inboxes, which hold in every state. They use only the public queries.</summary>
internal static class Rules
{
    // The numbers of the specification. They are not taken from Limits, so that the properties detect a wrong limit.
    public const int InboxMax = 100;
    public const long InviteLifeMs = 30 * 24 * 3_600_000L;

    public static void NetworksWithMembersHaveOneOwner(MembershipState state)
    {
        foreach (var network in state.Networks())
        {
            var members = state.Members(network.Id);
            var owners = members.Count(member => member.Role == Role.Owner);
            if (!members.IsEmpty && owners != 1) Assert.Fail($"The network {network.Name} has {members.Length} members and {owners} owners.");
        }
    }

    public static void InboxesAreWithinTheirLimits(MembershipState state)
    {
        foreach (var node in state.Nodes())
        {
            var inbox = state.Inbox(node);
            if (inbox.Length > InboxMax) Assert.Fail($"Node {node} has {inbox.Length} live invites.");
            if (inbox.DistinctBy(invite => invite.Network).Count() < inbox.Length) Assert.Fail($"Node {node} has two invites to one network.");
            if (inbox.Any(invite => state.ClusterTime - invite.CreatedAt > InviteLifeMs)) Assert.Fail($"Node {node} has an invite older than 30 days.");
        }
    }
}

/// <summary>The answers that an admin gets. A list is empty when its node or network does not exist.</summary>
internal static class AdminQueries
{
    public static Viewer AsAdmin(this MembershipState state) => new(state, Actor.Admin());

    public static IEnumerable<NodeId> Nodes(this MembershipState state) => state.Members(NetworkId.Backbone).Select(node => node.Address.Node);

    /// <summary>Returns all networks except the backbone.</summary>
    public static ImmutableArray<NetworkAnswer> Networks(this MembershipState state) => state.AsAdmin().ListNetworks(after: NetworkId.Backbone).Items;

    /// <summary>Returns the members in the order of joining.</summary>
    public static ImmutableArray<MemberAnswer> Members(this MembershipState state, NetworkId network) =>
        state.AsAdmin().ListNodes(network).Answer?.Items ?? [];

    public static MemberAnswer? Member(this MembershipState state, NetworkId network, NodeId node) => state.AsAdmin().GetMember(network, node).Answer;

    /// <summary>Returns all values of a state with less than a page of them.</summary>
    public static IEnumerable<StoredValue> Values(this MembershipState state) => state.AsAdmin().ListValues(new(Scope.Cluster) { Nested = true }).Answer!.Items;

    public static ImmutableArray<InboxAnswer> Inbox(this MembershipState state, NodeId node) => state.AsAdmin().PollInvites(node).Answer?.Items ?? [];
}
