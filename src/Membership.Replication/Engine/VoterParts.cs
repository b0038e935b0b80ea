using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Readers;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;

namespace Membership.Replication.Engine;

/// <summary>The parts of a replica that takes part in Raft. Such a replica has a vote, or waits for one.</summary>
internal sealed class VoterParts : IRoleParts
{
    private readonly CommonParts _common;
    private readonly ReplicaCluster _cluster;
    private readonly JointBootstrap _firstVote;

    public VoterParts(CommonParts common)
    {
        var (context, _, files, peers, storage, raft) = _common = common;
        var (options, time, log) = (context.Options, context.Time, storage.Log);
        _cluster = raft.Cluster;
        Requests = new(common, () => LeaderId, () => _cluster.LeaderEndPoint);
        Calls = new(common);
        _firstVote = new(
            files.Folder, options, _cluster, peers.Channels, storage.VoteGate, raft.CatchUp, () => log.LastEntryIndex > 0 || files.Store.Revision > 0, time,
            context.Logger);
        var freshness = new Freshness(log, time);
        Source = new(
            files.Store, log, peers.Readers, storage.Scheduler, raft.CatchUp, freshness, new(freshness, Requests.Reads, log, time), Requests.Reads,
            () => common.DescribeSource(storage.Term, LeaderId), time);
    }

    public Elections Elections => _common.Raft.Elections;

    public ConfigurationCatchUp CatchUp => _common.Raft.CatchUp;

    public LeaderCalls Calls { get; }

    /// <inheritdoc/>
    public RequestParts Requests { get; }

    /// <inheritdoc/>
    public EntrySource Source { get; }

    /// <inheritdoc/>
    public ReplicaRole Role => _cluster.IsLeading ? ReplicaRole.Leader : _cluster.IsVoter ? ReplicaRole.Follower : ReplicaRole.Standby;

    /// <inheritdoc/>
    public string? LeaderId => _cluster.LeaderEndPoint is { } endPoint ? _common.Peers.Directory.FindIdByRaftEndPoint(endPoint) : null;

    /// <inheritdoc/>
    public bool HasLeader => _cluster.LeaderEndPoint is not null;

    /// <inheritdoc/>
    public bool IsWaiting => !_cluster.IsVoter && _firstVote.Silent is null;

    /// <inheritdoc/>
    public MissingVote? MissingVote => _cluster.IsVoter ? null
        : _firstVote.Obstacle is { } obstacle ? new(MissingVote.RefusesToFound, obstacle)
        : _firstVote.Silent is { } silent ? MissingVote.WaitsForOthers(silent) : Moved ?? MissingVote.ToBeAdded;

    /// <inheritdoc/>
    public TimeSpan? StateAge => null;

    // Null unless the configuration has this replica at another address.
    private MissingVote? Moved => _common.Peers.Directory is { ConfiguredSelf: { } former } directory ? MissingVote.Moved(former, directory.Self) : null;

    /// <summary>Takes part in Raft from now on.</summary>
    public async Task JoinAsync(CancellationToken token)
    {
        var (context, lifetime, _, peers, _, raft) = _common;
        var server = new RaftServer(_cluster.AnswerAsync, peers.TakesPart, () => _cluster.RequestTimeout, _cluster.Clock, raft.PackageLogger);
        lifetime.OnClose(peers.ListenForRaft(server.ServeAsync).DisposeAsync);
        _cluster.Join();
        lifetime.Run(Elections.RunAsync);
        lifetime.Run(new Heartbeats(_cluster, Elections, context.Options, context.Logger).RunAsync);
        lifetime.Run(stop => raft.Watch.RunAsync(() => LeaderId, stop));

        // The clocks are compared once before the first leadership, so that a leader with a wrong clock proposes nothing.
        await raft.Clocks.CompareAsync(token).ConfigureAwait(false);
        lifetime.Run(Requests.Leadership.RunAsync);
    }

    /// <inheritdoc/>
    public void StartAsking()
    {
        var (context, lifetime, _, peers, storage, raft) = _common;
        if (!_cluster.IsVoter && Moved is { } moved) context.Logger.HasMoved(moved.Message);
        peers.Exchange.Add((_, stop) => raft.Clocks.CheckAsync(stop));
        peers.Exchange.Add(new ReplicaGossip(_cluster, storage.Configuration, peers.Directory, peers.Channels).CheckAsync);
        peers.Exchange.Add(raft.CatchUp.CheckAsync);
        lifetime.Run(stop => peers.Exchange.RunAsync(QuestionFor, stop));
        lifetime.Run(_firstVote.RunAsync);
    }

    /// <summary>
    /// Hands leadership to another voter if this replica leads. The options limit the time for the hand-over. If no voter takes over, callers have to wait
    /// until an election timeout has passed.
    /// </summary>
    public async Task GiveLeadershipAwayAsync(CancellationToken token)
    {
        var context = _common.Context;
        if (!_cluster.IsLeading || _cluster.Members.Count == 1 || context.Options.HandOverLimit == TimeSpan.Zero) return;
        using var limit = new TimeLimit(context.Options.HandOverLimit, _cluster.Clock, token);
        try
        {
            await Requests.Changes.RunAsync(ClusterChange.Transfer(null), limit.Token).ConfigureAwait(false);
        }
        catch (Exception e)
        {
            context.Logger.StopsWithoutSuccessor(e is OperationCanceledException ? "no other replica took over in time." : e.Message);
        }
    }

    // Only the leader asks removed replicas, because it must tell them of their removal.
    private PeerQuestion? QuestionFor(string replicaId) => _cluster.IsLeading
        ? new(Replicas: _common.Peers.Directory.ToReport())
        : _common.Peers.Directory.IsFormer(replicaId) ? null : new(_common.Raft.Progress.StalledInTerm);
}
