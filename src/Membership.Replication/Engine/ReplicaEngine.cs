using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Certificates;
using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.Replication.Watch;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

/// <summary>Creates, connects and closes the parts of a running replica.</summary>
internal sealed partial class ReplicaEngine : IAsyncDisposable
{
    // A voter must report its term within the request timeout divided by this number.
    private const int TermPart = 10;
    private const int PollMsMax = 1_000;
    private static readonly TimeSpan StartingMax = TimeSpan.FromSeconds(30);
    private static readonly TimeSpan ClosingMax = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan StartingPause = TimeSpan.FromMilliseconds(100);

    private readonly MembershipReplicaOptions _options;
    private readonly TimeProvider _time;
    private readonly ILoggerFactory _loggers;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _stopped = new();
    private readonly Stack<Func<ValueTask>> _closing = [];
    private readonly List<Task> _running = [];
    private readonly DataFolder _folder;
    private readonly PeerIdentity _self;
    private readonly ReplicaDirectory _directory;
    private readonly PeerSet _peers;
    private readonly StatusPoller _poller;
    private readonly PeerService _service;
    private readonly string _sender;
    private readonly Action<AppliedEntry> _applied;
    private readonly ReplicaMeter _meter;
    private readonly CertificateWatch _certificates;
    private bool _isDisposing;

    // Set by OpenAsync, in this order.
    private PeerServer _peerServer = null!;
    private SnapshotInstaller _installer = null!;
    private ConfigurationStorage _configuration = null!;
    private VoteGate _voteGate = null!;
    private DurableLog _log = null!;
    private LeaderTracker _leaderTracker = null!;
    private ReplicaCluster _cluster = null!;
    private RaftListener? _raftListener;
    private ElectionEligibility _eligibility = null!;
    private SlowDiskWatch _diskWatch = null!;
    private ClockAgreement _clock = null!;
    private ConfigurationCatchUp _catchUp = null!;
    private JointBootstrap _firstVote = null!;

    private ReplicaEngine(
        MembershipReplicaOptions options, DataFolder folder, TimeProvider time, ILoggerFactory loggers, ReplicaMeter meter, Action<AppliedEntry> applied,
        CertificateWatch certificates)
    {
        _options = options;
        _time = time;
        _loggers = loggers;
        _logger = loggers.CreateLogger(typeof(MembershipReplicaOptions).Namespace + ".MembershipReplica");
        _folder = folder;
        Stopped = _stopped.Token;
        _applied = applied;
        _meter = meter;
        _certificates = certificates;
        _sender = ReplicaAddress.ToText(options.Self.PeerEndPoint);
        Fault = new(_logger);
        Disk = new(folder.ProbeFile, time);
        Quarantine = new(new(folder.DivergedFile), _logger);
        Store = new(MembershipState.Founded(options.ClusterId, options.Limits));
        _self = new(options.ClusterId, options.ReplicaId, folder.Meta?.Incarnation ?? FolderMeta.NewIncarnation())
        {
            Proof = options.PeerKey.IsEmpty ? null : new(options.PeerKey, () => Store.Summary.Version >= PeerProof.SinceStateVersion),
        };
        _directory = new(options.Self, options.Replicas, folder.ReplicasFile, _logger, time);
        _readers = new(Store, _directory);
        _peers = new(_directory, options.Tls, _self, options.Peers, time, loggers) { Readers = _readers };
        _poller = new(_peers, _directory, TimeSpan.FromMilliseconds(int.Min(options.ElectionTimeoutMaxMs, PollMsMax)), time);
        _service = new(_self, time);
        Close(_stopped.Dispose);
        Close(Quarantine.Dispose);
        Close(folder.Dispose);
        Close(_peers.DisposeAsync);
    }

    // The public entry point and the other classes of this folder use these parts.
    public MembershipStore Store { get; }
    public ReplicaCluster Cluster => _cluster;
    public DurableLog Log => _log;
    public ClockAgreement Clocks => _clock;

