using Membership.Replication.Maintenance;
using Membership.Replication.Overload;
using Membership.Replication.Raft;
using Membership.Replication.Readers;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.Replication.Watch;

namespace Membership.Replication.Engine;

/// <summary>A running replica. The engine opens the parts, starts them, and gives the public entry point access to them.</summary>
internal sealed class ReplicaEngine : IAsyncDisposable
{
    private readonly CommonParts _common;
    private readonly IRoleParts _role;
    private readonly OwnStatus _status;
    private bool _isDisposing;

    private ReplicaEngine(CommonParts common)
    {
        _common = common;
        _role = common.Context.Options.Reader ? new ReaderParts(common) : new VoterParts(common);
        _status = new(common, _role);
        (Store, Quarantine, Fault, Stopped) = (common.Files.Store, common.Files.Quarantine, common.Lifetime.Fault, common.Lifetime.Stopped);
        (Reads, Proposals) = (_role.Requests.Reads, _role.Requests.Proposals);
        Report = new(common.Peers.Directory, common.Peers.Channels, GetPeerStatusAsync);
        Tolerance = new(Report, common.Context.Time.Running(), Stopped);
    }

    public MembershipStore Store { get; }
    public StateQuarantine Quarantine { get; }
    public FaultSignal Fault { get; }
    public ReadBarrier Reads { get; }
    public ProposalRouter Proposals { get; }
    public ClusterReport Report { get; }
    public ToleranceMonitor Tolerance { get; }

    public DiskProbe Disk => _common.Files.Disk;

    public FailedWrites FailedWrites => _common.Files.FailedWrites;
    public ClientEndPoints Clients => _common.Peers.Clients;
    public DurableLog Log => _common.Storage.Log;
    public SnapshotStore Snapshots => _common.Storage.Snapshots;
    public SnapshotScheduler Scheduler => _common.Storage.Scheduler;
    public Checkpoints Checkpoints => _common.Storage.Views.Checkpoints;
    public NetworkHistory Networks => _common.Storage.Views.Networks;
    public InvariantMonitor Invariants => _common.Storage.Views.Invariants;
    public EventRing Events => _common.Storage.Views.Events;
    public EventDelivery Delivery => _common.Storage.Views.Delivery;
    public ReplicaCluster Cluster => _common.Raft.Cluster;
    public ClockAgreement Clocks => _common.Raft.Clocks;
    public Progress Progress => _common.Raft.Progress;

    public ProgressMonitor Watch => _common.Raft.Watch;

    public LeadershipLoop Leadership => _role.Requests.Leadership;
    public ClusterChanges Changes => _role.Requests.Changes;
    public ChangeRouter ChangeRouter => _role.Requests.ChangeRouter;
    public EntrySource Source => _role.Source;

    /// <summary>The parts of a voter; null on a reader.</summary>
    public VoterParts? Voter => _role as VoterParts;

    /// <summary>True when this replica is a reader.</summary>
    public bool IsReader => _role is ReaderParts;

    /// <inheritdoc cref="ReplicaLifetime.Stopped"/>
    public CancellationToken Stopped { get; }

    /// <summary>The credentials that are accepted from clients; null while no clients are served.</summary>
    public IClientCredentials? Accepted { get; set; }

    /// <summary>The status for users of this replica.</summary>
    public ReplicaStatus Status => _status.Read();

    /// <summary>The number of committed entries that are not applied here.</summary>
    public long Lag => Math.Max(0, Log.LastCommittedEntryIndex - Log.LastAppliedIndex);

    /// <inheritdoc cref="StorageParts.Term"/>
    public long Term => _common.Storage.Term;

    /// <inheritdoc cref="StorageParts.CommitIndexAtStart"/>
    public long CommitIndexAtStart => _common.Storage.CommitIndexAtStart;

    /// <inheritdoc cref="StateViews.StateReplacements"/>
    public int StateReplacements => _common.Storage.Views.StateReplacements;

    /// <inheritdoc cref="IRoleParts.LeaderId"/>
    public string? LeaderId => _role.LeaderId;

    /// <summary>The status in the leader's latest report; null when there is none, and on the leader itself.</summary>
    public PeerStatus? LeaderStatus =>
        _common.Peers.Exchange.Latest.Select(answer => answer.Status).FirstOrDefault(status => status.IsLeader && status.ReplicaId == LeaderId);

    /// <inheritdoc cref="IRoleParts.HasLeader"/>
    public bool HasLeader => _role.HasLeader;

    /// <inheritdoc cref="IRoleParts.IsWaiting"/>
    public bool WaitsForVote => _role.IsWaiting;

    /// <inheritdoc cref="ReaderParts.IsWaiting"/>
    public bool WaitsForState => _role is ReaderParts { IsWaiting: true };

    /// <inheritdoc cref="IRoleParts.StateAge"/>
    public TimeSpan? StateAge => _role.StateAge;

