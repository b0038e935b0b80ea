using System.Net;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Log;
using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

// Contains the methods that create the parts of the engine. Each part is created after the parts that it needs.
internal sealed partial class ReplicaEngine
{
    // When a voter is added, the Raft package first sends the log to the new replica, in rounds. Each round sends a limited part of the log, and the
    // package gives up after this number of rounds. The number must be sufficient for the longest log, which is three times as large as a snapshot.
    private int WarmupRounds => 16 + (int)(3 * Math.Max(_options.SnapshotBytes, Snapshots.Newest?.Length ?? 0) / DurableLog.RequestBytesMax);

    private async Task OpenAsync(CancellationToken token)
    {
        OpenPeerServer();
        if (_options.Peers.Network is TcpNetwork) WatchNames();
        var handshake = new RaftHandshake(_self, _options.Tls, _directory.FindIdByRaftEndPoint, _time);
        await new ClusterBootstrap(_folder, _options, _directory, ListenForCalls, _time.Running(), _logger).CompleteAsync(_self.Incarnation, token);
        OpenLog(OpenStateMachine(out var snapshotTransfer));
        handshake.Called = _log.RequireOwnCluster;
        handshake.IsMember = _directory.IsMember;
        await OpenClusterAsync(handshake, token);
        _options.Joined?.Invoke(this);
        await OpenLoopsAsync(snapshotTransfer, token);
        OpenVotes();
        await OpenReadingAsync(token);
        _service.Serve(this);

        RaftListener ListenForCalls(Action called) => ListenForRaft(handshake, (_, _) => Task.Run(called, CancellationToken.None));
    }

    // A replica with one address receives its Raft connections from the peer server.
    private RaftListener ListenForRaft(RaftHandshake handshake, Func<RaftConnection, CancellationToken, Task> serve)
    {
        var own = _peerServer.AcceptsRaft ? null : _options.Peers.Network.Listen(_options.RaftListen);
        var listener = new RaftListener(own, handshake, serve, _time, _loggers.CreateLogger<RaftListener>());
        _peerServer.Raft = listener.ServeAsync;
        return listener;
    }

    private void OpenPeerServer()
    {
        _peerServer = new(_options.PeerListen, _self, _service, _options.Tls, _options.Peers, _loggers.CreateLogger<PeerServer>(), _time)
        {
            AcceptsRaft = _options.HasOneAddress,
        };
        Close(_peerServer.DisposeAsync);

        // A Raft request can write to the folder, so it must end before the folder is released.
        Close(() => _raftListener?.DrainAsync() ?? default);
        _peerServer.Start();
    }

    private void WatchNames()
    {
        var lines = new LogThrottle(LogThrottle.ConnectionPause, _time);
        HostConnector.Shared.Troubled += Log;
        Close(() => HostConnector.Shared.Troubled -= Log);

        void Log(string host, string problem)
        {
            if (lines.IsDue(host)) _logger.NameServerFails(host, problem);
        }
    }

    // The state machine is opened before the log, because the log's constructor already applies entries. The log starts from the published snapshot.
    private StateMachineHost OpenStateMachine(out SnapshotTransfer snapshotTransfer)
    {
        Snapshots = new(_folder.SnapshotPath, _options.ClusterId, _options.Limits, _time, _loggers.CreateLogger<SnapshotStore>(), _meter);
        Close(Snapshots.Dispose);
        var load = LoadSnapshot();
        if (load.IsLost) throw new SnapshotsLostException(load.Faults);
        if (load.Snapshot is { } snapshot) Store.ReplaceState(snapshot.State);
        Checkpoints = new(_options, Store.Summary, Quarantine, _time, _logger);
        Networks = new(Store.Current);
        Events = new(revision: 0, _options.WatchEventsMax, _options.WatchBytesMax, () => Quarantine.Current);
        Events.CatchUpWith(Store.Current);
        Quarantine.Activated += Events.Wake;
        _stopped.Token.Register(Events.Close);
        Delivery = new(Events, _time, _stopped.Token);
        snapshotTransfer = new(Snapshots, _time, _loggers.CreateLogger<SnapshotTransfer>(), _meter);
        Close(snapshotTransfer.Dispose);
        _installer = new(snapshotTransfer, SourcesOf, _time, _logger);
        Close(_installer.DisposeAsync);
        Scheduler = new(Store, Snapshots, _options.SnapshotBytes, _sender, Fault, _logger);
        Close(Scheduler.StopAsync);
        return new(Store, Snapshots, Scheduler, _installer, Quarantine, Checkpoints, ReplaceState, OnApplied, Fault, _logger);
    }

