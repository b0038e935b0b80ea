using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

/// <summary>Answers the calls that a leader makes on the peer channel of a voter.</summary>
internal sealed class LeaderCalls(CommonParts common)
{
    private readonly ReplicaCluster _cluster = common.Raft.Cluster;
    private readonly ReplicaDirectory _directory = common.Peers.Directory;
    private readonly StorageParts _storage = common.Storage;

    /// <summary>Stores the addresses that the leader knows, and returns those that this replica knows.</summary>
    public string[] ExchangeReplicas(IReadOnlyList<string> known)
    {
        _directory.MergeFromLeader(KnownReplica.ParseAll(known.Take(ReplicaDirectory.NamedMax)));
        return _directory.ToReport();
    }

    /// <summary>
    /// Called when the leader reports that this replica was removed. The report counts in two cases: this replica still has a vote under an older
    /// configuration, or it had a vote and has applied its removal. The report does not count for a replica that waits to be added, because it has no vote to
    /// lose.
    /// </summary>
    public async ValueTask OnRemovedAsync(RemovedNotice notice, CancellationToken token)
    {
        // A replica that has moved ignores the report, because the cluster removed only its former address and will add the new one.
        if (!_cluster.IsVoter && _directory.ConfiguredSelf is not null) return;
        var version = await _storage.Configuration.ReadVersionAsync(token).ConfigureAwait(false);
        var isRemoved = _cluster.IsVoter
            ? version < notice.ConfigurationIndex
            : version <= notice.ConfigurationIndex && _storage.VoteGate.Counts(version);
        if (!isRemoved) return;
        common.Files.FailedWrites.Watch(common.Files.Folder.MarkRemoved);
        common.Lifetime.Fault.Raise(new(ReplicaFaultKind.Removed, $"The cluster removed this replica at index {notice.ConfigurationIndex}."));
    }

    /// <summary>
    /// Called when the leader is about to add this replica. Returns false when this replica still has a vote under an older configuration. Such a replica
    /// was removed, and its folder must be emptied first.
    /// </summary>
    public async Task<bool> AdmitAsync(VoteOffer offer, CancellationToken token)
    {
        if (_cluster.IsVoter) return false;

        // With this term, the replica refuses earlier leaders that still count it as a voter.
        await _cluster.RaiseTermAsync(offer.Term, token).ConfigureAwait(false);
        _storage.VoteGate.Admit(offer.ConfigurationIndex);
        return true;
    }

    /// <summary>Stores a part of a large entry. The leader sends the parts before its Raft request for the entry.</summary>
    /// <inheritdoc cref="DurableLog.AddEntryPart"/>
    public int TakeEntryPart(EntryId id, int length, int offset, ReadOnlyMemory<byte> part)
    {
        if (!part.IsEmpty) common.Raft.Progress.OnMoved();
        return _storage.Log.AddEntryPart(id, length, offset, part);
    }

    /// <summary>Fetches a snapshot before the leader requests its installation. Ignores a leader that the replica would not answer.</summary>
    /// <returns>Whether the leader can send that request.</returns>
    public async ValueTask<bool> FetchSnapshotAsync(long term, SnapshotPointer pointer)
    {
        if (!_storage.VoteGate.IsAdmitted || term < _storage.Term) return false;

        // After a crash, the replica starts from the fetched snapshot. Its stored term must not be older than that of the snapshot.
        if (term > _storage.Term) await _cluster.RaiseTermAsync(term, common.Lifetime.Stopped).ConfigureAwait(false);
        return pointer.Index <= _storage.Log.LastCommittedEntryIndex || await _storage.Installer.PrepareAsync(pointer).ConfigureAwait(false);
    }
}
