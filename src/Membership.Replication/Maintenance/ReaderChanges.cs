using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>Adds readers to the list in the state, and removes them. The leader does not contact a reader, so a reader can start before or after.</summary>
/// <remarks><see cref="ClusterChanges"/> runs one change at a time, on the leader.</remarks>
internal sealed class ReaderChanges(
    ReplicaCluster cluster, MembershipStore store, ReplicaDirectory directory, LeaderEntries entries, ReadBarrier reads, Limits limits, TimeProvider time,
    ILogger logger)
{
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(10);

    /// <summary>Adds a reader, or stores the new address of a listed one.</summary>
    /// <exception cref="ClusterChangeException">The reader cannot be added.</exception>
    /// <exception cref="NotLeaderException">The leadership has ended.</exception>
    public async Task AddAsync(ReplicaAddress reader, CancellationToken token)
    {
        await ConfirmAsync(token).ConfigureAwait(false);
        if (store.Summary.Version < MembershipState.ReadersSinceVersion)
            throw new ClusterChangeException(Code.UnknownCommand, $"Readers need state version {MembershipState.ReadersSinceVersion}: upgrade every voter first.");
        if (directory.Voters.Select(directory.Find).FirstOrDefault(voter => voter?.Id == reader.Id || Uses(voter, reader.PeerEndPoint)) is { } taken)
            throw new ClusterChangeException(Code.ReplicaInUse, $"'{taken.Id}' has a vote with this address or this id.");
        var others = store.Readers.Where(other => other.Id != reader.Id).ToArray();
        RequireUnused(others, reader);
        if (others.Length >= limits.ReadersMax) throw new ClusterChangeException(Code.TooManyReaders, $"There are {others.Length} readers already: remove one first.");
        if (await WriteAsync(new(reader.Id, reader.PeerAddress), token).ConfigureAwait(false)) logger.AddedReader(reader.Id);
    }

    /// <summary>Removes a reader. Returns false when the state does not list it.</summary>
    /// <exception cref="NotLeaderException">The leadership has ended.</exception>
    public async Task<bool> RemoveAsync(string? replicaId, CancellationToken token)
    {
        if (directory.Find(replicaId) is null) await ConfirmAsync(token).ConfigureAwait(false);
        if (!store.Readers.Any(reader => reader.Id == replicaId)) return false;
        if (await WriteAsync(new(replicaId!, null), token).ConfigureAwait(false)) logger.RemovedReader(replicaId!);
        return true;
    }

    /// <summary>Refuses a new voter with the id or an address of a reader.</summary>
    /// <exception cref="ClusterChangeException">A reader has the id or the address.</exception>
    public void RequireUnused(ReplicaAddress voter) => RequireUnused(store.Readers, voter);

    private static void RequireUnused(IEnumerable<ListedReader> readers, ReplicaAddress replica)
    {
        if (readers.FirstOrDefault(reader => reader.Id == replica.Id || Uses(replica, ReplicaAddress.TryParseEndPoint(reader.Address))) is { } taken)
            throw new ClusterChangeException(Code.ReplicaInUse, $"'{taken.Id}' is a reader with this address or this id: remove it first.");
    }

    private static bool Uses(ReplicaAddress? replica, EndPoint? address) => replica?.EndPoints.Contains(address) is true;

    // A replaced leader may have an old list, and would take a necessary change for one that is done.
    private async Task ConfirmAsync(CancellationToken token)
    {
        try
        {
            if (await reads.TryConfirmIndexAsync(token).ConfigureAwait(false) is null) throw new NotLeaderException();
        }
        catch (OperationCanceledException) when (!token.IsCancellationRequested)
        {
            throw new NotLeaderException();
        }
    }

    // Returns false when the state already contained the change.
    private async Task<bool> WriteAsync(ReaderChange change, CancellationToken token)
    {
        var (leadership, before) = (cluster.Leadership, store.Readers);
        entries.Request(change);
        try
        {
            while (entries.DueReader is not null)
            {
                if (leadership.IsCancellationRequested) throw new NotLeaderException();
                await time.PauseAsync(Pause, token).ConfigureAwait(false);
            }

            return store.Readers != before;
        }
        finally
        {
            entries.Request(null);
        }
    }
}
