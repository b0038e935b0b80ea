using System.Runtime.CompilerServices;
using Membership.Events;

namespace Membership.Client;

/// <summary>The changes that make the registry match a description. <see cref="MembershipPlans.PlanAsync"/> creates a plan.</summary>
public sealed class Plan
{
    private readonly IMembership _membership;
    private readonly IReadOnlyList<NetworkPlan> _all;
    private readonly PlanBasis _basis;

    // Null when one transaction cannot hold the plan.
    private readonly PlanBatch? _whole;

    // The networks that have steps, in the order in which they are applied.
    private IReadOnlyList<NetworkPlan> _networks;

    internal Plan(IMembership membership, IReadOnlyList<NetworkPlan> networks, PlanBasis basis, string id)
    {
        _all = networks;
        _basis = basis;
        _whole = new(basis.StepsMax);
        (_membership, _networks, Id) = (membership, [.. networks.Where(network => network.Steps.Count > 0)], id);
        if (!_networks.All(network => _whole.Fill(network.Steps, network.Id) == network.Steps.Count)) _whole = null;
    }

    /// <summary>
    /// A hash of the cluster id, of the changes, and of the current content of the described and the deleted networks. An equal id shows that nothing has
    /// changed.
    /// </summary>
    public string Id { get; }

    /// <summary>The id of the cluster; null when the registry does not report it.</summary>
    public string? Cluster { get; internal init; }

    /// <summary>The differences that the plan removes, by network.</summary>
    public IReadOnlyList<PlannedChange> Changes { get; private set; } = [];

    /// <summary>The differences that stay, such as temporary members that the description lacks, and the side effects on tokens and join keys.</summary>
    public IReadOnlyList<PlanRemark> Remarks { get; private set; } = [];

    /// <summary>The number of networks that the plan deletes.</summary>
    public int DeletedNetworks => _networks.Count(network => network.IsDeletion);

    /// <summary>The number of steps.</summary>
    public int Steps => _networks.Sum(network => network.Steps.Count);

    /// <summary>True when one transaction holds all steps with their conditions.</summary>
    public bool IsAtomic => _whole is not null;

    /// <summary>The pairs of peers that all networks gain and lose.</summary>
    internal PeerChange Peers => new(_networks.Sum(network => network.Peers.Gained), _networks.Sum(network => network.Peers.Lost));

    /// <summary>Makes all changes in one transaction, unless the settings of their networks or the affected members have changed since the plan.</summary>
    /// <exception cref="InvalidOperationException">The plan is not <see cref="IsAtomic"/>.</exception>
    /// <exception cref="MembershipRequestException">The request failed. With <c>condition_failed</c>, make a new plan.</exception>
    /// <exception cref="PlanException">The registry rejected a step.</exception>
    public async Task ApplyAsync(CancellationToken cancel = default)
    {
        if (_whole is null) throw new InvalidOperationException($"One transaction cannot hold the {Steps} steps: use {nameof(ApplyInPartsAsync)}.");
        if (Steps > 0) _whole.Require(await _membership.RunTransactionAsync(_whole.Transaction, cancel).ConfigureAwait(false));
    }

    /// <summary>
    /// Makes the changes network by network, each in as few transactions as possible. After a failure, the earlier transactions stay in effect, and a new plan
    /// has the rest. Between the transactions, members keep the peers that they have both before and after the plan, unless <see cref="Remarks"/> says
    /// otherwise.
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
        foreach (var network in _networks)
        {
            var id = network.Id;
            var done = 0;
            foreach (var part in network.Parts())
            {
                var batch = new PlanBatch();
                done += batch.Fill(part, id);
                id = batch.IdOf(network.Name, batch.Require(await _membership.RunTransactionAsync(batch.Transaction, cancel).ConfigureAwait(false)));
                yield return (network.Name, part.Count, done == network.Steps.Count);
            }
        }
    }

    /// <summary>Checks all changes by dry runs, and lists their effects.</summary>
    internal async Task PreviewAsync(IEnumerable<PlanRemark> remarks, CancellationToken cancel)
    {
        List<Event> events = [];
        var trials = _whole is null ? PlanTrials.Of(_networks, _basis) : [_whole];
        foreach (var batch in trials.Where(batch => batch.Transaction.Count > 0))
        {
            // The preview needs none of the events that most members have.
            var run = batch.Require(await _membership.DryRunAsync(batch.Transaction, cancel).ConfigureAwait(false));
            events.AddRange(OptionalReads.EventsOf(run).Where(one => one is not (MemberTagsChanged or NetworkJoined or NetworkLeft)));
        }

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
