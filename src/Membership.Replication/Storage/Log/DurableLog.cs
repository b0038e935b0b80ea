using System.Runtime.InteropServices;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Replication.Log;

namespace Membership.Replication.Storage;

/// <summary>
/// The replica's log. An entry is on the disk before the replica acknowledges it. A crash at any moment leaves a valid log, even while a new leader replaces
/// the last entries. A damaged log does not open.
/// </summary>
/// <remarks>
/// <para>The class derives from the Raft package's <see cref="WriteAheadLog"/>, because the package can store cluster configurations only through that class.
/// The package calls this log through <see cref="IAuditTrail{TEntry}"/>. This class implements that whole interface and uses its own files, so the package's
/// log stays empty. <c>Storage/DESIGN.md</c> explains the reasons.</para>
/// <para>Thread-safe for any number of readers and one append at a time. The Raft package ensures that only one append runs at a time.</para>
/// </remarks>
internal sealed partial class DurableLog : WriteAheadLog, IAuditTrail<IRaftLogEntry>
{
    /// <summary>The maximum size of one request to a follower, in bytes. A single larger entry is sent whole.</summary>
    public const long RequestBytesMax = 4 << 20;

    private const int OverheadBytes = 64; // added to the size of each entry, so that the number of empty entries in a request is limited, too

    private const int InitialCapacityMax = 64; // limits the initial capacity of a list, because most requests have one entry

    private readonly Lock _sync = new();
    private readonly LogFolder _folder;
    private readonly LogEntries _entries;
    private readonly CatchUpPolicy _catchUp;
    private readonly LogWriter _writer;
    private readonly ApplyLoop _apply;
    private readonly ILogApplier _applier;
    private readonly LogCallbacks _callbacks;
    private readonly List<NewEntry> _appending = [];
    private readonly PartialEntry _partialEntry = new();
    private LogPosition _end;
    private Task _deleting = Task.CompletedTask;
    private bool _isClosed;

