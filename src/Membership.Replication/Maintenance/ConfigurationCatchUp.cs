using System.Net;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Copies the newest configuration that another replica has applied, while this replica knows no leader. The Raft package distributes configurations only
/// through a leader. Without this class, a cluster could stay without a leader, because a candidate may need the vote of a replica that has missed the
/// newest configuration.
/// </summary>
/// <remarks>
/// An applied configuration is committed, so it is valid from any source. <see cref="VoteGate"/> still decides whether the configuration counts for this
/// replica.
/// </remarks>
internal sealed class ConfigurationCatchUp(
    ReplicaCluster cluster, ConfigurationStorage configuration, VoteGate gate, ReplicaDirectory directory, PeerSet peers, ILogger logger)
{
    private PeerStatus? _offer;

    /// <summary>The log index at which the present voters were decided; -1 while this replica knows no voters.</summary>
    public long Version => configuration.IsEmpty ? -1 : configuration.Version;

    /// <summary>Returns the voters and the log index at which they were decided, for a peer that may have missed them.</summary>
    public async ValueTask<(string[] Voters, long Version)> ReadAsync(CancellationToken token)
    {
        var (voters, version) = await configuration.ReadAsync(token).ConfigureAwait(false);
        var known = voters.Select(directory.FindByRaftEndPoint).OfType<KnownReplica>().ToArray();

        // If an address is unknown, the list is empty, because an incomplete list would be a different configuration.
        return (known.Length == voters.Count ? [.. known.Select(voter => voter.ToText())] : [], version);
    }

    /// <summary>Stores a configuration.</summary>
    /// <param name="voters">The voters, each as the text of a <see cref="KnownReplica"/>.</param>
    /// <param name="version">The log index at which the configuration was decided.</param>
    /// <param name="token">Cancels the call.</param>
    /// <returns>False when the configuration does not count for this replica, or is not newer than the present one.</returns>
    public async Task<bool> TakeAsync(string[] voters, long version, CancellationToken token)
    {
        var known = KnownReplica.ParseAll(voters).ToArray();
        if (known.Length != voters.Length || !gate.Counts(version)) return false;

        // The configuration is stored unchanged. When the configuration is read, newer addresses of the voters replace the old ones.
        return await gate.SaveConfigurationAsync(ConfigurationStorage.ToConfiguration(known), version, token).ConfigureAwait(false);
    }

    /// <summary>Keeps the configuration of a caller for the next check. Returns false unless it names both the caller and this replica.</summary>
    /// <remarks>All voters that this replica knows may have been replaced. It can then ask no one, and only a new voter can tell it.</remarks>
    public bool OnOffered(string caller, string[] voters, long index, ulong foundingId)
    {
        var ids = KnownReplica.ParseAll(voters).Select(voter => voter.Address.Id).ToList();
        if (configuration.IsEmpty || !ids.Contains(caller) || !ids.Contains(directory.Self.Id)) return false;
        Volatile.Write(ref _offer, new() { ReplicaId = caller, Incarnation = 0, Voters = voters, ConfigurationIndex = index, FoundingId = foundingId });
        return true;
    }

    /// <inheritdoc cref="ReportCheck"/>
    public async Task CheckAsync(IReadOnlyList<PeerReport> reports, CancellationToken stop)
    {
        var offer = Interlocked.Exchange(ref _offer, null);
        if (cluster.LeaderEndPoint is not null) return;

        // While this replica was away, replicas that it knows as removed may have replaced the voters. They are asked only if the voters lack a majority.
        IReadOnlyList<PeerStatus> answers = [.. reports.Select(report => report.Status).Where(status => !directory.IsFormer(status.ReplicaId))];
        await OfferAsync(answers, stop).ConfigureAwait(false);
        if (2 * (answers.Count + 1) <= cluster.Members.Count)
        {
            answers = [.. answers, .. await peers.AskAllAsync(directory.IsFormer, static (peer, token) => peer.GetStatusAsync(token), stop).ConfigureAwait(false)];
            if (offer is not null) answers = [.. answers, offer];
        }

        // The handshake lets a replica without a founding id pass. But a replica of this cluster with a newer configuration has applied the id.
        var founding = peers.Founding?.Id ?? 0;
        var newest = answers.Where(status => status.Voters is { Length: > 0 } && (founding == 0 || status.FoundingId == founding))
            .MaxBy(status => status.ConfigurationIndex);
        if (newest is null || newest.ConfigurationIndex <= await configuration.ReadVersionAsync(stop).ConfigureAwait(false)) return;

        // The present leader may be one of the voters that this replica did not know. These voters must be able to connect, even if this replica does not
        // store the configuration.
        directory.MergeFromPeer(KnownReplica.ParseAll(newest.Voters!));
        foreach (var voter in KnownReplica.ParseAll(newest.Voters!)) directory.Invite(voter.Address.Id);

        // The cluster may be about to add this replica at its new address. The present configuration must stay, because after a restart it shows that the
        // replica has moved. A replica that has never had a vote waits, too: with a newer configuration that lacks it, it would count as removed.
        var waits = directory.ConfiguredSelf is not null || configuration.IsEmpty;
        if (waits && KnownReplica.ParseAll(newest.Voters!).All(voter => voter.Address.Id != directory.Self.Id)) return;
        if (await TakeAsync(newest.Voters!, newest.ConfigurationIndex, stop).ConfigureAwait(false)) logger.TookConfiguration(newest.ConfigurationIndex, newest.ReplicaId);
    }

    // A voter asks the replicas that it knows by itself, so only those that do not know this replica get an offer.
    private async Task OfferAsync(IReadOnlyList<PeerStatus> answers, CancellationToken stop)
    {
        var unaware = answers.Where(status => status.Voters is { Length: > 0 } voters && status.ConfigurationIndex < Version
            && KnownReplica.ParseAll(voters).All(voter => voter.Address.Id != directory.Self.Id)).Select(status => status.ReplicaId).ToHashSet();
        if (unaware.Count == 0) return;
        var (own, version) = await ReadAsync(stop).ConfigureAwait(false);
        await peers.AskAllAsync(unaware.Contains, (peer, token) => peer.OfferVotersAsync(own, version, peers.Founding?.Id ?? 0, token), stop).ConfigureAwait(false);
    }
}