    public SnapshotStore Snapshots { get; private set; } = null!;
    public SnapshotScheduler Scheduler { get; private set; } = null!;
    public EventRing Events { get; private set; } = null!;
    public EventDelivery Delivery { get; private set; } = null!;
    public FaultSignal Fault { get; }
    public DiskProbe Disk { get; }
    public LeadershipLoop Leadership { get; private set; } = null!;

    public ReadBarrier Reads { get; private set; } = null!;
    public ClusterChanges Changes { get; private set; } = null!;
    public ChangeRouter ChangeRouter { get; private set; } = null!;
    public ClusterReport Report { get; private set; } = null!;
    public ToleranceWatch Tolerance { get; private set; } = null!;

    public Elections Elections { get; private set; } = null!;
    public ProposalRouter Proposals { get; private set; } = null!;

    /// <summary>The id of the leader, as far as this replica knows.</summary>
    public string? LeaderId => IsReader ? _puller?.Leader : _cluster.LeaderEndPoint is { } endPoint ? _directory.FindIdByRaftEndPoint(endPoint) : null;

    /// <summary>Cancelled when the replica stops, also after a fault.</summary>
    public CancellationToken Stopped { get; }

    /// <summary>True while this replica knows a leader.</summary>
    public bool HasLeader => IsReader ? LeaderId is not null : _cluster.LeaderEndPoint is not null;

    /// <summary>Opens the data folder and joins the cluster. Returns when the replica takes part or waits to be added.</summary>
    public static async Task<ReplicaEngine> StartAsync(
        MembershipReplicaOptions options, TimeProvider time, ILoggerFactory loggers, ReplicaMeter meter, Action<AppliedEntry> applied,
        CertificateWatch certificates,
        IClientCredentials? accepted, CancellationToken token)
    {
        options.Validate();
        var engine = new ReplicaEngine(options, options.OpenFolder(), time, loggers, meter, applied, certificates) { Accepted = accepted };
        try
        {
            await engine.OpenAsync(token);
            if (engine._puller is { } puller) engine.JoinAsReader(puller);
            else engine.Join();
            ReplicaGauges.Add(meter.Meter, engine);
            return engine;
        }
        catch (SnapshotsLostException e)
        {
            await using (engine) await engine.SetAsideAsync(e, token);
        }
        catch (Exception e)
        {
            await engine.DisposeAsync();
            if (engine.Fault.Current is { } fault && e is not OperationCanceledException) throw new ReplicaFaultException(fault);
            throw;
        }

        return await StartAsync(options, time, loggers, meter, applied, certificates, accepted, token);
    }

