using System.Collections.Immutable;

namespace Membership.Client;

/// <summary>The records of a network that no description shows, but that a plan can remove.</summary>
/// <param name="Values">The number of values of each member. Node 0 stands for the network itself.</param>
/// <param name="Keys">The number of join keys by their creator. Node 0 stands for a token.</param>
/// <param name="Invites">The number of invites by their inviter.</param>
/// <param name="Requests">The number of join requests.</param>
internal sealed record Belongings(Dictionary<NodeId, int> Values, Dictionary<NodeId, int> Keys, Dictionary<NodeId, int> Invites, int Requests)
{
    /// <summary>The size of each member's values in the state.</summary>
    public required Dictionary<NodeId, long> ValueBytes { get; init; }

    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public static async Task<Belongings> ReadAsync(IMembership membership, NetworkId network, CancellationToken cancel)
    {
        var values = await membership.EnumerateValuesAsync(new(network) { Nested = true }, cancel: cancel)
            .Select(value => (value.Scope.Node, Bytes: PlanLimits.ValueBytes + value.Content.Bytes.Length)).ToListAsync(cancel).ConfigureAwait(false);
        var invites = await membership.EnumerateInvitesAsync(network, cancel: cancel).Select(invite => (NodeId?)invite.Inviter).ToListAsync(cancel).ConfigureAwait(false);
        var keys = (await membership.ListJoinKeysAsync(network, cancel: cancel).ConfigureAwait(false)).Require().Select(key => key.Creator);
        var requests = (await membership.ListJoinRequestsAsync(network, cancel: cancel).ConfigureAwait(false)).Require();
        return new(CountOf(values.Select(value => value.Node)), CountOf(keys), CountOf(invites), requests.Length)
        {
            ValueBytes = values.AggregateBy(value => value.Node ?? NodeId.Nobody, 0L, (sum, value) => sum + value.Bytes).ToDictionary(),
        };
    }

    /// <summary>Returns all that the deletion of the network removes beside its members.</summary>
    public IEnumerable<string> OfNetwork(NetworkDescription settings) =>
    [
        "its addresses and tokens",
        .. settings.ExprPolicy is { Length: > 0 } ? ["its expression policy"] : ImmutableArray<string>.Empty,
        .. Words((settings.Roles!.Count, "pre-assigned role"), (Values.Values.Sum(), "value"), (Keys.Values.Sum(), "join key")),
        .. OfJoinRule(JoinRule.Open),
    ];

    /// <summary>Returns the records that a new join rule removes.</summary>
    public IEnumerable<string> OfJoinRule(JoinRule rule) =>
        Words((rule.HasInvites() ? 0 : Invites.Values.Sum(), "invite"), (rule == JoinRule.Approval ? 0 : Requests, "join request"));

    /// <summary>Returns the records that a member loses when it leaves, or when it becomes a plain member.</summary>
    public IEnumerable<string> OfMember(NodeId node, bool leaves) =>
        Words((leaves ? Values.GetValueOrDefault(node) : 0, "value"), (Keys.GetValueOrDefault(node), "join key"), (Invites.GetValueOrDefault(node), "invite"));

    private static Dictionary<NodeId, int> CountOf(IEnumerable<NodeId?> nodes) => nodes.CountBy(node => node ?? NodeId.Nobody).ToDictionary();

    private static IEnumerable<string> Words(params (int Count, string Thing)[] all) =>
        all.Where(one => one.Count > 0).Select(one => $"{one.Count} {one.Thing}{(one.Count == 1 ? "" : "s")}");
}
