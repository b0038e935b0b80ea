using System.Diagnostics;
using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Adds and removes voters and readers, one change at a time. Only the leader makes such changes. A cluster has up to five voters, so a full cluster must remove a
/// voter before it adds one. A change starts only when a majority of the old voters and a majority of the new voters have applied the previous change. This
/// condition is necessary because each replica uses a new list of voters only after it has applied the list.
/// </summary>
internal sealed class ClusterChanges(
    ReplicaCluster cluster,
    ConfigurationStorage configuration,
    ReplicaDirectory directory,
    PeerSet peers,
    DurableLog log,
    LeadershipTransfer transfer,
    ReaderChanges readers,
    VoterAdmission admission,
    Action requireOwnEntry,
    Func<int> catchUpRounds,
    TimeProvider time,
    ILogger logger,
    CancellationToken stop)
{
    private static readonly TimeSpan PauseBetweenTries = TimeSpan.FromMilliseconds(200);

    // The longest wait for a replica that does not answer.
    private static readonly TimeSpan SilenceMax = TimeSpan.FromSeconds(5);

    // A replica learns of its vote a moment after it has applied the list of voters. After this time without a vote, it is known to have lost its folder.
    private static readonly TimeSpan UntilVoterMax = TimeSpan.FromSeconds(1.5);

    private static readonly TimeSpan AddingMax = TimeSpan.FromDays(1);

    private readonly SingleChange _running = new();

    /// <summary>
    /// Makes a change, or waits for the same change if it is already running. Does nothing when the cluster is already as requested.
    /// </summary>
    /// <exception cref="ClusterChangeException">The change is not possible now.</exception>
    /// <exception cref="ReplicaUnavailableException">This replica does not lead, or lost leadership. The change may or may not be done.</exception>
    /// <exception cref="OperationCanceledException">The caller cancelled. The running attempt continues, and no further one starts.</exception>
    public Task RunAsync(ClusterChange change, CancellationToken token) => cluster.IsLeading
        ? _running.RunAsync(change, abandoned => RunAsync(change, directory.Find(change.ReplicaId), abandoned), token)
        : throw new ReplicaUnavailableException("This replica does not lead: ask the leader.");

    private async Task RunAsync(ClusterChange change, ReplicaAddress? replica, CancellationToken abandoned)
    {
        try
        {
            await ((ClusterChangeKind)change.Kind switch
            {
                ClusterChangeKind.Add => AddAsync(KnownReplica.Parse(change.Addresses ?? "").Address, abandoned),
                ClusterChangeKind.Transfer => transfer.RunAsync(change.ReplicaId, abandoned),
                ClusterChangeKind.Remove => RemoveAsync(change.ReplicaId, replica),
                ClusterChangeKind.AddReader => readers.AddAsync(KnownReplica.Parse(change.Addresses ?? "").Address, abandoned),
                _ => throw new ClusterChangeException(Code.InvalidArgument, "The leader's version of the library does not support this change."),
            }).ConfigureAwait(false);
        }
        catch (Exception e) when (e is NotLeaderException or QuorumUnreachableException || stop.IsCancellationRequested)
        {
            throw new ReplicaUnavailableException("Leadership was lost during the change: check whether it was made.", e);
        }
    }

    private async Task RemoveAsync(string? replicaId, ReplicaAddress? known)
    {
        var wasReader = await readers.RemoveAsync(replicaId, stop).ConfigureAwait(false);
        if (known is not null) await RemoveAsync(known).ConfigureAwait(false);
        else if (!wasReader) throw new ClusterChangeException(Code.ReplicaNotFound, $"No replica '{replicaId}' is known.");
    }

    private async Task RemoveAsync(ReplicaAddress replica)
    {
        await cluster.WaitForVotersAsync(stop).ConfigureAwait(false);
        var voters = await configuration.ReadVotersAsync(stop).ConfigureAwait(false);

        // Another replica may have taken over this address, so the id must match, too.
        if (!voters.Contains(replica.RaftEndPoint) || directory.FindIdByRaftEndPoint(replica.RaftEndPoint) != replica.Id) return;
        if (voters.Count == 1) throw new ClusterChangeException(Code.LastVoter, "The last voter cannot be removed.");
        await RequireLastChangeAppliedAsync(voters, voters.Where(voter => !voter.Equals(replica.RaftEndPoint)).ToHashSet()).ConfigureAwait(false);
        if (replica.Id == directory.Self.Id)
        {
            await transfer.RunAsync(null, stop).ConfigureAwait(false);
            throw new ReplicaUnavailableException("The leader does not remove itself. It has handed leadership over: ask the next leader.");
        }

        if (!await cluster.RemoveMemberAsync(replica.RaftEndPoint, stop).ConfigureAwait(false)) throw new ReplicaUnavailableException($"'{replica.Id}' was not removed: try again.");
        logger.RemovedReplica(replica.Id);

        // The package updates its list of voters a moment later. Until then leadership could go to the removed replica, so this method waits.
        await cluster.WaitForVotersAsync(stop).ConfigureAwait(false);
        await WaitUntilStoredAsync().ConfigureAwait(false);
    }

    private async Task AddAsync(ReplicaAddress replica, CancellationToken abandoned)
    {
        var leadership = LeadershipEpoch.Find(cluster, log) ?? throw new NotLeaderException();
        await cluster.WaitForVotersAsync(stop).ConfigureAwait(false);

        // The entry of an earlier attempt can be applied at any moment. The new replica ignores the lists of voters up to this version, so the version must
        // not be newer than the list that lacks the replica.
        var version = await configuration.ReadVersionAsync(stop).ConfigureAwait(false);
        var voters = await configuration.ReadVotersAsync(stop).ConfigureAwait(false);
        if (IsVoter(replica, voters))
        {
            if (replica.Id != directory.Self.Id) await WaitUntilItKnowsAsync(replica.Id, silenceMax: TimeSpan.Zero, abandoned).ConfigureAwait(false);
            return;
        }

        readers.RequireUnused(replica);
        RequireRoom(voters.Count);

        // The new replica counts as if it had applied the previous change, because it receives the whole log before it receives its vote. The replica
        // cannot confirm this yet. But if the cluster grows to two voters, a majority includes the new replica.
        await RequireLastChangeAppliedAsync(voters, voters.Append(replica.RaftEndPoint).ToHashSet(), replica.RaftEndPoint).ConfigureAwait(false);
        var before = directory.All.FirstOrDefault(known => known.Address.Id == replica.Id)?.Since ?? -1;
        directory.AddVoter(new(replica, Math.Max(before + 1, log.LastEntryIndex)));
        directory.Invite(replica.Id, AddingMax);
        try
        {
            var isAdmitted = await admission.TryAdmitAsync(replica, leadership, version, abandoned).ConfigureAwait(false);
            if (!isAdmitted) await RequireListedAsync(replica, abandoned).ConfigureAwait(false);
            await CatchUpAsync(replica, abandoned).ConfigureAwait(false);
        }
        finally
        {
            directory.CancelInvitation(replica.Id);
        }
    }

    private static void RequireRoom(int voters)
    {
        if (voters >= VoterCounts.Max) throw new ClusterChangeException(Code.TooManyVoters, $"There are {voters} voters already: remove one first.");
    }

    private async Task CatchUpAsync(ReplicaAddress replica, CancellationToken abandoned)
    {
        // The new vote may be needed at once, so the others must already accept connections from the new replica.
        await peers.AskAllAsync(
            static _ => true, (peer, token) => peer.ExchangeReplicasAsync(directory.ToReport(), token), stop, answerMax: PauseBetweenTries).ConfigureAwait(false);

        // The package sends the log in a limited number of rounds. It gives up when the new replica is still fetching a snapshot after the last round, so
        // this loop tries again. The package also requires an entry of this term after the snapshot. An idle sole voter has no such entry after a
        // restart or a restore, so the leader appends one.
        while (!await cluster.AddMemberAsync(replica.RaftEndPoint, catchUpRounds(), stop).ConfigureAwait(false))
        {
            if ((await configuration.ReadVotersAsync(stop).ConfigureAwait(false)).Contains(replica.RaftEndPoint)) break;
            requireOwnEntry();
            await time.PauseAsync(PauseBetweenTries, abandoned).ConfigureAwait(false);
        }

        logger.AddedReplica(replica.Id);
        if (!await WaitUntilItKnowsAsync(replica.Id, SilenceMax, abandoned).ConfigureAwait(false)) logger.AddedIsSilent(replica.Id);
    }

    // The new replica counts as a voter as soon as the entry with the new voters is committed. But it votes only after it has applied that entry. So the
    // change is done only when the new replica reports that it is a voter. A replica that stops meanwhile keeps its vote and learns of it after its
    // restart. Returns false when the replica is silent.
    private async Task<bool> WaitUntilItKnowsAsync(string replicaId, TimeSpan silenceMax, CancellationToken abandoned)
    {
        var version = await configuration.ReadVersionAsync(stop).ConfigureAwait(false);
        var lastAnswer = time.GetTimestamp();
        Deadline? known = null;
        while (true)
        {
            if (!cluster.IsLeading) throw new ReplicaUnavailableException(
                $"'{replicaId}' has its vote, and leadership was lost before it knew: check which replica leads.");
            try
            {
                if (peers.Find(replicaId) is not { } peer || await peer.GetStatusAsync(abandoned).ConfigureAwait(false) is not { IsVoter: false } status) return true;
                if (status.IsClosed && silenceMax == TimeSpan.Zero) return false;
                lastAnswer = time.GetTimestamp();
                if (!status.IsClosed && status.AppliedIndex >= version) known ??= Deadline.After(UntilVoterMax, cluster.Clock);
                if (known is { IsOver: true })
                    throw new ClusterChangeException(Code.ReplicaInUse, $"'{replicaId}' is listed as a voter, but has lost its vote: remove it first.");
            }
            catch (PeerUnavailableException) when (time.GetElapsedTime(lastAnswer) < silenceMax)
            {
                // The next call may succeed.
            }
            catch (PeerUnavailableException)
            {
                return false;
            }

            await time.PauseAsync(PauseBetweenTries / 10, abandoned).ConfigureAwait(false);
        }
    }

    // Returns whether this replica already has a vote, so that the request is a repeated one. The same id at another address, or another id at the same
    // address, is a mistake and causes an exception.
    private bool IsVoter(ReplicaAddress replica, IReadOnlySet<EndPoint> voters)
    {
        var others = voters.Select(directory.FindByRaftEndPoint).OfType<KnownReplica>().Select(known => known.Address).ToArray();
        if (others.Any(other => other.Id == replica.Id && other.RaftEndPoint.Equals(replica.RaftEndPoint))) return true;
        EndPoint[] wanted = [replica.RaftEndPoint, replica.PeerEndPoint];
        var taken = others.FirstOrDefault(other => other.Id == replica.Id || wanted.Contains(other.RaftEndPoint) || wanted.Contains(other.PeerEndPoint));
        return taken is null ? false : throw new ClusterChangeException(Code.ReplicaInUse, $"'{taken.Id}' has a vote with one of these addresses or this id.");
    }

    // A follower applies a change a moment after the leader. So a change that follows another one at once waits for the followers that run.
    private async Task RequireLastChangeAppliedAsync(IReadOnlySet<EndPoint> before, IReadOnlySet<EndPoint> after, EndPoint? added = null)
    {
        var version = await configuration.ReadVersionAsync(stop).ConfigureAwait(false);
        var patience = Deadline.After(UntilVoterMax, cluster.Clock);
        while (true)
        {
            var statuses = await peers.AskAllAsync((peer, t) => peer.GetStatusAsync(t), stop).ConfigureAwait(false);
            if (FindMissing(statuses, version, before, after, added) is not { } missing) return;
            var isLate = statuses.Any(status => status is { Fault: null, IsVoter: true } && missing.Contains(status.ReplicaId));
            if (!isLate || patience.IsOver)
                throw new ClusterChangeException(Code.NotCaughtUp, $"The change would leave no majority: {Obstacles.Describe(missing, statuses)}.");
            await time.PauseAsync(PauseBetweenTries / 10, stop).ConfigureAwait(false);
            if (!cluster.IsLeading) throw new NotLeaderException();
        }
    }

    // The operator may stop a replica as soon as its removal is reported. If only the leader knew of the commit and then failed, the others would still need
    // the vote of the stopped replica.
    private async Task WaitUntilStoredAsync()
    {
        cluster.StartRound();
        var (voters, version) = await configuration.ReadAsync(stop).ConfigureAwait(false);
        var patience = Deadline.After(UntilVoterMax, cluster.Clock);
        while (!IsStored([]) && !IsStored(await peers.AskAllAsync(static _ => true, (peer, t) => peer.GetStatusAsync(t), stop, IsStored).ConfigureAwait(false)))
        {
            if (patience.IsOver || !cluster.IsLeading) return;
            await time.PauseAsync(PauseBetweenTries / 10, stop).ConfigureAwait(false);
        }

        bool IsStored(IReadOnlyList<PeerStatus> statuses) => FindMissing(statuses, version, voters, voters, added: null) is null;
    }

    // Returns the replicas that a majority lacks; null when enough replicas have applied the list of voters with this version.
    private List<string>? FindMissing(IReadOnlyList<PeerStatus> statuses, long version, IReadOnlySet<EndPoint> before, IReadOnlySet<EndPoint> after, EndPoint? added)
    {
        var running = statuses.Where(status => status is { Fault: null, IsClosed: false }).ToList();
        var applied = EndPointsOf(running.Where(status => status.IsVoter && status.ConfigurationIndex >= version));
        applied.Add(directory.Self.RaftEndPoint);
        applied.Add(added);

        // A replica without a vote cannot act on an older list of voters. So it does not endanger the change, but the new voters cannot rely on it.
        var harmless = EndPointsOf(running.Where(status => !status.IsVoter)).Union(applied).ToHashSet();
        var missing = !IsMajority(applied, after) ? after.Except(applied) : !IsMajority(harmless, before) ? before.Except(harmless) : null;
        return missing?.Select(voter => directory.FindIdByRaftEndPoint(voter!) ?? $"{voter}").ToList();

        HashSet<EndPoint?> EndPointsOf(IEnumerable<PeerStatus> some) => [.. some.Select(status => directory.Find(status.ReplicaId)?.RaftEndPoint)];
    }

    // The replica has a vote. An earlier attempt may have given it this vote, by an entry that the leader had not applied when this attempt began.
    private async Task RequireListedAsync(ReplicaAddress replica, CancellationToken token)
    {
        await log.WaitForApplyAsync(log.LastCommittedEntryIndex, token).ConfigureAwait(false);
        if (IsVoter(replica, await configuration.ReadVotersAsync(token).ConfigureAwait(false))) return;
        throw new ClusterChangeException(
            Code.ReplicaNotReady, $"'{replica.Id}' runs on a folder with a vote in it. Stop it, empty the folder and start it again.");
    }

    private static bool IsMajority(HashSet<EndPoint?> some, IReadOnlySet<EndPoint> voters) => voters.Count(some.Contains) > voters.Count / 2;
}
