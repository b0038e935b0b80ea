using Membership;
using Membership.Events;
using Membership.Queries;
using Membership.Replication;
using Microsoft.Extensions.Logging;

namespace PortedRegistry;

/// <summary>Replaces the callbacks <c>Audit</c> and <c>PublishMembershipChanged</c>, and removes the rows of deregistered nodes.</summary>
internal sealed partial class Callbacks(MembershipReplica replica, Database database, ILogger<Callbacks> logger) : ISubscriber
{
    public async Task HandleAsync(Delivery delivery, CancellationToken cancel)
    {
        await database.AuditAsync(delivery, cancel);
        if (delivery.Event is NodeDeregistered gone) await database.RemoveAsync(gone.Node, cancel);
        foreach (var network in delivery.Event.ChangedMembers().SelectMany(NetworksOf).Distinct()) PublishMembershipChanged(network);
    }

    public async Task HandleGapAsync(DeliveryGap gap, CancellationToken cancel)
    {
        LogGap(gap.FromRevision, gap.State.Revision);

        // The state is read after the rows, so that it has each node that has just registered.
        var rows = await database.ListNodesAsync(cancel);
        var state = new Viewer(await replica.ReadAsync(cancel), Actor.Admin());
        foreach (var node in rows.Where(node => state.GetNode(node).Answer is null)) await database.RemoveAsync(node, cancel);
        foreach (var network in NetworksOf(Scope.Cluster)) PublishMembershipChanged(network);
    }

    private IEnumerable<NetworkId> NetworksOf(Scope changed)
    {
        var state = new Viewer(replica.State, Actor.Admin());
        return changed switch
        {
            ({ } network, _) => [network],
            (null, { } node) => (state.GetNode(node).Answer?.Networks ?? []).Where(network => !network.IsBackbone),
            _ => state.ListNetworks().Items.Select(listed => listed.Id),
        };
    }

    // The log stands for the registry's message bus.
    [LoggerMessage(LogLevel.Information, "The members of network {Network} have changed.")]
    private partial void PublishMembershipChanged(NetworkId network);

    [LoggerMessage(LogLevel.Warning, "The audit table lacks events between the revisions {From} and {To}.")]
    private partial void LogGap(ulong from, ulong to);
}
