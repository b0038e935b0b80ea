using System.Net;
using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Storage;

namespace Membership.Replication.Engine;

/// <summary>The parts that take proposals, reads and changes of the cluster. They run a request if this replica leads, and otherwise ask the leader.</summary>
internal sealed class RequestParts
{
    // A voter must report its term within the request timeout divided by this number.
    private const int TermPart = 10;

    private readonly CommonParts _common;

    /// <param name="common">The parts below.</param>
    /// <param name="leaderId">Returns the id of the leader; null when this replica knows none.</param>
    /// <param name="presentLeader">Returns the Raft address of the leader; null when no leader takes requests, as far as this replica knows.</param>
    public RequestParts(CommonParts common, Func<string?> leaderId, Func<EndPoint?> presentLeader)
    {
        _common = common;
        var (context, lifetime, files, peers, storage, raft) = common;
        var (options, time, logger, stopped) = (context.Options, context.Time, context.Logger, lifetime.Stopped);
        var (cluster, log, store, channels, directory) = (raft.Cluster, storage.Log, files.Store, peers.Channels, peers.Directory);

        Leader = new(presentLeader, () => cluster.LongestTimeout, time, stopped);
        lifetime.OnClose(Leader.Dispose);
        cluster.LeaderChanged += (_, _) => Leader.Refresh();
        cluster.Contact.Lost += Leader.Refresh;
        cluster.Contact.Regained += Leader.Refresh;
        Limit = new(cluster, store, options.OwnLimit, raft.IsVoter);
        Upgrade = new(cluster, store, options.AllowedStateVersion, Limit, raft.IsVoter, logger);
        var own = new LeaderEntries(store, Upgrade, storage.Views.Checkpoints);
        var notice = new CommitNotice(cluster, log, voter => channels.Find(directory.FindIdByRaftEndPoint(voter.EndPoint)));
        Leadership = new(
            cluster, log, (epoch, clock) => new(cluster, epoch, clock, own, notice, options, time, context.Meter), MayLeadAsync, OnLeadershipChanged, time, logger);

        var witness = new TermWitness(() => Leadership.Current?.Term, () => storage.Term, raft.OtherVoters, AskTermAsync);
        Reads = new(cluster, witness, log, channels, leaderId, Leader, files.Quarantine, options, time, stopped);
        var forwarder = new LeaderForwarder(channels, log, leaderId, Leader, () => options.ForwardLimit(cluster.Stretch));
        Proposals = new(Leadership, forwarder, Leader, files.Quarantine, options.Limits, options.RequestLimit, time, stopped)
        {
            Checks = new(store, Reads, time) { Hold = options.Reader ? null : options.HoldStateVersion },
        };
        lifetime.OnClose(Proposals.Dispose);

        var transfer = new LeadershipTransfer(cluster, raft.Elections, log, Leadership, channels, directory, options, time, logger);
        var readers = new ReaderChanges(cluster, store, directory, own, Reads, options.Limits, time, logger);
        var admission = new VoterAdmission(channels, Reads, (options.SecretId, options.OtherSecretId));
        Changes = new(
            cluster, storage.Configuration, directory, channels, log, transfer, readers, admission, RequireOwnEntry,
            CountWarmupRounds, time, logger, lifetime.Closing);
        ChangeRouter = new(Changes, cluster, channels, leaderId, options.RequestLimit, time, stopped);
    }

    public LeaderTracker Leader { get; }

    public VersionUpgrade Upgrade { get; }

    public StateLimitChoice Limit { get; }

    public LeadershipLoop Leadership { get; }

    public ReadBarrier Reads { get; }

    public ProposalRouter Proposals { get; }

    public ClusterChanges Changes { get; }

    public ChangeRouter ChangeRouter { get; }

    private async Task<bool> MayLeadAsync(EpochClock clock, CancellationToken token)
    {
        if (!_common.Files.Quarantine.SkipsEntries) return await _common.Raft.Clocks.MayLeadAsync(clock, token).ConfigureAwait(false);
        await _common.Raft.Eligibility.RefuseAsync(IneligibilityReason.Divergence, token).ConfigureAwait(false);
        return false;
    }

    private void OnLeadershipChanged()
    {
        Leader.Refresh();

        // A new leader asks the voters at once, so that a new cluster does not stay at the first state version.
        if (Leadership.Current is not null) _common.Peers.Exchange.Hurry();
    }

    private async ValueTask<long?> AskTermAsync(string replica, CancellationToken token) =>
        _common.Peers.Channels.FindTerm(replica) is { } peer ? await peer.GetAsync(_common.Raft.Cluster.RequestTimeout / TermPart, token).ConfigureAwait(false) : null;

    private void RequireOwnEntry()
    {
        var storage = _common.Storage;
        var last = storage.Log.ReadLastEntry();
        if (last.Index == storage.Snapshots.Published?.Index || last.Term < storage.Term) storage.Views.Checkpoints.Request();
    }

    // When a voter is added, the Raft package first sends the log to the new replica, in rounds. Each round sends a limited part of the log, and the
    // package gives up after this number of rounds. The number must be sufficient for the longest log, which is three times as large as a snapshot.
    private int CountWarmupRounds() =>
        16 + (int)(3 * Math.Max(_common.Context.Options.SnapshotBytes, _common.Storage.Snapshots.Newest?.Length ?? 0) / DurableLog.RequestBytesMax);
}
