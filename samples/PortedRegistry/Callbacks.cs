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
        var gone = await replica.ReadAsync(rows, (state, nodes) =>
        {
            var admin = new Viewer(state, Actor.Admin());
            return nodes.Where(node => admin.GetNode(node).Answer is null).ToList();
        }, cancel);
        foreach (var node in gone) await database.RemoveAsync(node, cancel);
        foreach (var network in NetworksOf(Scope.Cluster)) PublishMembershipChanged(network);
    }

    // Copy the ids inside the scoped read. Pinning the state for each event would slow down every write.
    private List<NetworkId> NetworksOf(Scope changed) => replica.Read(changed, (state, scope) => FindNetworks(new(state, Actor.Admin()), scope));

    private static List<NetworkId> FindNetworks(Viewer state, Scope changed) => changed switch
    {
        ({ } network, _) => [network],
        (null, { } node) => [.. (state.GetNode(node).Answer?.Networks ?? []).Where(network => !network.IsBackbone)],
        _ => [.. state.ListNetworks().Items.Select(listed => listed.Id)],
    };

    // The log stands for the registry's message bus.
    [LoggerMessage(LogLevel.Information, "The members of network {Network} have changed.")]
    private partial void PublishMembershipChanged(NetworkId network);

    [LoggerMessage(LogLevel.Warning, "The audit table lacks events between the revisions {From} and {To}.")]
    private partial void LogGap(ulong from, ulong to);
}
