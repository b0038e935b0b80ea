using System.Buffers;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Replication.Maintenance;
using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;

namespace Membership.Replication.Readers;

/// <summary>Stores the answers of sources in a reader's own folder. The log then applies the entries as on a voter.</summary>
/// <remarks>Only one task at a time may call <see cref="StoreAsync"/>.</remarks>
internal sealed class LogCopy(
    DataFolder folder, DurableLog log, VoteGate gate, ConfigurationCatchUp voters, SnapshotInstaller installer, FailedWrites failedWrites)
{
    // The received parts of the next entry. A committed entry has the same bytes at every source, so the parts survive a change of the source.
    private ArrayBufferWriter<byte>? _parts;

    /// <inheritdoc cref="FolderMeta.ConfirmedAt"/>
    public long ConfirmedAt => folder.Meta!.ConfirmedAt;

    /// <summary>Applies the whole log. All its entries are committed, but a crash may have lost the note of the last commit.</summary>
    public async Task OpenAsync(CancellationToken token)
    {
        await log.CommitAsync(log.LastEntryIndex, token).ConfigureAwait(false);
        await log.WaitForApplyAsync(log.LastEntryIndex, token).ConfigureAwait(false);
    }

    /// <summary>Returns the request for the next entries.</summary>
    public PullRequest NextRequest(int bytesMax)
    {
        var last = log.ReadLastEntry();
        return new(last.Index, last.Term, bytesMax) { Offset = _parts?.WrittenCount ?? 0, VotersIndex = voters.Version, WantsConfirmation = ConfirmedAt == 0 };
    }

    /// <summary>Stores the answer to <see cref="NextRequest"/>.</summary>
    /// <exception cref="SnapshotNotReadyException">The snapshot did not arrive. Ask again.</exception>
    /// <exception cref="InvalidDataException">The answer does not fit the request.</exception>
    public async Task StoreAsync(PullAnswer answer, CancellationToken token)
    {
        var meta = folder.Meta!;
        if (meta.ListedAt == 0) meta = meta with { ListedAt = answer.StateIndex };
        if (meta.ConfirmedAt == 0 && answer.IsConfirmed) meta = meta with { ConfirmedAt = answer.StateIndex };
        if (meta != folder.Meta) failedWrites.Watch(() => folder.WriteMeta(meta));

        // A reader accepts every list of voters, because no list can give it a vote.
        if (!gate.IsAdmitted) gate.Admit(afterIndex: -1);
        if (answer.Voters is { } known) await voters.TakeAsync(known, answer.VotersIndex, token).ConfigureAwait(false);
        if (answer.Snapshot is { } pointer) await InstallAsync(pointer, token).ConfigureAwait(false);
        else if (Complete(answer.Entries) is { Length: > 0 } entries) await AppendAsync(entries, token).ConfigureAwait(false);
    }

    private async Task AppendAsync(RaftEntry[] entries, CancellationToken token)
    {
        // The reader stays at most one answer ahead of its state. Otherwise a slow reader would collect the whole backlog in its log.
        await log.WaitForApplyAsync(log.LastEntryIndex, token).ConfigureAwait(false);
        await RaiseTermAsync(entries[^1].Term, token).ConfigureAwait(false);
        await log.AppendCommittedAsync(entries, token).ConfigureAwait(false);
    }

    private async Task InstallAsync(byte[] encoded, CancellationToken token)
    {
        var pointer = SnapshotPointer.Decode(new(encoded));
        if (pointer.Index <= log.LastEntryIndex) throw new InvalidDataException($"its snapshot {pointer.Index} is not newer than this reader's log");
        await RaiseTermAsync(pointer.Term, token).ConfigureAwait(false);
        await installer.WaitForFetchAsync(pointer, token).ConfigureAwait(false);
        var snapshot = new RaftEntry(pointer.Term, encoded.Length, encoded) { IsSnapshot = true };
        _parts = null;
        await ((IAuditTrail<IRaftLogEntry>)log).AppendAsync(snapshot, pointer.Index, token).ConfigureAwait(false);
    }

    // A log does not open if it has an entry of a later term than the stored one. The term of a source is not stored, because it may never get a leader.
    private ValueTask RaiseTermAsync(long term, CancellationToken token) =>
        log is IPersistentState stored && term > stored.Term ? stored.UpdateTermAsync(term, resetLastVote: true, token) : default;

    // Returns the entries that are complete now.
    private RaftEntry[] Complete(RaftEntry[] received)
    {
        if (received.Length == 0 || (_parts is null && Array.TrueForAll(received, entry => entry.Payload.Length == entry.Length))) return received;
        var (parts, part) = (_parts ?? new(), received[0]);
        _parts = null;
        parts.Write(part.Payload.Span);
        if (received.Length > 1 || parts.WrittenCount > part.Length) throw new InvalidDataException("the parts of an entry do not fit together");
        if (parts.WrittenCount == part.Length) return [part with { Payload = parts.WrittenMemory }];
        _parts = parts;
        return [];
    }
}
