using Membership.Queries;
using Membership.State;
using Membership.Testing.Rules;

namespace Membership.Tests.Properties;

internal enum Aspect
{
    Outcome, Node, NodeExpiry, Lifetime, Network, JoinToken, AdminToken, Role, Tags, MemberExpiry, JoinKey, UsesLeft, Invite, JoinRequest, Values,
    Suspension, Peer,
}

/// <summary>Names one aspect of a record, so that a property can compare all aspects but one.</summary>
internal sealed record Fact(Aspect Aspect, NetworkId Network = default, NodeId Node = default, uint Key = 0, NodeId Peer = default, bool IgnoresLease = false);

/// <summary>Reads the facts of a state with the public queries. An absent fact equals null.</summary>
internal static class Facts
{
    public static IEnumerable<(Fact Fact, object? Value)> Of(MembershipState state)
    {
        var values = state.Values().Select(value => $"{value.Scope} {value.Name}={value.Content}");
        return state.Nodes().SelectMany(node => Of(state, state.AsAdmin().GetNode(node).Answer!))
            .Concat(state.Networks().SelectMany(network => Of(state, network)))
            .Append((new(Aspect.Values), string.Join(", ", values)));
    }

    public static string Text(IEnumerable<string> tags) => $"[{string.Join(',', tags)}]";

    private static IEnumerable<(Fact, object?)> Of(MembershipState state, NodeAnswer node) =>
    [
        (new(Aspect.Node, Node: node.Id), (node.PublicKey, node.KeyVersion, node.ExternalId)),
        (new(Aspect.NodeExpiry, Node: node.Id), node.ExpiresAt),
        (new(Aspect.NodeExpiry, Node: node.Id, IgnoresLease: true), FixedExpiryOf(state, node.Id)),
        (new(Aspect.Lifetime, Node: node.Id), node.LifetimeS),
        (new(Aspect.Suspension, Node: node.Id), node.IsSuspended ? true : null),
    ];

    // Queries hide a fixed expiry behind a shorter lease. State version 8 stores it in running time.
    private static long? FixedExpiryOf(MembershipState state, NodeId node) =>
        ImposedExpiries.OfNodeIn(state, node).Fixed is var end and not ExpiryTables.Never ? end - state.Tables.Ends.Now + state.ClusterTime : null;

    private static IEnumerable<(Fact, object?)> Of(MembershipState state, NetworkAnswer network)
    {
        var id = network.Id;
        var admin = state.AsAdmin();
        var credentials = new CredentialRecords(state);
        yield return (new(Aspect.Network, id), (network.Name, network.JoinRule, network.Enterprise, network.Policy.MaxMembers));
        yield return (new(Aspect.JoinToken, id), credentials.JoinToken(id)?.Verifier);
        yield return (new(Aspect.AdminToken, id), credentials.AdminToken(id)?.Verifier);
        foreach (var member in state.Members(id))
        {
            yield return (new(Aspect.Role, id, member.Address.Node), member.Role);
            yield return (new(Aspect.Tags, id, member.Address.Node), Text(member.Tags));
            yield return (new(Aspect.MemberExpiry, id, member.Address.Node), member.OwnExpiresAt);
            if (member.IsSuspended) yield return (new(Aspect.Suspension, id, member.Address.Node), true);

            // Without rules, the peers follow from the other facts.
            if (!Peering.HasRules(state.Tables, id)) continue;
            foreach (var peer in admin.ListPeers(new(member.Address.Node) { Network = id }).Answer!.Items)
                yield return (new(Aspect.Peer, id, member.Address.Node, Peer: peer.Node), true);
        }

        foreach (var key in admin.ListJoinKeys(id).Answer!)
        {
            var terms = (key.ExpiresAt, Text(key.Tags), key.MemberLifetimeS, key.Enrols, key.NodeLifetimeS, credentials.JoinKey(id, key.Id));
            yield return (new(Aspect.JoinKey, id, Key: key.Id), terms);
            if (key.Uses > 0) yield return (new(Aspect.UsesLeft, id, Key: key.Id), key.Uses - key.Used);
        }

        foreach (var invite in admin.ListInvites(id).Answer!.Items) yield return (new(Aspect.Invite, id, invite.Target), invite);
        foreach (var request in admin.ListJoinRequests(id).Answer!) yield return (new(Aspect.JoinRequest, id, request.Node), request);
    }
}