    // The replica that sent the pointer comes first, because it keeps the snapshot file available for this fetch.
    private IReadOnlyList<ISnapshotSource> SourcesOf(SnapshotPointer pointer) =>
        [.. SnapshotPeers.OrderBy(peer => ReplicaAddress.ToText(peer.Address.EndPoint) != pointer.Sender)];

    private void OpenLog(StateMachineHost stateMachine)
    {
        _configuration = new(_folder.ConfigurationFile, _directory);
        Close(_configuration.Dispose);
        _voteGate = new(_configuration, _folder.AdmissionFile, isFounder: _folder.Meta!.Founders is not null);
        var host = new MeasuredStateMachine(stateMachine, _meter.Applied.Duration, _time);
        var faults = _options.DiskFaults;
        _log = DurableLog.Open(
            _folder.LogPath, host, _time, faults is null ? null : faults.BeforeWrite, took => _meter.FsyncDuration.Record(took.TotalSeconds),
            _options.SegmentBytes, _options.LogScheduler);
        _log.IsSoleVoter = () => !IsReader && _configuration.HasSoleFounder;
        _log.RequestTimeout = _options.RequestTimeout;
        _log.Transfer = new FollowerTransfer(to => _peers.Find(_directory.FindIdByRaftEndPoint(to)), () => ((IPersistentState)_log).Term, _time);
        CommitIndexAtStart = _log.LastCommittedEntryIndex;
        _meter.Applied.CountFrom(CommitIndexAtStart);
        Close(_log.DisposeAsync);
        _folder.MarkLogCreated();
    }

    private async Task OpenClusterAsync(RaftHandshake handshake, CancellationToken token)
    {
        var clock = _time.Running();
        var packageLogger = new PackageLoggers(_loggers, _time).CreateLogger<RaftCluster>();
        _leaderTracker = new(
            () => IsReader ? _directory.Find(LeaderId)?.RaftEndPoint : _cluster.PresentLeader,
            () => TimeSpan.FromMilliseconds((_cluster?.Stretch ?? 1) * _options.ElectionTimeoutMaxMs), _time, _stopped.Token);
        Close(_leaderTracker.Dispose);
        _cluster = new(_options, _log, _voteGate, Connect, clock, packageLogger);
        Close(_cluster.DisposeAsync);
        _cluster.LeaderChanged += (_, _) => _leaderTracker.Refresh();
        _log.FollowerAdvanced = _cluster.StartRound;
        _eligibility = new(_cluster);
        _cluster.IsEligible = () => _eligibility.IsEligible;
        await _cluster.StartAsync(token);
        Elections = new(_cluster, _log, _options, _logger);

        // On a reader, the package only keeps the list of voters. It receives no request and has no timer.
        if (IsReader) return;
        var server = new RaftServer(_cluster.AnswerAsync, _directory.IsMember, () => _cluster.RequestTimeout, clock, packageLogger);
        _raftListener = ListenForRaft(handshake, server.ServeAsync);
        Close(_raftListener.DisposeAsync);
        _cluster.Join();
        Run(Elections.RunAsync);
        Run(new Heartbeats(_cluster, _options, _logger).RunAsync);

        RaftClient Connect(EndPoint to) => new(to, _options.Peers.Network, handshake, () => _cluster.RequestTimeout, clock, _loggers.CreateLogger<RaftClient>());
    }

    private IEnumerable<string> OtherVoters() =>
        _cluster.Members.Where(member => member.IsRemote).Select(member => _directory.FindIdByRaftEndPoint(member.EndPoint)).OfType<string>();

