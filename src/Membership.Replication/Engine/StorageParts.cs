using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

/// <summary>The snapshots, the state machine, the stored voters and the log.</summary>
internal sealed class StorageParts
{
    private readonly FolderParts _files;
    private readonly string _sender;

    /// <summary>Loads the newest snapshot and opens the log. The folder must have its meta file.</summary>
    /// <exception cref="SnapshotsLostException">All snapshots are damaged or missing.</exception>
    public StorageParts(ReplicaContext context, ReplicaLifetime lifetime, FolderParts files, PeerParts peers)
    {
        var (options, time, meter, logger) = (context.Options, context.Time, context.Meter, context.Logger);
        var (folder, store, fault) = (files.Folder, files.Store, lifetime.Fault);
        _files = files;
        _sender = ReplicaAddress.ToText(options.Self.PeerEndPoint);

        // The state machine comes before the log, because the log starts from the published snapshot.
        Snapshots = new(folder.SnapshotPath, options.ClusterId, options.Limits, time, context.Loggers.CreateLogger<SnapshotStore>(), meter);
        lifetime.OnClose(Snapshots.Dispose);
        LoadSnapshot(lifetime);
        Views = new(context, lifetime, files);
        Transfer = new(Snapshots, time, context.Loggers.CreateLogger<SnapshotTransfer>(), meter) { WriteFailed = files.FailedWrites.Report };
        lifetime.OnClose(Transfer.Dispose);
        Installer = new(Transfer, peers.SourcesOf, time, logger);
        lifetime.OnClose(Installer.DisposeAsync);
        Scheduler = new(store, Snapshots, options.SnapshotBytes, _sender, fault, logger);
        lifetime.OnClose(Scheduler.StopAsync);
        Repair = new(Snapshots, () => files.Quarantine.IsActive || fault.Current is not null ? null : store.Current, Views.Checkpoints.Request, time, logger);
        Snapshots.WriteFailed = files.FailedWrites.Report;
        Snapshots.Doubted = Repair.Verify;
        var host = new StateMachineHost(
            store, Snapshots, Scheduler, Installer, files.Quarantine, Views.Checkpoints, Views.ReplaceState, Views.OnApplied, fault, logger);

        Configuration = new(folder.ConfigurationFile, peers.Directory);
        lifetime.OnClose(Configuration.Dispose);
        VoteGate = new(Configuration, folder.AdmissionFile, isFounder: folder.Meta!.Founders is not null, files.FailedWrites);
        EntryTransfer = new(to => peers.Channels.Find(peers.Directory.FindIdByRaftEndPoint(to)), () => Term, time);
        Sender = new(options.RequestTimeout, EntryTransfer, time);
        var callbacks = new LogCallbacks
        {
            Sender = Sender,
            IsSoleVoter = () => !options.Reader && Configuration.HasSoleFounder,
            EntryUnreadable = Repair.OnUnreadableEntry,
            WriteFailed = files.FailedWrites.Report,
        };
        Log = DurableLog.Open(
            folder.LogPath, new MeasuredStateMachine(host, meter.Applied.Duration, time), time, options.DiskFaults is { } faults ? faults.BeforeWrite : null,
            took => meter.FsyncDuration.Record(took.TotalSeconds), options.SegmentBytes, options.LogScheduler, callbacks);
        lifetime.WatchDisk(() => Log.WriteInProgress);
        lifetime.OnClose(Log.DisposeAsync);
        CommitIndexAtStart = Log.LastCommittedEntryIndex;
        meter.Applied.CountFrom(CommitIndexAtStart);
        folder.MarkLogCreated();
    }

    public SnapshotStore Snapshots { get; }

    public StateViews Views { get; }

    public SnapshotTransfer Transfer { get; }

    public SnapshotInstaller Installer { get; }

    public SnapshotScheduler Scheduler { get; }

    public FileRepair Repair { get; }

    public ConfigurationStorage Configuration { get; }

    public VoteGate VoteGate { get; }

    public FollowerTransfer EntryTransfer { get; }

    public FollowerSender Sender { get; }

    public DurableLog Log { get; }

    /// <summary>The last committed index at the start. Entries up to this index were applied by an earlier run, so they are not counted again.</summary>
    public long CommitIndexAtStart { get; }

    /// <summary>The term that this replica has reached.</summary>
    public long Term => ((IPersistentState)Log).Term;

    /// <summary>Returns a snapshot that contains this index, for a peer that has lost its state; null when there is none.</summary>
    public async ValueTask<SnapshotPointer?> OfferSnapshotAsync(long index, CancellationToken token)
    {
        if (_files.Quarantine.IsActive || _files.Store.AppliedIndex < Math.Max(index, 1)) return null;
        var file = Snapshots.Latest is { } latest && latest.Index >= index ? latest : await Scheduler.WriteRequestedAsync().MayBeAbandoned().WaitAsync(token).ConfigureAwait(false);
        Snapshots.Contains(file.Hash);
        return SnapshotPointer.To(file, _sender);
    }

    private void LoadSnapshot(ReplicaLifetime lifetime)
    {
        try
        {
            var load = Snapshots.LoadNewest();
            if (load.IsLost) throw new SnapshotsLostException(load.Faults);
            if (load.Snapshot is { } snapshot) _files.Store.ReplaceState(snapshot.State);
        }
        catch (UnsupportedFormatException e)
        {
            lifetime.Fault.Raise(new(ReplicaFaultKind.UnsupportedFormat, e.Message, e));
            throw;
        }
    }
}
