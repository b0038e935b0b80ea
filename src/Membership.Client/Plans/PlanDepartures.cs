namespace Membership.Client;

/// <summary>Finds the optional members whose nodes depart after a plan has read them. Node ids are never reused, so their steps can be skipped.</summary>
internal sealed class PlanDepartures(IMembership membership, IEnumerable<NetworkPlan> networks)
{
    public const string Remark = "is skipped, because it is not registered";

    // A single departure costs one query. Looking up all members of a transaction costs many, but saves a retry for each further departure.
    private const int RejectionsPerScan = 4;

    public HashSet<PlanMember> Optional { get; } = [.. from network in networks from node in network.OptionalMembers select new PlanMember(network.Name, node)];

    public HashSet<PlanMember> Skipped { get; } = [];

    /// <summary>Returns true when a departure explains the rejection. At least one more member is then skipped, so retries are bounded.</summary>
    /// <param name="member">The member whose step or condition was rejected.</param>
    /// <param name="batch">The transaction.</param>
    /// <param name="attempt">The number of times that the transaction was sent.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="MembershipRequestException">A query failed.</exception>
    public async Task<bool> TrySkipAsync(PlanMember member, PlanBatch batch, int attempt, CancellationToken cancel)
    {
        await SkipDepartedAsync([member], cancel).ConfigureAwait(false);
        if (!Skipped.Contains(member)) return false;
        if (attempt % RejectionsPerScan == 0) await SkipDepartedAsync(batch.Members.Except([member]), cancel).ConfigureAwait(false);
        return true;
    }

    private async Task SkipDepartedAsync(IEnumerable<PlanMember> members, CancellationToken cancel)
    {
        foreach (var some in members.Where(Optional.Contains).Chunk(HeldNetwork.ParallelReads))
        {
            var outcomes = await Task.WhenAll(some.Select(member => membership.GetNodeAsync(member.Node, cancel: cancel))).ConfigureAwait(false);
            foreach (var (member, outcome) in some.Zip(outcomes))
            {
                if (outcome.Code == Code.NodeNotFound) Skipped.Add(member);
                else if (outcome.Code != Code.NotAuthorized) outcome.Require();
            }
        }
    }
}
