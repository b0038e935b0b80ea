using System.Runtime.CompilerServices;
using Membership.Events;

namespace Membership.Client;

/// <summary>The changes that make the registry match a description. <see cref="MembershipPlans.PlanAsync"/> creates a plan.</summary>
public sealed class Plan
{
    private readonly IMembership _membership;
    private readonly IReadOnlyList<NetworkPlan> _all;
    private readonly PlanBasis _basis;
    private readonly PlanDepartures _departures;

    // Computes the id without some members.
    private readonly Func<Func<PlanMember, bool>, string> _idWithout;

    // The networks that have steps, in the order in which they are applied.
    private IReadOnlyList<NetworkPlan> _networks;

    internal Plan(IMembership membership, IReadOnlyList<NetworkPlan> networks, PlanBasis basis, Func<Func<PlanMember, bool>, string> idWithout)
    {
        _all = networks;
        _basis = basis;
        _departures = new(membership, networks);
        _idWithout = idWithout;
        (_membership, _networks, Id) = (membership, [.. networks.Where(network => network.Steps.Count > 0)], idWithout(_ => false));
        IsAtomic = FillWhole(new(basis)) == Steps;
    }

    /// <summary>
    /// A hash of the cluster id, of the changes, and of the current content of the described and the deleted networks. An equal id shows that nothing has
    /// changed.
    /// </summary>
    public string Id { get; }

    /// <summary>The id of the cluster; null when the registry does not report it.</summary>
    public string? Cluster { get; internal init; }

    /// <summary>The differences that the plan removes, by network. If a member is skipped, a remark replaces its changes.</summary>
    public IReadOnlyList<PlannedChange> Changes { get; private set; } = [];

    /// <summary>The differences that stay, such as temporary members that the description lacks, and the side effects on tokens and join keys.</summary>
    public IReadOnlyList<PlanRemark> Remarks { get; private set; } = [];

    /// <summary>The number of networks that the plan deletes.</summary>
    public int DeletedNetworks => _networks.Count(network => network.IsDeletion);

    /// <summary>The number of steps, including those of members that were skipped after they were read.</summary>
    public int Steps => _networks.Sum(network => network.Steps.Count);

    /// <summary>True when one transaction holds all steps with their conditions.</summary>
    public bool IsAtomic { get; }

    /// <inheritdoc cref="NetworkPlan.KeptOut"/>
    internal IEnumerable<PlanMember> KeptOut => _all.SelectMany(network => network.KeptOut);

    /// <summary>The pairs of peers that all networks gain and lose.</summary>
    internal PeerChange Peers => new(_networks.Sum(network => network.Peers.Gained), _networks.Sum(network => network.Peers.Lost));

    /// <summary>
    /// Makes all changes in one transaction, unless the settings of their networks or the affected members have changed since the plan. Optional members
    /// that are no longer registered are skipped, and so are members that have expired at the date in the description. Owners are never skipped.
    /// </summary>
    /// <exception cref="InvalidOperationException">The plan is not <see cref="IsAtomic"/>.</exception>
    /// <exception cref="MembershipRequestException">The request failed. With <c>condition_failed</c>, make a new plan.</exception>
    /// <exception cref="PlanException">The registry rejected a step.</exception>
    public async Task ApplyAsync(CancellationToken cancel = default)
    {
        if (!IsAtomic) throw new InvalidOperationException($"One transaction cannot hold the {Steps} steps: use {nameof(ApplyInPartsAsync)}.");
        await RequireNoNewRemovalsAsync(cancel).ConfigureAwait(false);
        await SendAsync(FillWhole, _membership.RunTransactionAsync, earlier: null, cancel).ConfigureAwait(false);
    }

    /// <summary>
    /// Makes the changes network by network, each in as few transactions as possible. After a failure, the earlier transactions stay in effect, and a new plan
    /// has the rest. Between the transactions, members keep the peers that they have both before and after the plan, unless <see cref="Remarks"/> says
    /// otherwise. Each transaction checks for concurrent edits and skips members as <see cref="ApplyAsync"/> does.
    /// </summary>
    /// <param name="progress">Receives the name of each finished network.</param>
    /// <param name="cancel">Cancels the work.</param>
    /// <exception cref="MembershipRequestException">A request failed.</exception>
    /// <exception cref="PlanException">The registry rejected a step.</exception>
    public async Task ApplyInPartsAsync(Action<string>? progress = null, CancellationToken cancel = default)
    {
        await foreach (var part in ApplyPartsAsync(cancel).ConfigureAwait(false))
        {
            if (part.EndsNetwork) progress?.Invoke(part.Network);
        }
    }

    /// <summary>Applies one transaction for each item that the caller reads.</summary>
    internal async IAsyncEnumerable<(string Network, int Steps, bool EndsNetwork)> ApplyPartsAsync([EnumeratorCancellation] CancellationToken cancel)
    {
        await RequireNoNewRemovalsAsync(cancel).ConfigureAwait(false);
        foreach (var network in _networks)
        {
            var id = network.Id;
            var done = 0;
            Dictionary<(string Network, NodeId? Node), ulong> earlier = [];
            while (done < network.Steps.Count)
            {
                var rest = network.Steps.Skip(done);
                var part = await SendAsync(batch => batch.Fill(rest, id), _membership.RunTransactionAsync, earlier, cancel).ConfigureAwait(false);
                if (part.Outcome is { } outcome)
                {
                    id = part.Batch.IdOf(network.Name, outcome.Require());
                    foreach (var guarded in part.Batch.Guarded) earlier[guarded] = outcome.Revision;
                }

                done += part.Steps;
                yield return (network.Name, part.Steps, done == network.Steps.Count);
            }
        }
    }

