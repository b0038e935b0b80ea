namespace Membership.Client;

/// <summary>Finds the optional members whose nodes depart after a plan has read them. Node ids are never reused, so their steps can be skipped.</summary>
internal sealed class PlanDepartures(IMembership membership, IEnumerable<NetworkPlan> networks)
{
    public const string Remark = "is skipped, because it is not registered";

    // A single departure costs one query. Looking up all members of a transaction costs many, but saves a retry for each further departure.
    private const int RejectionsPerScan = 4;

    // The skipped members that only a dry run has found to be gone.
    private readonly List<PlanMember> _lapsing = [];

    private bool _isValidating = true;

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
        if (!Optional.Contains(member)) return false;
        await SkipDepartedAsync([member], cancel).ConfigureAwait(false);
        if (_isValidating && !Skipped.Contains(member)) await SkipIfLapsingAsync(member, cancel).ConfigureAwait(false);
        if (!Skipped.Contains(member)) return false;
        if (attempt % RejectionsPerScan == 0) await SkipDepartedAsync(batch.Members.Where(other => other != member), cancel).ConfigureAwait(false);
        return true;
    }

    /// <summary>Restores the steps of the members that only dry runs have missed, because such a machine may have renewed its lease in time.</summary>
    public void EndValidation()
    {
        _isValidating = false;
        Skipped.ExceptWith(_lapsing);
    }

    // A dry run uses the replica's clock, while a query sees a lease lapse only with the next log entry.
    private async Task SkipIfLapsingAsync(PlanMember member, CancellationToken cancel)
    {
        // Only the condition matters, but a transaction needs a step.
        var probe = new Transaction().Require(Condition.Exists(member.Node)).DeregisterNode(member.Node);
        var outcome = await membership.DryRunAsync(probe, cancel).ConfigureAwait(false);
        if (outcome.Code != Code.ConditionFailed) return;
        Skipped.Add(member);
        _lapsing.Add(member);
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
