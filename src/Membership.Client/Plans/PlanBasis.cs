namespace Membership.Client;

/// <summary>The facts that the plans of all networks share.</summary>
/// <param name="Revision">A revision from before the networks were read.</param>
/// <param name="Now">The time of the registry.</param>
/// <param name="Prune">True to remove the lasting members that a description lacks.</param>
/// <param name="GoneNodes">The nodes of optional members that are not registered.</param>
internal sealed record PlanBasis(ulong Revision, DateTimeOffset Now, bool Prune, IReadOnlySet<NodeId> GoneNodes)
{
    /// <summary>Returns true when the description gives the member an expiry that has passed.</summary>
    public bool HasExpired(MemberDescription member) => member.Expiry is { IsDate: true } expiry && expiry.Seconds <= Now.ToUnixTimeSeconds();

    /// <summary>Returns true for an optional member whose node is not registered.</summary>
    public bool IsGone(MemberDescription member) => member.IsOptional && GoneNodes.Contains(member.Node);

    /// <summary>Returns the nodes of optional members that are not registered.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public static async Task<HashSet<NodeId>> FindGoneAsync(
        IMembership membership, IEnumerable<NetworkDescription> wanted, IEnumerable<HeldNetwork> held, CancellationToken cancel)
    {
        var doubtful = wanted.SelectMany(network => network.Members ?? []).Where(member => member.IsOptional).Select(member => member.Node).ToHashSet();
        doubtful.ExceptWith(held.SelectMany(network => network.Members).Select(member => member.Address.Node));
        HashSet<NodeId> gone = [];
        foreach (var some in doubtful.Chunk(HeldNetwork.ParallelReads))
        {
            foreach (var (node, outcome) in some.Zip(await Task.WhenAll(some.Select(node => membership.GetNodeAsync(node, cancel: cancel))).ConfigureAwait(false)))
            {
                if (outcome.Code == Code.NodeNotFound) gone.Add(node);
                else outcome.Require();
            }
        }

        return gone;
    }
}