    private async ValueTask<long?> AskTermAsync(string replica, CancellationToken token) =>
        _peers.FindTerm(replica) is { } peer ? await peer.GetAsync(_cluster.RequestTimeout / TermPart, token) : null;

    private async Task OpenLoopsAsync(SnapshotTransfer snapshotTransfer, CancellationToken token)
    {
        _diskWatch = new(_log, _eligibility, _options, Fault, _time, _logger);
        if (!IsReader) Run(new StretchWatch(_cluster, _peers, IsVoter, _options, _time, _logger).RunAsync);
        _clock = new(_cluster, _peers, IsVoter, _eligibility, _options, _time, _logger);
        var upgrade = new VersionUpgrade(_cluster, Store, _options.Limits, IsVoter, _self.Proof?.KeyId, _logger);
        var own = new LeaderEntries(Store, upgrade, Checkpoints);
        var notice = new CommitNotice(_cluster, _log, voter => _peers.Find(_directory.FindIdByRaftEndPoint(voter.EndPoint)));
        Leadership = new(
            _cluster, _log, (epoch, clock) => new(_cluster, epoch, clock, own, notice, _options, _time, _meter), MayLeadAsync,
            OnLeadershipChanged, _time, _logger);
        var witness = new TermWitness(() => Leadership.Current?.Term, () => Term, OtherVoters, AskTermAsync);
        Reads = new(_cluster, witness, _log, _peers, () => LeaderId, _leaderTracker, Quarantine, _options, _time, _stopped.Token);
        var forwarder = new LeaderForwarder(_peers, _log, () => LeaderId, _leaderTracker, _options.ForwardLimit);
        Proposals = new(Leadership, forwarder, _leaderTracker, Quarantine, _options.Limits, _options.RequestLimit, _time, _stopped.Token)
        {
            Checks = new(Store, Reads, _time),
        };
        Close(Proposals.Dispose);

        // The clocks are compared once before the first leadership, so that a leader with a wrong clock proposes nothing.
        if (!IsReader) await _clock.CompareAsync(token);
        if (!IsReader) Run(_clock.RunAsync);
        _poller.Add(VersionUpgrade.Period, upgrade.CheckAsync);
        Run(NewDivergenceWatch(snapshotTransfer).RunAsync);
        _poller.Add(SnapshotStallDetector.Period, new SnapshotStallDetector(_cluster, _log, IsVoter, _time, _logger).CheckAsync);
        OpenRepair();
        OpenChanges(own);
        if (!IsReader) Run(Leadership.RunAsync);
        Run(new ReplicaGossip(_cluster, _configuration, _directory, _peers, _time).RunAsync);
        Run(new LogWatch(_log, Fault).RunAsync);
        Run(_diskWatch.WatchAsync);
        Run(_diskWatch.KeepFromLeadingAsync);
        Run(_certificates.RunAsync);
        Run(StopAtFaultAsync);

        void OnLeadershipChanged()
        {
            _leaderTracker.Refresh();

            // A new leader asks the voters at once, so that a new cluster does not stay at the first state version.
            if (Leadership.Current is not null) _poller.Hurry();
        }
    }

    private void OpenRepair()
    {
        var repair = new FileRepair(Snapshots, () => Quarantine.IsActive || Fault.Current is not null ? null : Store.Current, Checkpoints.Request, _time, _logger);
        Snapshots.Doubted = repair.Verify;
        _log.EntryUnreadable = repair.OnUnreadableEntry;
        Run(repair.RunAsync);
    }

    private void OpenChanges(LeaderEntries own)
    {
        var transfer = new LeadershipTransfer(_cluster, _log, Leadership, _peers, _directory, _options, _time, _logger);
        var readers = new ReaderChanges(_cluster, Store, _directory, own, Reads, _options.Limits, _time, _logger);
        Changes = new(
            _cluster, _configuration, _directory, _peers, _log, transfer, readers, _options.SecretId, RequireOwnEntry, () => WarmupRounds,
            () => Store.Summary.Version, _time, _logger, _stop.Token);
        ChangeRouter = new(Changes, _cluster, _peers, () => LeaderId, _options.RequestLimit, _time, _stopped.Token);
        Report = new(_directory, _peers, GetPeerStatusAsync);
        Tolerance = new(Report, _time.Running(), Stopped);
    }

