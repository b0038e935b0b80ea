using Membership.Events;

namespace Membership.Client;

/// <summary>The changes that make the registry match a description. <see cref="MembershipPlans.PlanAsync"/> creates a plan.</summary>
public sealed class Plan
{
    private readonly IMembership _membership;
    private readonly IReadOnlyList<NetworkPlan> _all;

    // The networks that have steps.
    private readonly IReadOnlyList<NetworkPlan> _networks;

    // Null when one transaction cannot hold the plan.
    private readonly PlanBatch? _whole = new();

    internal Plan(IMembership membership, IReadOnlyList<NetworkPlan> networks, string id)
    {
        _all = networks;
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
    /// has the rest.
    /// </summary>
    /// <param name="progress">Receives the name of each finished network.</param>
    /// <param name="cancel">Ends the work.</param>
    /// <exception cref="MembershipRequestException">A request failed.</exception>
    /// <exception cref="PlanException">The registry rejected a step.</exception>
    public async Task ApplyInPartsAsync(Action<string>? progress = null, CancellationToken cancel = default)
    {
        foreach (var network in _networks)
        {
            for (var (done, id) = (0, network.Id); done < network.Steps.Count;)
            {
                var batch = new PlanBatch();
                done += batch.Fill(network.Steps.Skip(done), id);
                id = batch.IdOf(network.Name, batch.Require(await _membership.RunTransactionAsync(batch.Transaction, cancel).ConfigureAwait(false)));
            }

            progress?.Invoke(network.Name);
        }
    }

    /// <summary>Checks the steps by a dry run, and lists their effects. A plan that is not atomic tries the first transaction of each network.</summary>
    internal async Task PreviewAsync(IEnumerable<PlanRemark> remarks, CancellationToken cancel)
    {
        List<Event> events = [];
        foreach (var batch in _whole is null ? _networks.Select(FirstOf) : Steps > 0 ? [_whole] : [])
            events.AddRange(OptionalReads.EventsOf(batch.Require(await _membership.DryRunAsync(batch.Transaction, cancel).ConfigureAwait(false))));

        var eventsOf = events.ToLookup(one => one.Subjects.Network);
        foreach (var some in _all.Chunk(HeldNetwork.ParallelReads))
            await Task.WhenAll(some.Select(network => network.PreviewAsync(new(_membership, cancel), [.. eventsOf[network.Id]]))).ConfigureAwait(false);
        Changes = [.. _networks.SelectMany(network => network.ShownChanges)];
        Remarks = [.. _all.SelectMany(network => network.Remarks), .. remarks];
    }

    private static PlanBatch FirstOf(NetworkPlan network)
    {
        var batch = new PlanBatch();
        batch.Fill(network.Steps, network.Id);
        return batch;
    }
}
