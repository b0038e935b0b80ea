using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Collects the addresses from the reports while this replica leads, and tells removed replicas that they have no vote. The Raft package does not inform
/// removed replicas, so they would continue to ask for votes.
/// </summary>
internal sealed class ReplicaGossip(ReplicaCluster cluster, ConfigurationStorage configuration, ReplicaDirectory directory, PeerSet peers)
{
    /// <inheritdoc cref="ReportCheck"/>
    public async Task CheckAsync(IReadOnlyList<PeerReport> reports, CancellationToken stop)
    {
        if (!cluster.IsLeading) return;
        var (voters, version) = await configuration.ReadAsync(stop).ConfigureAwait(false);

        // A replica without a vote was either removed, or is being added. It was removed if its known addresses are older than the last change of the
        // voters.
        var gone = directory.All.Where(known => known.Since < version && !voters.Contains(known.Address.RaftEndPoint)).ToList();
        foreach (var status in reports.Select(report => report.Status).Where(status => gone.Any(known => known.Address.Id == status.ReplicaId)))
            _ = peers.Find(status.ReplicaId)?.NotifyRemovedAsync(new(status.Incarnation, version), stop).MayBeAbandoned();
        var trusted = reports.Where(report => !directory.IsFormer(report.Status.ReplicaId));
        directory.MergeFromPeer(trusted.SelectMany(report => KnownReplica.ParseAll(report.Replicas)));
    }
}