    /// <summary>Opens the data folder and joins the cluster. Returns when the replica takes part or waits to be added.</summary>
    public static async Task<ReplicaEngine> StartAsync(ReplicaContext context, IClientCredentials? accepted, CancellationToken token)
    {
        context.Options.Validate();
        while (true)
        {
            var lifetime = new ReplicaLifetime(context.Time, context.Logger);
            try
            {
                // The simulator owns the thread pool.
                if (context.Time is not IRunningClock) lifetime.OnClose(ThreadPoolMonitor.Shared.Join(context.Options.ExtraThreadsMax, context.Logger));
                if (await OpenAsync(context, lifetime, token).ConfigureAwait(false) is { } common)
                {
                    var engine = new ReplicaEngine(common) { Accepted = accepted };
                    await engine.JoinAsync(token).ConfigureAwait(false);
                    return engine;
                }
            }
            catch (Exception e)
            {
                await lifetime.DisposeAsync().ConfigureAwait(false);
                if (lifetime.Fault.Current is { } fault && e is not OperationCanceledException) throw new ReplicaFaultException(fault);
                throw;
            }

            await lifetime.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <summary>Returns whether another replica takes part in the cluster, as far as this one knows.</summary>
    public bool IsMember(string replicaId) => _common.Peers.Directory.IsMember(replicaId);

    /// <summary>Returns whether the state lists a replica as a reader.</summary>
    public bool IsListedReader(string replicaId) => _common.Peers.Readers.Find(replicaId) is not null;

    /// <summary>Returns the status for other replicas.</summary>
    public ValueTask<PeerStatus> GetPeerStatusAsync(CancellationToken token) => _status.ReadForPeersAsync(Accepted, token);

    /// <summary>Returns that status without the credentials, whose summary needs a pass over the state.</summary>
    public ValueTask<PeerStatus> GetShortStatusAsync(CancellationToken token) => _status.ReadForPeersAsync(null, token);

    /// <inheritdoc cref="StorageParts.OfferSnapshotAsync"/>
    public ValueTask<SnapshotPointer?> OfferSnapshotAsync(long index, CancellationToken token) => _common.Storage.OfferSnapshotAsync(index, token);

    /// <inheritdoc cref="VoterParts.GiveLeadershipAwayAsync"/>
    public Task GiveLeadershipAwayAsync(CancellationToken token) => Voter?.GiveLeadershipAwayAsync(token) ?? Task.CompletedTask;

    /// <summary>Stops the replica in the order that the Raft package needs: cluster, log, state machine, then the rest.</summary>
    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposing, true)) return;
        await GiveLeadershipAwayAsync(CancellationToken.None).ConfigureAwait(false);
        await _common.Lifetime.DisposeAsync().ConfigureAwait(false);
    }

    // Returns null when the content of the folder was moved aside, so that the start must begin again.
    private static async Task<CommonParts?> OpenAsync(ReplicaContext context, ReplicaLifetime lifetime, CancellationToken token)
    {
        var files = new FolderParts(context, lifetime);
        var peers = new PeerParts(context, lifetime, files);
        var bootstrap = new ClusterBootstrap(files.Folder, context.Options, peers.Directory, ListenForCalls, context.Time.Running(), context.Logger);
        await bootstrap.CompleteAsync(peers.Self.Incarnation, token).ConfigureAwait(false);
        try
        {
            var storage = new StorageParts(context, lifetime, files, peers);
            return new(context, lifetime, files, peers, storage, new(context, lifetime, peers, storage));
        }
        catch (SnapshotsLostException e)
        {
            await LostSnapshots.SetAsideAsync(e, context, files.Folder, peers.Channels, token).ConfigureAwait(false);
            return null;
        }

        RaftListener ListenForCalls(Action called) => peers.ListenForRaft((_, _) => Task.Run(called, CancellationToken.None));
    }

    private async Task JoinAsync(CancellationToken token)
    {
        await Cluster.StartAsync(token).ConfigureAwait(false);
        _common.Context.Options.Joined?.Invoke(this);
        await _role.JoinAsync(token).ConfigureAwait(false);
        StartMaintenance();
        _common.Peers.Service.Serve(this);
        _role.StartAsking();
        ReplicaGauges.Add(_common.Context.Meter.Meter, this);
    }

    private void StartMaintenance()
    {
        var (context, lifetime, files, peers, storage, raft) = _common;
        var (time, logger) = (context.Time, context.Logger);
        peers.Exchange.Add(CheckStatusesAsync);
        var rebuild = new StateRebuild(
            Store, Log, Snapshots, Scheduler, storage.Transfer, peers.Channels, Quarantine, storage.Views.ReplaceState, files.Folder.EvidencePath, Fault, logger);
        var divergence = new DivergenceMonitor(Cluster, peers.Channels, peers.Exchange, Quarantine, Checkpoints, rebuild, raft.Eligibility, raft.IsVoter, time);
        lifetime.Run(divergence.RunAsync);
        lifetime.Run(storage.Repair.RunAsync);
        lifetime.Run(new LogMonitor(Log, Fault).RunAsync);
        lifetime.Run(raft.DiskWatch.WatchAsync);
        lifetime.Run(context.Certificates.RunAsync);
        lifetime.Run(StopAtFaultAsync);
    }

    private Task CheckStatusesAsync(IReadOnlyList<PeerReport> reports, CancellationToken stop)
    {
        var statuses = reports.Select(report => report.Status).ToList();
        Clients.Check(statuses);
        _role.Requests.Limit.Check(statuses);
        _role.Requests.Upgrade.Check(statuses);
        return Task.CompletedTask;
    }

    // After a fault the replica leaves the cluster at once. The folder stays locked until the owner disposes the replica.
    private async Task StopAtFaultAsync(CancellationToken stop)
    {
        await Fault.Raised.WaitAsync(stop).ConfigureAwait(false);
        await _common.Lifetime.StopAsync().ConfigureAwait(false);
        _common.Peers.Service.Stop();
        if (_common.Peers.RaftListener is { } listener) await listener.DisposeAsync().ConfigureAwait(false);
        await Cluster.StopAsync(CancellationToken.None).ConfigureAwait(false);
    }
}
