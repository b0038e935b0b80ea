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
internal sealed record PlanBasis(ulong Revision, DateTimeOffset Now, bool Prune)
{
    /// <summary>The nodes that may be gone or ephemeral.</summary>
    public IReadOnlyDictionary<NodeId, NodeStanding> Nodes { get; private init; } = new Dictionary<NodeId, NodeStanding>();

    /// <summary>The registered nodes that are listed in a network of which they are not a member.</summary>
    public IReadOnlyDictionary<NodeId, NodeInfo> Joining { get; private init; } = new Dictionary<NodeId, NodeInfo>();

    /// <summary>The listed nodes that stay out of a network, because they were kicked or have expired.</summary>
    public IReadOnlyDictionary<(NetworkId Network, NodeId Node), Readmission> Barred { get; private init; } =
        new Dictionary<(NetworkId, NodeId), Readmission>();

    /// <summary>The number of networks in the registry.</summary>
    public int NetworkCount { get; init; }

    /// <summary>The number of steps in one part. Tests lower it.</summary>
    public int StepsMax { get; init; } = Limits.Production.TransactionStepsMax;

    /// <summary>Returns true when the description gives the member an expiry that has passed.</summary>
    public static bool HasExpired(MemberDescription member, DateTimeOffset now) =>
        member.Expiry is { IsDate: true } expiry && expiry.Seconds <= now.ToUnixTimeSeconds();

    public bool HasExpired(MemberDescription member) => HasExpired(member, Now);

    /// <summary>Returns true for an optional member whose node is not registered.</summary>
    public bool IsGone(MemberDescription member) => member.IsOptional && Nodes.GetValueOrDefault(member.Node) == NodeStanding.Gone;

    /// <summary>Returns false for the members that pruning keeps: guests and ephemeral machines come and go without a description.</summary>
    public bool IsLasting(MemberInfo member) => member.Role == Role.Owner || !(member.IsTemporary || IsLeftToLease(member.Address.Node));

    /// <summary>Fails if listed nodes are not registered, unless the plan skips them. The error names all of them.</summary>
    /// <exception cref="PlanException">A node is missing.</exception>
    public void RequireNodes(IEnumerable<NetworkPlan> networks)
    {
        List<(NetworkPlan Network, MemberDescription Member)> missing =
        [
            .. from network in networks
               from member in network.Wanted.Members ?? []
               where !member.IsOptional && !HasExpired(member) && Nodes.GetValueOrDefault(member.Node) == NodeStanding.Gone
               select (network, member),
        ];
        if (missing.Count == 0) return;
        SortedSet<NodeId> nodes = [.. missing.Select(one => one.Member.Node)];
        var verb = nodes.Count == 1 ? "is" : "are";
        var first = missing[0];
        var isCreator = first.Network.Held is null && first.Member.Role == Role.Owner;
        PlanPlace place = isCreator ? new(first.Network.Name, null, "members") : new(first.Network.Name, first.Member.Node, "node_id");
        throw new PlanException(place, Code.NodeNotFound, $"{AccessWarning.ListOf(nodes, nodes.Count)} {verb} not registered");
    }

    /// <summary>Returns this basis with the nodes that join a network, and those that expire.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public async Task<PlanBasis> ReadNodesAsync(
        IMembership membership, IEnumerable<(NetworkDescription Wanted, HeldNetwork? Held)> matches, IEnumerable<HeldNetwork> held, CancellationToken cancel)
    {
        var absent = matches.SelectMany(match => NonMembersOf(match.Wanted, match.Held)).ToHashSet();
        var expiring = held.SelectMany(network => network.Members).Where(member => member is { IsTemporary: false, ExpiresAt: not null });
        var doubtful = absent.Union(expiring.Select(member => member.Node));
        Dictionary<NodeId, NodeInfo> joining = [];
        Dictionary<NodeId, NodeStanding> nodes = [];
        foreach (var some in doubtful.Chunk(HeldNetwork.ParallelReads))
        {
            var outcomes = await Task.WhenAll(some.Select(node => membership.GetNodeAsync(node, cancel: cancel))).ConfigureAwait(false);
            foreach (var (node, outcome) in some.Zip(outcomes))
            {
                // A node that peer rules hide exists, like those that need no query.
                if (outcome.Code == Code.NotAuthorized) continue;
                nodes[node] = outcome.Code == Code.NodeNotFound ? NodeStanding.Gone : StandingOf(outcome.Require());
                if (outcome.IsDone && absent.Contains(node)) joining[node] = outcome.Require();
            }
        }

        var basis = this with { Nodes = nodes, Joining = joining };
        return basis with { Barred = await basis.ReadBarredAsync(membership, matches, cancel).ConfigureAwait(false) };
    }

    /// <summary>Reads the present value of <see cref="Barred"/> for some networks.</summary>
    public async Task<Dictionary<(NetworkId Network, NodeId Node), Readmission>> ReadBarredAsync(
        IMembership membership, IEnumerable<(NetworkDescription Wanted, HeldNetwork? Held)> matches, CancellationToken cancel)
    {
        var reads = new OptionalReads(membership, cancel) { AreRequired = true };
        Dictionary<(NetworkId, NodeId), Readmission> barred = [];
        foreach (var (wanted, held) in matches)
        {
            var joining = NonMembersOf(wanted, held).Select(Joining.GetValueOrDefault).OfType<NodeInfo>().ToList();
            if (held is null || joining.Count == 0) continue;
            var removals = (await reads.RemovalsAsync(held.Id).ConfigureAwait(false))!.ToDictionary(removal => removal.PublicKey);
            var departures = await Readmissions.ReadAsync(reads, held.Id, joining, removals).ConfigureAwait(false);
            foreach (var (node, last) in departures.Where(one => one.Value.UndoesDecision)) barred[(held.Id, node)] = last;
        }

        return barred;
    }

    private static IEnumerable<NodeId> NonMembersOf(NetworkDescription wanted, HeldNetwork? held) =>
        (wanted.Members ?? []).Select(member => member.Node).Except((held?.Members ?? []).Select(member => member.Node));

    private static NodeStanding StandingOf(NodeInfo node) =>
        node is { Lifetime: not null, LifetimeSetBy: not { Kind: SetterKind.Node } } ? NodeStanding.Leased : NodeStanding.Lasting;

    // A node that has just lapsed needs no removal.
    private bool IsLeftToLease(NodeId id) => Nodes.GetValueOrDefault(id) is NodeStanding.Leased or NodeStanding.Gone;
}
