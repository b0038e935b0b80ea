using System.Net;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Exchanges addresses with all replicas while this one leads, and tells removed replicas that they have no vote. The Raft package does not inform removed
/// replicas, so they would continue to ask for votes.
/// </summary>
internal sealed class ReplicaGossip(ReplicaCluster cluster, ConfigurationStorage configuration, ReplicaDirectory directory, PeerSet peers, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromSeconds(2);

    public async Task RunAsync(CancellationToken stop)
    {
        var ticker = new Ticker(Period, time);
        while (await ticker.NextAsync(stop).ConfigureAwait(false))
        {
            if (cluster.IsLeading) await TellAsync(stop).ConfigureAwait(false);
        }
    }

    private async Task TellAsync(CancellationToken stop)
    {
        var (voters, version) = await configuration.ReadAsync(stop).ConfigureAwait(false);
        var told = await peers.AskAllAsync((peer, token) => TellAsync(peer, voters, version, token), stop).ConfigureAwait(false);
        directory.MergeFromPeer(told.SelectMany(KnownReplica.ParseAll));
    }

    private async Task<string[]> TellAsync(PeerClient peer, IReadOnlySet<EndPoint> voters, long version, CancellationToken token)
    {
        // A replica without a vote was either removed, or is being added. It was removed if its known addresses are older than the last change of the
        // voters.
        var known = directory.All.FirstOrDefault(known => known.Address.Id == peer.Address.ReplicaId);
        if (known is not null && known.Since < version && !voters.Contains(known.Address.RaftEndPoint))
        {
            var status = await peer.GetStatusAsync(token).ConfigureAwait(false);
            await peer.NotifyRemovedAsync(new(status.Incarnation, version), token).ConfigureAwait(false);
        }

        var told = await peer.ExchangeReplicasAsync(directory.ToReport(), token).ConfigureAwait(false);
        return directory.IsFormer(peer.Address.ReplicaId) ? [] : told;
    }
}