    private DurableLog(
        LogFolder folder, LogContent content, ILogApplier applier, LogWriter writer, int segmentBytes, TimeProvider time, ILogScheduler? scheduler, LogCallbacks callbacks)
        : base(PackageLog.Options(folder.Path), PackageLog.NoEntries)
    {
        _folder = folder;
        _entries = content.Entries;
        _catchUp = new(applier, _entries, segmentBytes);
        _applier = applier;
        _writer = writer;
        _callbacks = callbacks;
        _notedCommit = content.CommitIndex;
        _noteTimer = time.CreateTimer(static log => ((DurableLog)log!).OnNoteTimer(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        var snapshotIndex = applier.Snapshot?.Index ?? 0;
        _apply = new(applier, snapshotIndex, long.Max(snapshotIndex, content.CommitIndex), Find, () => this.ConfigurationStorage) { Scheduler = scheduler };
    }

    /// <summary>The index of the last entry, or of the snapshot when no entry follows it.</summary>
    public new long LastEntryIndex
    {
        get
        {
            lock (_sync) return _entries.LastIndex;
        }
    }

    /// <summary>The index of the last entry that this replica knows to be committed.</summary>
    public new long LastCommittedEntryIndex => _apply.Committed;

    /// <summary>The index of the last applied entry.</summary>
    public new long LastAppliedIndex => _apply.Applied;

    /// <summary>The duration of the last write.</summary>
    public TimeSpan LastFlush => _writer.LastWrite;

    /// <inheritdoc cref="LogWriter.Flushes"/>
    public FlushTimes Flushes => _writer.Flushes;

    /// <inheritdoc cref="LogWriter.Durable"/>
    public LogPosition Durable => _writer.Durable;

    /// <summary>
    /// Identifies the write in progress; null when there is none. While the value stays the same, the disk has not responded. The value also stays the same
    /// when a caller stops waiting for the write.
    /// </summary>
    public long? WriteInProgress => _writer.WriteInProgress ?? _folder.Vote.WriteInProgress;

    bool IAuditTrail.IsLogEntryLengthAlwaysPresented => true;

    /// <summary>Opens the log, or creates it if it does not exist.</summary>
    /// <param name="location">The folder of the log.</param>
    /// <param name="applier">The state machine. Its snapshot must already be restored, because the log starts at the index of that snapshot.</param>
    /// <param name="time">The clock for measurements; the system clock by default.</param>
    /// <param name="beforeWrite">Called before each write. Tests use it to simulate a disk that fails or hangs.</param>
    /// <param name="onFlush">Called with the duration of each write.</param>
    /// <param name="segmentBytes">The usual size of a segment file.</param>
    /// <param name="scheduler">Decides when the log writes and applies; null outside the simulator.</param>
    /// <param name="callbacks">The calls to the replica; null for a log without a replica.</param>
    /// <exception cref="LogOpenException">A file of the log is missing, damaged or in use.</exception>
    public static DurableLog Open(
        string location,
        ILogApplier applier,
        TimeProvider? time = null,
        Action? beforeWrite = null,
        Action<TimeSpan>? onFlush = null,
        int segmentBytes = LogSegment.UsualBytes,
        ILogScheduler? scheduler = null,
        LogCallbacks? callbacks = null)
    {
        var folder = LogFolder.Open(Path.GetFullPath(location), segmentBytes);
        LogWriter? writer = null;
        try
        {
            var snapshot = default(EntryId);
            var content = folder.Prepare(entries => snapshot = SelectSnapshot(applier, entries));
            time ??= TimeProvider.System;
            writer = new(folder.Path, content.Segments, segmentBytes, time, beforeWrite, onFlush, scheduler, callbacks?.WriteFailed);
            var log = new DurableLog(folder, content, applier, writer, segmentBytes, time, scheduler, callbacks ?? new());
            log.StartAfter(snapshot);
            return log;
        }
        catch (Exception e)
        {
            writer?.Dispose();
            folder.Dispose();
            if (e is IOException or UnauthorizedAccessException) throw new LogOpenException(folder.Path, e.Message.TrimEnd('.'), e);
            throw;
        }
    }

    /// <inheritdoc/>
    public override async Task InitializeAsync(CancellationToken token = default)
    {
        _apply.Start();
        await _apply.WaitAsync(_apply.Committed, token).ConfigureAwait(false);
    }

    /// <summary>Returns the last entry's id. On a leader, this entry has the leader's term.</summary>
    public EntryId ReadLastEntry()
    {
        lock (_sync) return new(_entries.LastIndex, _entries.LastTerm);
    }

    /// <summary>Returns the entry at an index; null when the log does not have it.</summary>
    public LogEntry? Find(long index)
    {
        lock (_sync) return _entries[index];
    }

    /// <summary>Waits until the log fails permanently, then throws the failure. The replica must stop after that.</summary>
    /// <exception cref="LogFailedException">A write failed, an entry could not be applied, or the log was closed.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task WaitForFailureAsync(CancellationToken token)
    {
        var failed = await Task.WhenAny(_writer.Failed, _apply.Failed, _folder.Vote.Failed).WaitAsync(token).ConfigureAwait(false);
        await failed.ConfigureAwait(false);
    }

    /// <summary>Completes when all entries that were appended before the call are on the disk.</summary>
    /// <remarks>Cancellation ends the wait, not the write.</remarks>
    /// <exception cref="LogFailedException">The log has failed. It is unknown whether the entries are on the disk.</exception>
    public new Task FlushAsync(CancellationToken token = default)
    {
        LogPosition end;
        lock (_sync) end = _end;
        return _writer.WaitAsync(end).WaitAsync(token);
    }

    /// <summary>Appends an entry as the leader. Returns before the entry is on the disk.</summary>
    /// <returns>The index of the entry.</returns>
    public new async ValueTask<long> AppendAsync<TEntry>(TEntry entry, CancellationToken token = default)
        where TEntry : IRaftLogEntry
    {
        if (entry.IsSnapshot) throw new InvalidOperationException("A snapshot cannot be appended as an entry.");
        ThrowIfFailed();
        if (entry.TryGetMemory(out var payload)) return AppendOwn(new(entry.Term, entry.CommandId, entry.IsConfiguration, payload), ContextOf(entry), token);
        using var received = await ReceivedEntry.ReadAsync(entry, token).ConfigureAwait(false);
        if (received.IsPlaceholder) throw new InvalidDataException("The entry is shorter than its declared length.");
        return AppendOwn(received.Entry, ContextOf(entry), token);
    }

    /// <summary>Completes when the entry at an index has been applied.</summary>
    /// <exception cref="LogFailedException">The log has failed and will not apply the entry.</exception>
    public new ValueTask WaitForApplyAsync(long index, CancellationToken token = default) => new(_apply.WaitAsync(index, token));

    /// <summary>Completes when the next entry has been applied.</summary>
    public new ValueTask WaitForApplyAsync(CancellationToken token = default) => WaitForApplyAsync(_apply.Applied + 1, token);

    /// <summary>
    /// Stores a part of a large entry. The leader sends the parts before the Raft request that refers to the entry. Parts are held in memory only.
    /// </summary>
    /// <returns>The number of bytes received so far, from the start of the entry. Returns the full length of the entry when the log already has it.</returns>
    /// <inheritdoc cref="PartialEntry.AddPart"/>
    public int AddEntryPart(EntryId id, int length, int offset, ReadOnlyMemory<byte> part) =>
        id.Index <= _apply.Committed || Find(id.Index)?.Term == id.Term ? length : _partialEntry.AddPart(id, length, offset, part.Span);

    // Appends entries from a leader. The replica acknowledges them when this method returns, so the method returns only after the entries are on the disk.
    async ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(
        ILogEntryProducer<TEntry> entries, long startIndex, bool skipCommitted, CancellationToken token)
    {
        if (!skipCommitted && startIndex <= LastCommittedEntryIndex)
            throw new InvalidOperationException($"Entry {startIndex} is committed already.");
        ThrowIfFailed();
        RequireOwnCluster();

        var received = new List<ReceivedEntry>();
        try
        {
            // Read the whole request before changing the log: the connection may break in the middle.
            while (await entries.MoveNextAsync().ConfigureAwait(false))
            {
                received.Add(await ReceivedEntry.ReadAsync(entries.Current, token).ConfigureAwait(false));
                if (received[^1].IsPlaceholder) received[^1].Complete(FindPayload(startIndex + received.Count - 1, received[^1].Entry));
            }

            Merge(received, startIndex, token);
        }
        finally
        {
            received.ForEach(entry => entry.Dispose());
        }

        _partialEntry.ReleaseThrough(startIndex + received.Count - 1);

        // Wait even when no entry was new. The existing entries may come from a cancelled append that is still being written.
        await FlushAsync(token).ConfigureAwait(false);
        CommitReported();
    }

    ValueTask IAuditTrail<IRaftLogEntry>.AppendAsync<TEntry>(TEntry entry, long startIndex, CancellationToken token) =>
        entry.IsSnapshot
            ? _apply.InstallAsync(() => InstallAsync(entry, startIndex, token), token)
            : ((IAuditTrail<IRaftLogEntry>)this).AppendAsync(LogEntryProducer<TEntry>.Of(entry), startIndex, false, token);

    /// <inheritdoc/>
    protected override async ValueTask DisposeAsyncCore()
    {
        await _apply.DisposeAsync().ConfigureAwait(false);
        lock (_sync)
        {
            WriteCommitNote();
            _isClosed = true;
        }

        await _noteTimer.DisposeAsync().ConfigureAwait(false);
        await _deleting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.Run(_writer.Dispose).ConfigureAwait(false);
        if (_folder.Vote.Failed.Exception is { } failure) _callbacks.WriteFailed?.Invoke(failure.GetBaseException());
        await base.DisposeAsyncCore().ConfigureAwait(false);
        _folder.Dispose();
    }

    private static EntryId SelectSnapshot(ILogApplier applier, LogEntries entries)
    {
        applier.OnOpening(entries.Beginning.Index, entries.LastIndex);
        return applier.Snapshot is { } snapshot ? new(snapshot.Index, snapshot.Term) : default;
    }

    // A replica that can no longer apply entries must not append any either. Otherwise it could stay leader without making progress.
    private void ThrowIfFailed()
    {
        if (_apply.Failed.IsFaulted) throw _apply.Failed.Exception!.InnerException!;
        if (_writer.Failed.IsFaulted) throw _writer.Failed.Exception!.InnerException!;
    }

    private static object? ContextOf<TEntry>(TEntry entry)
        where TEntry : IRaftLogEntry => (entry as IInputLogEntry)?.Context;

    private long AppendOwn(in NewEntry entry, object? context, CancellationToken token)
    {
        lock (_sync)
        {
            // The token is cancelled before entries of a new leader arrive. Check it under the lock, so that no entry of the old leadership can follow them.
            token.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(_isClosed, this);
            if (entry.Term < _entries.LastTerm)
                throw new InvalidOperationException($"An entry of term {entry.Term} cannot follow one of term {_entries.LastTerm}.");

            var index = _entries.LastIndex + 1;
            (var frame, _end) = _writer.Append(index, [entry], _notedCommit = _apply.Committed);
            _entries.TryAddFrame(frame, _end, context);
            return index;
        }
    }

    private ReadOnlyMemory<byte> FindPayload(long index, in NewEntry entry)
    {
        // If the entry is already committed, the leader has repeated a request. The entry will be skipped, so its bytes are not needed.
        if (index <= _apply.Committed) return default;
        if (Find(index) is { } known && known.Term == entry.Term) return known.Payload;
        return _partialEntry.FindComplete(new(index, entry.Term), entry.Payload.Span)
            ?? throw new InvalidDataException($"The bytes of entry {index} should have been sent ahead, but are missing. The leader sends them again.");
    }

    // As Raft demands, only the first entry with a different term and the entries after it replace existing ones. So a repeated request removes nothing.
    private void Merge(List<ReceivedEntry> received, long startIndex, CancellationToken token)
    {
        lock (_sync)
        {
            token.ThrowIfCancellationRequested();
            ObjectDisposedException.ThrowIf(_isClosed, this);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(startIndex, _entries.LastIndex + 1);
            var known = (int)long.Clamp(_apply.Committed + 1 - startIndex, 0, received.Count);
            RequireSameHistory(received, startIndex, known);
            while (known < received.Count && IsKnown(startIndex + known, received[known].Term)) known++;
            if (known == received.Count) return;
            _appending.Clear();
            foreach (var entry in received[known..]) _appending.Add(entry.Entry);
            AppendFrames(startIndex + known);
        }
    }

    private bool IsKnown(long index, long term) => index <= _entries.LastIndex && _entries.TryGetTerm(index, out var known) && known == term;

    // Splits the entries into several frames, so that only a single large entry can need a larger segment.
    private void AppendFrames(long index)
    {
        var rest = CollectionsMarshal.AsSpan(_appending);
        while (rest.Length > 0)
        {
            var count = CountFitting(rest, RequestBytesMax);
            (var frame, _end) = _writer.Append(index, rest[..count], _notedCommit = _apply.Committed);
            _entries.TryAddFrame(frame, _end);
            index += count;
            rest = rest[count..];
        }

        _appending.Clear();
    }

    private static int CountFitting(ReadOnlySpan<NewEntry> entries, long limitBytes)
    {
        var bytes = 0L;
        for (var i = 0; i < entries.Length; i++)
        {
            bytes += entries[i].Payload.Length + OverheadBytes;
            if (bytes > limitBytes) return int.Max(i, 1);
        }

        return entries.Length;
    }

    private async ValueTask<long> InstallAsync(IRaftLogEntry entry, long index, CancellationToken token)
    {
        RequireOwnCluster();
        if (index <= LastCommittedEntryIndex) throw new InvalidOperationException($"Snapshot {index} is not newer than the committed entries.");
        await _applier.InstallAsync(entry, index, token).ConfigureAwait(false);
        var snapshot = _applier.Snapshot is { } installed ? new EntryId(installed.Index, installed.Term) : new(index, entry.Term);
        if (StartAfter(snapshot))
        {
            // Do not cancel. The log already starts after the snapshot, so the installation must be completed.
            await FlushAsync(CancellationToken.None).ConfigureAwait(false);
            _writer.VoidBefore(_end);
        }

        lock (_sync) RemoveThrough(snapshot.Index);
        return snapshot.Index;
    }

    // If the log has the last entry that the snapshot includes, keeps the entries after it and returns false. If not, restarts the log after the snapshot and
    // returns true.
    private bool StartAfter(EntryId snapshot)
    {
        lock (_sync)
        {
            if (snapshot.Index == 0 || (_entries.TryGetTerm(snapshot.Index, out var term) && term == snapshot.Term)) return false;
            (var frame, _end) = _writer.AppendBeginning(snapshot);
            _entries.TryAddFrame(frame, _end);
            return true;
        }
    }

    private void RemoveBelowSnapshot()
    {
        if (_applier.Snapshot is not { Index: var index } || index > _apply.Applied) return;
        lock (_sync)
        {
            if (index > _entries.Beginning.Index) RemoveThrough(index);
        }
    }

    private void RemoveThrough(long index)
    {
        _entries.RemoveThrough(index);
        if (_deleting.IsCompleted) _deleting = Task.Run(() => _writer.DeleteThrough(index));
    }
}
