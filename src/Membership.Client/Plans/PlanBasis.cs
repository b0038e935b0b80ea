namespace Membership.Client;

/// <summary>All that a plan needs to know about a node. A plan looks up every leased member, so it does not keep the responses.</summary>
internal enum NodeStanding
{
    /// <summary>The node has no lease, or chose its own. Such a lease does not count, because any member could evade pruning with it.</summary>
    Lasting,

    /// <summary>The node has a lease from a join key or an admin.</summary>
    Leased,

    /// <summary>The node is not registered.</summary>
    Gone,
}

/// <summary>The facts that the plans of all networks share.</summary>
/// <param name="Revision">A revision from before the networks were read.</param>
/// <param name="Now">The time of the registry.</param>
/// <param name="Prune">True to remove the lasting members that a description lacks.</param>
/// <param name="Nodes">The nodes of <see cref="ReadNodesAsync"/>.</param>
internal sealed record PlanBasis(ulong Revision, DateTimeOffset Now, bool Prune, IReadOnlyDictionary<NodeId, NodeStanding> Nodes)
{
    /// <summary>Returns true when the description gives the member an expiry that has passed.</summary>
    public bool HasExpired(MemberDescription member) => member.Expiry is { IsDate: true } expiry && expiry.Seconds <= Now.ToUnixTimeSeconds();

    /// <summary>Returns true for an optional member whose node is not registered.</summary>
    public bool IsGone(MemberDescription member) => member.IsOptional && Nodes.GetValueOrDefault(member.Node) == NodeStanding.Gone;

    /// <summary>Returns false for the members that pruning keeps: guests and ephemeral machines come and go without a description.</summary>
    public bool IsLasting(MemberInfo member) => member.Role == Role.Owner || !(member.IsTemporary || IsLeftToLease(member.Address.Node));

    /// <summary>Reads the nodes that may be gone or ephemeral: those of optional members, and those that expire.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public static async Task<Dictionary<NodeId, NodeStanding>> ReadNodesAsync(
        IMembership membership, IEnumerable<NetworkDescription> wanted, IEnumerable<HeldNetwork> held, CancellationToken cancel)
    {
        var members = held.SelectMany(network => network.Members).ToList();
        var doubtful = wanted.SelectMany(network => network.Members ?? []).Where(member => member.IsOptional).Select(member => member.Node).ToHashSet();
        doubtful.ExceptWith(members.Select(member => member.Address.Node));
        doubtful.UnionWith(members.Where(member => member is { IsTemporary: false, ExpiresAt: not null }).Select(member => member.Address.Node));
        Dictionary<NodeId, NodeStanding> nodes = [];
        foreach (var some in doubtful.Chunk(HeldNetwork.ParallelReads))
        {
            var outcomes = await Task.WhenAll(some.Select(node => membership.GetNodeAsync(node, cancel: cancel))).ConfigureAwait(false);
            foreach (var (node, outcome) in some.Zip(outcomes))
            {
                // A node that peer rules hide exists, like those that need no query.
                if (outcome.Code == Code.NotAuthorized) continue;
                nodes[node] = outcome.Code == Code.NodeNotFound ? NodeStanding.Gone : StandingOf(outcome.Require());
            }
        }

        return nodes;
    }

    private static NodeStanding StandingOf(NodeInfo node) =>
        node is { Lifetime: not null, LifetimeSetBy: not { Kind: SetterKind.Node } } ? NodeStanding.Leased : NodeStanding.Lasting;

    // A node that has just lapsed needs no removal.
    private bool IsLeftToLease(NodeId id) => Nodes.GetValueOrDefault(id) is NodeStanding.Leased or NodeStanding.Gone;
}