    private void RequireOwnEntry()
    {
        if (_log.ReadLastEntry() is var last && (last.Index == Snapshots.Published?.Index || last.Term < Term)) Checkpoints.Request();
    }

    // Called when all snapshots of this replica are lost, so that the state must come from a peer. If another replica has a state, the method moves the
    // content of the data folder aside. The replica then starts again with an empty folder and without a vote.
    private async Task SetAsideAsync(SnapshotsLostException lost, CancellationToken token)
    {
        if (!await IsStateElsewhereAsync(token))
        {
            throw new DataFolderException(
                DataFolderProblem.Damaged,
                _folder.Path,
                $"{lost.Message}. And no other replica has a state to send: start this one again once the others serve. {LogOpenException.AfterDamage}",
                lost);
        }

        var aside = _folder.MoveContentAside();
        _logger.SetAside(lost.Message, aside);
    }

    // Returns whether another replica has a state. Replicas are often started together, so a peer that is still opening its folder is asked again.
    private async Task<bool> IsStateElsewhereAsync(CancellationToken token)
    {
        var began = _time.GetTimestamp();
        while (true)
        {
            var statuses = await AskPeersAsync(token);
            if (IsAnyAlive(statuses)) return true;
            if (!statuses.Any(status => status.IsClosed) || _time.GetElapsedTime(began) > StartingMax) return false;
            await _time.PauseAsync(StartingPause, token);
        }
    }

    private Task<IReadOnlyList<PeerStatus>> AskPeersAsync(CancellationToken token) => _peers.AskAllAsync((peer, t) => peer.GetStatusAsync(t), token);

    private static bool IsAnyAlive(IReadOnlyList<PeerStatus> statuses) => statuses.Any(status => status.Revision > 0);

    // Creates the parts that the peer service needs to report a missing vote. They must exist before the service starts to answer.
    private void OpenVotes()
    {
        _catchUp = new(_cluster, _configuration, _voteGate, _directory, _peers, _logger);
        Clients = new(_directory);
        _firstVote = new(_folder, _options, _cluster, _peers, _voteGate, _catchUp, () => _log.LastEntryIndex > 0 || Store.Revision > 0, _time, _logger);
    }

    private void Join()
    {
        if (!_cluster.IsVoter && _directory.ConfiguredSelf is { } former) _logger.HasMoved(MissingVote.Moved(former, _directory.Self).Message);
        _poller.Add(TimeSpan.FromMilliseconds(_options.ElectionTimeoutMaxMs), _catchUp.CheckAsync);
        _poller.Add(ClientEndPoints.Period, Clients.CheckAsync);
        Run(_poller.RunAsync);
        Run(_firstVote.RunAsync);
    }

    private SnapshotLoad LoadSnapshot()
    {
        try
        {
            return Snapshots.LoadNewest();
        }
        catch (UnsupportedFormatException e)
        {
            Fault.Raise(new(ReplicaFaultKind.UnsupportedFormat, e.Message, e));
            throw;
        }
    }

    private async Task<bool> MayLeadAsync(EpochClock clock, CancellationToken token)
    {
        if (!Quarantine.SkipsEntries) return await _clock.MayLeadAsync(clock, token);
        await _eligibility.RefuseAsync(IneligibilityReason.Divergence, token);
        return false;
    }

    private DivergenceWatch NewDivergenceWatch(SnapshotTransfer transfer)
    {
        var rebuild = new StateRebuild(
            Store, _log, Snapshots, Scheduler, transfer, _peers, Quarantine, ReplaceState, _folder.EvidencePath, Fault, _logger);
        return new(_cluster, _peers, Quarantine, Checkpoints, rebuild, _eligibility, IsVoter, _time);
    }
}
