namespace Membership.Client;

/// <summary>
/// Finds the members that depart after a plan has read them: optional members whose nodes are gone, and members whose date in the description has passed.
/// Node ids are never reused, and a new plan would skip both kinds, so their steps can be skipped.
/// </summary>
internal sealed class PlanDepartures
{
    // A single departure costs one query. Looking up all members of a transaction costs many, but saves a retry for each further departure.
    private const int RejectionsPerScan = 4;

    private readonly IMembership _membership;
    private readonly Dictionary<PlanMember, MemberDescription> _dated = [];

    // The skipped members that only a dry run has found to be gone.
    private readonly List<PlanMember> _lapsing = [];

    private bool _isValidating = true;

    public PlanDepartures(IMembership membership, IEnumerable<NetworkPlan> networks)
    {
        _membership = membership;
        foreach (var network in networks)
        {
            foreach (var member in network.SkippableMembers)
            {
                if (member.IsOptional) Optional.Add(new(network.Name, member.Node));
                if (member.Expiry is { IsDate: true }) _dated[new(network.Name, member.Node)] = member;
            }
        }
    }

    public HashSet<PlanMember> Optional { get; } = [];

    public HashSet<PlanMember> Skipped { get; } = [];

    /// <summary>The skipped members whose date has passed.</summary>
    public HashSet<PlanMember> Expired { get; } = [];

    public PlanRemark RemarkOn(PlanMember skipped) =>
        new(skipped.Network, skipped.Node, NetworkPlan.SkipRemark(Expired.Contains(skipped) ? _dated[skipped].Expiry : null));

    /// <summary>Returns true when a departure explains the rejection. At least one more member is then skipped, so retries are bounded.</summary>
    /// <param name="member">The member whose step or condition was rejected.</param>
    /// <param name="batch">The transaction.</param>
    /// <param name="attempt">The number of times that the transaction was sent.</param>
    /// <param name="cancel">Cancels the wait.</param>
    /// <exception cref="MembershipRequestException">A query failed.</exception>
    public async Task<bool> TrySkipAsync(PlanMember member, PlanBatch batch, int attempt, CancellationToken cancel)
    {
        if (_dated.ContainsKey(member)) await SkipExpiredAsync(batch, cancel).ConfigureAwait(false);
        if (Skipped.Contains(member)) return true;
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

    // A member that outlives its date is not skipped, because it would keep the access that the description has withdrawn.
    private async Task SkipExpiredAsync(PlanBatch batch, CancellationToken cancel)
    {
        var (_, now) = await MembershipPlans.ReadStatusAsync(_membership, cancel).ConfigureAwait(false);
        var due = batch.Members.Where(member => _dated.TryGetValue(member, out var described) && PlanBasis.HasExpired(described, now));
        foreach (var some in due.Chunk(HeldNetwork.ParallelReads))
        {
            var absences = await Task.WhenAll(some.Select(HasLeftAsync)).ConfigureAwait(false);
            Expired.UnionWith(some.Where((_, at) => absences[at]));
        }

        Skipped.UnionWith(Expired);

        async Task<bool> HasLeftAsync(PlanMember member)
        {
            var network = batch.Networks[member.Network];
            var isNew = network.IsBackbone;
            return isNew || await IsAbsentAsync(new(network, member.Node), member.Node, cancel).ConfigureAwait(false);
        }
    }

    private async Task SkipIfLapsingAsync(PlanMember member, CancellationToken cancel)
    {
        if (!await IsAbsentAsync(member.Node, member.Node, cancel).ConfigureAwait(false)) return;
        Skipped.Add(member);
        _lapsing.Add(member);
    }

    // A dry run uses the replica's clock, while a query sees a record expire only with the next log entry.
    private async Task<bool> IsAbsentAsync(Scope scope, NodeId node, CancellationToken cancel)
    {
        // Only the condition matters, but a transaction needs a step.
        var probe = new Transaction().Require(Condition.Exists(scope)).DeregisterNode(node);
        var outcome = await _membership.DryRunAsync(probe, cancel).ConfigureAwait(false);
        return outcome.Code == Code.ConditionFailed;
    }

    private async Task SkipDepartedAsync(IEnumerable<PlanMember> members, CancellationToken cancel)
    {
        foreach (var some in members.Where(Optional.Contains).Chunk(HeldNetwork.ParallelReads))
        {
            var outcomes = await Task.WhenAll(some.Select(member => _membership.GetNodeAsync(member.Node, cancel: cancel))).ConfigureAwait(false);
            foreach (var (member, outcome) in some.Zip(outcomes))
            {
                if (outcome.Code == Code.NodeNotFound) Skipped.Add(member);
                else if (outcome.Code != Code.NotAuthorized) outcome.Require();
            }
        }
    }
}
