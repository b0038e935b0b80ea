using System.Globalization;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Membership.Snapshots;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Repairs a diverged state. The class keeps the wrong state as evidence, replaces it with a snapshot from a peer, and ends the quarantine when the log has
/// caught up.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class StateRebuild(
    MembershipStore store, DurableLog log, SnapshotStore snapshots, SnapshotScheduler scheduler, SnapshotTransfer transfer, PeerSet peers,
    StateQuarantine quarantine, Action<MembershipState> replaceState, string evidencePath, FaultSignal fault, ILogger logger)
{
    private const int EvidenceKept = 4;

    // The number of times that the peers are asked for a snapshot. A peer may need longer to write a large snapshot than one call may take. The snapshot is
    // then ready at a later call.
    private const int OfferRounds = 3;

    private SnapshotFile? _taken;

    /// <summary>Continues the repair as far as possible. Returns true when the state is correct and served again.</summary>
    public async Task<bool> TryAsync(CancellationToken token)
    {
        try
        {
            if (quarantine.Current is { Evidence: null }) await KeepEvidenceAsync(token).ConfigureAwait(false);
            if (quarantine.Current is { Stage: DivergenceStage.Diverged }) await ReplaceStateAsync(token).ConfigureAwait(false);
            if (quarantine.Current is not { Stage: DivergenceStage.Rebuilt } rebuilt) return false;
            await ReplaceFilesAsync(_taken!, token).ConfigureAwait(false);
            quarantine.Lift(rebuilt);
            return true;
        }
        catch (UnsupportedFormatException e)
        {
            fault.Raise(new(ReplicaFaultKind.UnsupportedFormat, e.Message, e));
            return false;
        }
        catch (FileNotFoundException) when (quarantine.Current is { Stage: DivergenceStage.Rebuilt } rebuilt)
        {
            // A snapshot that the leader sent has replaced the file in the meantime, so another snapshot is fetched.
            quarantine.Update(rebuilt with { Stage = DivergenceStage.Diverged });
            return false;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or PeerUnavailableException)
        {
            Report(e.Message);
            return false;
        }
    }

    // Writes the diverged state from memory to the evidence folder, and adds links to the snapshot files. From these files, an operator can find out when
    // the difference began.
    private async Task KeepEvidenceAsync(CancellationToken token)
    {
        using var turn = await quarantine.LockStateAsync(token).ConfigureAwait(false);
        await scheduler.WaitForWritesAsync().ConfigureAwait(false);
        var divergence = quarantine.Current!;
        var state = store.Current;
        var folder = Path.Combine(evidencePath, divergence.Index.ToString("D20", CultureInfo.InvariantCulture));
        DurableFolder.Create(folder);
        foreach (var file in snapshots.Files) DurableFile.Link(file.Path, Path.Combine(folder, Path.GetFileName(file.Path)));
        await Task.Run(
            () =>
            {
                using var pending = new PendingFile(Path.Combine(folder, "diverged.tmp"));
                SnapshotWriter.Write(state, pending.Content);
                pending.Commit(Path.Combine(folder, "diverged.snapshot"));
            },
            token).ConfigureAwait(false);
        divergence = divergence with { Evidence = folder };
        DurableFile.Replace(Path.Combine(folder, "divergence.json"), QuarantineFile.ToBytes(divergence));
        quarantine.Update(divergence);
        foreach (var old in Directory.GetDirectories(evidencePath).Order(StringComparer.Ordinal).SkipLast(EvidenceKept)) Directory.Delete(old, recursive: true);
    }

    // The state lock is held throughout. Otherwise an entry could be skipped although the fetched snapshot does not contain it.
    private async Task ReplaceStateAsync(CancellationToken token)
    {
        using var turn = await quarantine.LockStateAsync(token).ConfigureAwait(false);
        var least = Math.Max(quarantine.LastSkipped, store.AppliedIndex);
        for (var round = 0; round < OfferRounds; round++)
        {
            if (await TryReplaceStateAsync(least, token).ConfigureAwait(false)) return;
        }

        Report($"no other replica offers a snapshot at index {least} or later");
    }

    private async Task<bool> TryReplaceStateAsync(long least, CancellationToken token)
    {
        foreach (var peer in peers.All)
        {
            if (await TryGetOfferAsync(peer, quarantine.Current!, least, token).ConfigureAwait(false) is not { } pointer) continue;
            var loaded = await transfer.FetchAsync(pointer, [peer], token).ConfigureAwait(false);
            replaceState(loaded.State);
            _taken = loaded.File;
            quarantine.NoteReplaced(pointer.Index);
            return true;
        }

        return false;
    }

    private static async Task<SnapshotPointer?> TryGetOfferAsync(PeerClient peer, ReplicaDivergence divergence, long least, CancellationToken token)
    {
        try
        {
            // Of five voters, a second one can have a wrong state without knowing it.
            var checkpoints = await peer.GetCheckpointsAsync(token).ConfigureAwait(false);
            if (checkpoints.Any(theirs => theirs.Index == divergence.Index && theirs.ToDigest() != divergence.Expected)) return null;
            return await peer.OfferSnapshotAsync(least, token).ConfigureAwait(false) is { } pointer && pointer.Index >= least ? pointer : null;
        }
        catch (Exception e) when (e is PeerUnavailableException or InvalidDataException)
        {
            return null;
        }
    }

    // After the replacement, the log can remove its entries up to the snapshot's index. So the log must have reached that index first.
    private async Task ReplaceFilesAsync(SnapshotFile file, CancellationToken token)
    {
        await log.WaitForApplyAsync(file.Index, token).ConfigureAwait(false);
        await snapshots.ReplaceAllAsync(file, token).ConfigureAwait(false);
    }

    private void Report(string obstacle)
    {
        if (quarantine.Current is not { } divergence || divergence.Obstacle == obstacle) return;
        logger.CannotRebuild(obstacle);
        quarantine.Update(divergence with { Obstacle = obstacle });
    }
}