    /// <summary>Returns whether another replica takes part in the cluster, as far as this one knows.</summary>
    public bool IsMember(string replicaId) => _directory.IsMember(replicaId);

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
        var version = await _configuration.ReadVersionAsync(token);
        var isRemoved = _cluster.IsVoter
            ? version < notice.ConfigurationIndex
            : version <= notice.ConfigurationIndex && _voteGate.Counts(version);
        if (!isRemoved) return;
        _folder.MarkRemoved();
        Fault.Raise(new(ReplicaFaultKind.Removed, $"The cluster removed this replica at index {notice.ConfigurationIndex}."));
    }

    /// <summary>
    /// Called when the leader is about to add this replica. Returns false when this replica still has a vote under an older configuration. Such a replica
    /// was removed, and its folder must be emptied first.
    /// </summary>
    public async Task<bool> AdmitAsync(VoteOffer offer, CancellationToken token)
    {
        if (_cluster.IsVoter) return false;

        // With this term, the replica refuses earlier leaders that still count it as a voter.
        await _cluster.RaiseTermAsync(offer.Term, token);
        _voteGate.Admit(offer.ConfigurationIndex);
        return true;
    }

    /// <summary>Stores a part of a large entry. The leader sends the parts before its Raft request for the entry.</summary>
    /// <inheritdoc cref="DurableLog.AddEntryPart"/>
    public int TakeEntryPart(EntryId id, int length, int offset, ReadOnlyMemory<byte> part) => _log.AddEntryPart(id, length, offset, part);

    /// <summary>Fetches a snapshot before the leader requests its installation. Ignores a leader that the replica would not answer.</summary>
    /// <returns>Whether the leader can send that request.</returns>
    public async ValueTask<bool> FetchSnapshotAsync(long term, SnapshotPointer pointer)
    {
        if (!_voteGate.IsAdmitted || term < Term) return false;

        // After a crash, the replica starts from the fetched snapshot. Its stored term must not be older than that of the snapshot.
        if (term > Term) await _cluster.RaiseTermAsync(term, _stopped.Token);
        return pointer.Index <= _log.LastCommittedEntryIndex || await _installer.PrepareAsync(pointer);
    }

    /// <summary>Stops the replica in the order that the Raft package needs: cluster, log, state machine, then the rest.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposing, true)) return;
        await GiveLeadershipAwayAsync(CancellationToken.None);
        await _stopped.CancelAsync();
        await _stop.CancelAsync();
        _service.Close();
        await CloseAsync(() => new(Task.WhenAll(_running)));
        while (_closing.TryPop(out var close)) await CloseAsync(close);
        _stop.Dispose();
    }

    /// <summary>
    /// Hands leadership to another voter if this replica leads. The options limit the time for the hand-over. If no voter takes over, callers have to wait
    /// until an election timeout has passed.
    /// </summary>
    public async Task GiveLeadershipAwayAsync(CancellationToken token)
    {
        if (Changes is null || !_cluster.IsLeading || _cluster.Members.Count == 1 || _options.HandOverLimit == TimeSpan.Zero) return;
        using var limit = new TimeLimit(_options.HandOverLimit, _cluster.Clock, token);
        try
        {
            await Changes.RunAsync(ClusterChange.Transfer(null), limit.Token);
        }
        catch (Exception e)
        {
            _logger.StopsWithoutSuccessor(e is OperationCanceledException ? "no other replica took over in time." : e.Message);
        }
    }

    // When a part cannot be closed, the other parts must still be closed. The most important one is the data folder, because it holds a lock. The method
    // also stops waiting for a disk that does not respond, so that the process can end.
    private async Task CloseAsync(Func<ValueTask> close)
    {
        try
        {
            var closing = Task.Run(() => close().AsTask());
            while (!closing.IsCompleted)
            {
                var write = WriteInProgress;
                await ((Task)closing).WaitAsync(ClosingMax, _time.Running()).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                if (!closing.IsCompleted && write is not null && write == WriteInProgress) throw new TimeoutException("The disk does not answer.");
            }

            await closing;
        }
        catch (Exception e)
        {
            _logger.CannotClose(e);
        }
    }

    // Null when no write is in progress, and before the log is open.
    private long? WriteInProgress => _log is { } log ? log.WriteInProgress : null;

    // After a fault the replica leaves the cluster at once. The folder stays locked until the owner disposes the replica.
    private async Task StopAtFaultAsync(CancellationToken stop)
    {
        await Fault.Raised.WaitAsync(stop);
        await _stopped.CancelAsync();
        _service.Stop();
        if (_raftListener is not null) await _raftListener.DisposeAsync();
        await _cluster.StopAsync(CancellationToken.None);
    }

    private bool IsVoter(string replicaId) => _cluster.Members.Any(member => _directory.FindIdByRaftEndPoint(member.EndPoint) == replicaId);

    private void Run(Func<CancellationToken, Task> part) => _running.Add(Task.Run(() => Fault.GuardAsync(() => part(_stop.Token), _stop.Token)));

    private void Close(Action close) => _closing.Push(() =>
    {
        close();
        return default;
    });

    private void Close(Func<ValueTask> close) => _closing.Push(close);
}
