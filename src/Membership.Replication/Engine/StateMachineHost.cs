using System.Buffers;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Replication.Maintenance;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;
using LogEntry = Membership.Replication.Storage.LogEntry;

namespace Membership.Replication.Engine;

/// <summary>
/// Connects Raft to the state machine. It passes committed entries to <see cref="MembershipStore.Apply"/> one at a time, completes their proposals and
/// publishes their events. A replica that is too far behind receives a snapshot instead: <see cref="InstallAsync"/> stores it and calls <c>replaceState</c>,
/// which runs <see cref="MembershipStore.ReplaceState(MembershipState)"/> and resets the views that follow the state.
/// </summary>
/// <remarks>
/// The callbacks <c>replaceState</c> and <c>onApplied</c> run on the thread that applies entries. <c>onApplied</c> must be quick and must not throw.
/// </remarks>
internal sealed class StateMachineHost(
    MembershipStore store,
    SnapshotStore snapshots,
    SnapshotScheduler scheduler,
    SnapshotInstaller installer,
    StateQuarantine quarantine,
    Checkpoints checkpoints,
    Action<MembershipState> replaceState,
    Action<AppliedEntry> onApplied,
    FaultSignal fault,
    ILogger logger) : ILogApplier
{
    /// <inheritdoc/>
    public ISnapshot? Snapshot => scheduler.Published;

    /// <inheritdoc/>
    /// <remarks>
    /// This snapshot is optional, because the log still has the entries before it. So the snapshot is offered only after the replicas have compared their
    /// states at its index or later. A wrong state is then not sent to followers.
    /// </remarks>
    public SnapshotOffer? Offer => !quarantine.IsActive && scheduler.Offer is { } offer && checkpoints.HaveCompared(offer.Snapshot.Index) ? offer : null;

    /// <inheritdoc/>
    public void OnOpening(long beginning, long end) => snapshots.EnsurePublished(beginning, end);

    /// <inheritdoc/>
    public async ValueTask ApplyAsync(LogEntry entry, CancellationToken token)
    {
        var revision = store.Revision;
        try
        {
            if (entry.CommandId == LogEntry.MembershipCommand) await ApplyLockedAsync(entry, token).ConfigureAwait(false);
            else if (entry.CommandId is { } unknown) throw new UnsupportedFormatException("log entry's kind", (ulong)unknown, LogEntry.MembershipCommand);
        }
        catch (Exception e) when (!token.IsCancellationRequested)
        {
            // The log stops at this entry, so no later entry is applied. Unless the disk or a lack of memory is the reason, every replica fails at this
            // entry, and fails again after each restart.
            var kind = KindOf(e);
            var message = kind == ReplicaFaultKind.ApplyFailed ? ApplyFailure.Describe(e, entry.Index, revision) : e.Message;
            fault.Raise(new(kind, message, e));
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask InstallAsync(IRaftLogEntry snapshot, long index, CancellationToken token)
    {
        try
        {
            var pointer = SnapshotPointer.Decode(new ReadOnlySequence<byte>(await snapshot.ToByteArrayAsync(token: token).ConfigureAwait(false)));
            var loaded = await installer.GetFetchedAsync(pointer).ConfigureAwait(false);
            using var held = await quarantine.LockStateAsync(token).ConfigureAwait(false);
            await snapshots.InstallAsync(loaded.File, token).ConfigureAwait(false);
            if (quarantine.SkipsEntries) quarantine.NoteSkipped(pointer.Index);
            // The state may be newer than the log, and so also newer than this snapshot. The state is never replaced by an older one, because readers
            // have already seen the newer one.
            if (loaded.State.AppliedIndex > store.AppliedIndex) replaceState(loaded.State);
            logger.InstalledSnapshot(pointer.Index, loaded.State.Revision);
        }
        catch (UnsupportedFormatException e)
        {
            fault.Raise(new(ReplicaFaultKind.UnsupportedFormat, e.Message, e));
            throw;
        }
    }

    // Applying an entry can cause an IOException, because the log reads older entries from the disk.
    private static ReplicaFaultKind KindOf(Exception e) => e switch
    {
        UnsupportedFormatException => ReplicaFaultKind.UnsupportedFormat,
        IOException => ReplicaFaultKind.LogFailed,

        // The next start may have more memory.
        OutOfMemoryException => ReplicaFaultKind.Internal,
        _ => ReplicaFaultKind.ApplyFailed,
    };

    private async ValueTask ApplyLockedAsync(LogEntry entry, CancellationToken token)
    {
        using var held = await quarantine.LockStateAsync(token).ConfigureAwait(false);
        if (quarantine.SkipsEntries) quarantine.NoteSkipped(entry.Index);
        else Apply(entry);
    }

    private void Apply(LogEntry entry)
    {
        // After a start, the log begins at the published snapshot, and the state begins at the newest snapshot. The newest snapshot can be later than the
        // published one. So the state can already contain the first entries of the log.
        var before = store.AppliedIndex;
        if (entry.Index <= before) return;
        var revision = store.Revision;
        var applied = store.Apply(entry.Index, entry.Term, new(entry.Payload));
        (entry.Context as Batch)?.RecordTraces(entry.Term, revision, applied.Outcomes);
        if (applied.Checkpoint is { } checkpoint) checkpoints.OnApplied(checkpoint, before, store.Summary);

        // This call comes before the answers to the proposals, because it records data that the answers can contain.
        onApplied(applied);
        if (quarantine.IsActive) (entry.Context as Batch)?.Abandon();
        else (entry.Context as Batch)?.Applied(entry.Term, applied.Outcomes);
        if (!quarantine.IsActive) scheduler.OnApplied(entry.LogBytes, applied.Effort);
    }
}
