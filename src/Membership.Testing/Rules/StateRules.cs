using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Testing;

/// <summary>The rules that hold in every state. Each method throws a <see cref="RuleViolationException"/> when its rule is broken.</summary>
/// <remarks>The single rules use only the public queries, so they are independent of <see cref="Invariants"/>.</remarks>
public static class StateRules
{
    // The numbers of the specification. They are not taken from Limits, so that the rules detect a wrong limit.
    internal const int InboxMax = 100;
    internal const long InviteLifeMs = 30 * 24 * 3_600_000L;

    /// <summary>Checks all rules of this class, and the library's <see cref="Invariants"/>.</summary>
    /// <param name="state">The state.</param>
    public static void Check(MembershipState state)
    {
        NetworksWithMembersHaveOneOwner(state);
        NetworksAreWithinTheirMemberLimits(state);
        NamesBelongToOneNetwork(state);
        InboxesAreWithinTheirLimits(state);
        MembersHaveNoInvites(state);
        if (Invariants.Check(state) is { Count: > 0 } violations) Fail(string.Join('\n', violations));
    }

    /// <summary>Checks that each network has exactly one owner: one member, or the registry. Up to state version 13, an empty one has none.</summary>
    /// <param name="state">The state.</param>
    public static void NetworksWithMembersHaveOneOwner(MembershipState state)
    {
        foreach (var network in state.Networks())
        {
            var members = state.Members(network.Id);
            var owners = members.Count(member => member.Role == Role.Owner) + (network.IsOwnedByRegistry ? 1 : 0);
            var mayLackOwner = members.IsEmpty && state.Version < StateVersions.RegistryOwner;
            if (owners != 1 && !mayLackOwner) Fail($"The network {network.Name} has {members.Length} members and {owners} owners.");
        }
    }

    /// <summary>Checks that no network has more members than its policy allows.</summary>
    /// <param name="state">The state.</param>
    public static void NetworksAreWithinTheirMemberLimits(MembershipState state)
    {
        foreach (var network in state.Networks().Where(network => network.Policy.MaxMembers > 0))
        {
            var (members, max) = (state.Members(network.Id).Length, network.Policy.MaxMembers);
            if (members > max) Fail($"The network {network.Name} has {members} members, and its limit is {max}.");
        }
    }

    /// <summary>Checks that the name of each network finds this network and no other.</summary>
    /// <param name="state">The state.</param>
    public static void NamesBelongToOneNetwork(MembershipState state)
    {
        foreach (var network in state.Networks())
        {
            if (state.AsAdmin().ListNetworks(network.Name).Items is not [var named] || named.Id != network.Id)
                Fail($"The name {network.Name} does not belong to network {network.Id} alone.");
        }
    }

    /// <summary>Checks that each node has at most 100 invites, at most one to each network, and none that is older than 30 days.</summary>
    /// <param name="state">The state.</param>
    public static void InboxesAreWithinTheirLimits(MembershipState state)
    {
        foreach (var node in state.Nodes())
        {
            var inbox = state.Inbox(node);
            if (inbox.Length > InboxMax) Fail($"Node {node} has {inbox.Length} live invites.");
            if (inbox.DistinctBy(invite => invite.Network).Count() < inbox.Length) Fail($"Node {node} has two invites to one network.");
            if (inbox.Any(invite => state.ClusterTime - invite.CreatedAt > InviteLifeMs)) Fail($"Node {node} has an invite older than 30 days.");
        }
    }

    /// <summary>Checks that no member has an invite to its own network.</summary>
    /// <param name="state">The state.</param>
    public static void MembersHaveNoInvites(MembershipState state)
    {
        foreach (var node in state.Nodes())
        {
            foreach (var invite in state.Inbox(node).Where(invite => state.Member(invite.Network, node) is not null))
                Fail($"Node {node} is a member of network {invite.Network}, and has an invite to it.");
        }
    }

    private static void Fail(string message) => throw new RuleViolationException(message);
}

/// <summary>A state breaks a rule of <see cref="StateRules"/>.</summary>
public sealed class RuleViolationException : Exception
{
    internal RuleViolationException(string message)
        : base(message)
    {
    }
}