    /// <summary>Returns true when this plan differs from an earlier one at most in members that have departed or expired.</summary>
    internal bool Matches(Plan earlier)
    {
        var missing = _departures.Optional.Where(member => _basis.Nodes.GetValueOrDefault(member.Node) == NodeStanding.Gone);
        HashSet<NodeId> departed = [.. missing.Concat(_departures.Skipped.Except(_departures.Expired)).Select(member => member.Node)];
        HashSet<PlanMember> expired = [.. _all.SelectMany(network => network.ExpiredMembers), .. _departures.Expired];
        return _idWithout(IsOmitted) == earlier._idWithout(IsOmitted);

        bool IsOmitted(PlanMember member) => departed.Contains(member.Node) || expired.Contains(member);
    }

    /// <summary>Checks all changes by dry runs, and lists their effects.</summary>
    internal async Task PreviewAsync(IEnumerable<PlanRemark> remarks, CancellationToken cancel)
    {
        List<Event> events = [];
        foreach (var fill in IsAtomic ? [FillWhole] : PlanTrials.Of(_networks, _basis))
        {
            var trial = await SendAsync(fill, _membership.DryRunAsync, earlier: null, cancel).ConfigureAwait(false);
            if (trial.Outcome?.Require() is not { } run) continue;

            // The preview needs none of the events that most members have.
            events.AddRange(OptionalReads.EventsOf(run)
                .Where(one => one is not (MemberTagsChanged or NetworkJoined or NetworkLeft { Cause: not DepartureCause.Expired })));
        }

        _departures.EndValidation();
        var eventsOf = events.ToLookup(one => one.Subjects.Network);
        foreach (var some in _all.Chunk(HeldNetwork.ParallelReads))
            await Task.WhenAll(some.Select(network => network.PreviewAsync(new(_membership, cancel), [.. eventsOf[network.Id]]))).ConfigureAwait(false);
        Changes = [.. _networks.SelectMany(network => network.ShownChanges)];
        if (!IsAtomic)
        {
            _networks = ChooseOrder(await new OptionalReads(_membership, cancel).FreeBytesAsync().ConfigureAwait(false) ?? long.MaxValue);
            remarks = [.. remarks, .. NetworkOrder.FindGaps(_networks), .. _networks.Select(network => network.Disruption).OfType<PlanRemark>()];
        }

        Remarks = [.. _all.SelectMany(network => network.Remarks), .. remarks];
        ShowSkipped();
    }

    // No condition can show that a node has joined and been kicked since the plan.
    private async Task RequireNoNewRemovalsAsync(CancellationToken cancel)
    {
        foreach (var network in _networks)
        {
            var barred = await _basis.ReadBarredAsync(_membership, [(network.Wanted, network.Held)], cancel).ConfigureAwait(false);
            if (barred.Keys.Select(member => member.Node).Intersect(network.FinalMembers).FirstOrDefault() is not { IsNobody: false } node) continue;
            var rejection = new Rejection(Code.ConditionFailed, Code.ConditionFailed.ToName(), null);
            throw new MembershipRequestException(rejection with { Detail = $"node {node} was removed from {network.Name} since the plan" }, requestId: null);
        }
    }

    private int FillWhole(PlanBatch batch) => _networks.Sum(network => batch.Fill(network.Steps, network.Id));

    // Sends a transaction, and retries it without the members that have departed. The outcome is a success, or null when no step is left.
    private async Task<(PlanBatch Batch, int Steps, ClientOutcome<T>? Outcome)> SendAsync<T>(
        Func<PlanBatch, int> fill, Func<Transaction, CancellationToken, Task<ClientOutcome<T>>> send,
        IReadOnlyDictionary<(string Network, NodeId? Node), ulong>? earlier, CancellationToken cancel)
    {
        for (var attempt = 1; ; attempt++)
        {
            var batch = new PlanBatch(_basis, _departures.Skipped, earlier);
            var steps = fill(batch);
            if (batch.Transaction.Count == 0) return (batch, steps, null);
            var outcome = await send(batch.Transaction, cancel).ConfigureAwait(false);
            var retries = batch.FindRejected(outcome) is { } member && await _departures.TrySkipAsync(member, batch, attempt, cancel).ConfigureAwait(false);
            if (!retries)
            {
                batch.Require(outcome);
                return (batch, steps, outcome);
            }

            ShowSkipped();
        }
    }

    private void ShowSkipped()
    {
        var skips = _departures.Skipped.Select(_departures.RemarkOn);
        Changes = [.. Changes.Where(change => !IsSkipped(change.Network, change.Node))];
        Remarks = [.. Remarks.Where(remark => !IsSkipped(remark.Network, remark.Node)), .. skips];

        bool IsSkipped(string network, NodeId? node) => node is { } id && _departures.Skipped.Contains(new(network, id));
    }

    // The safest order adds before it removes. If the limits do not allow that, they may still allow the order of the description.
    private IReadOnlyList<NetworkPlan> ChooseOrder(long freeBytes)
    {
        IReadOnlyList<NetworkPlan>[] orders = [NetworkOrder.Of(_networks), _networks];
        if (Array.Find(orders, Fits) is { } fitting) return fitting;
        foreach (var network in _networks) network.Split(mayAddTags: false);
        return Array.Find(orders, Fits) ?? throw FindProblem(_networks)!;

        bool Fits(IReadOnlyList<NetworkPlan> order) => FindProblem(order) is null;

        PlanException? FindProblem(IReadOnlyList<NetworkPlan> order) => PlanLimits.FindExcess(order, _basis) ?? PlanLimits.FindOverflow(order, freeBytes);
    }
}
