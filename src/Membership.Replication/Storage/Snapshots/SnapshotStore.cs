using System.Collections.Immutable;
using System.Runtime.ExceptionServices;
using System.Security.Cryptography;
using Membership.Replication.Maintenance;
using Membership.Replication.Telemetry;
using Membership.Snapshots;
using Membership.State;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Replication.Storage;

/// <summary>
/// Manages the folder of snapshot files, and keeps two of them. A starting replica loads the newer file. The older file is the published one: Raft offers it to
/// followers, and the log deletes only entries that this file includes. So if the newer file is damaged, the older file and the log still contain everything. A
/// file that a peer reads is kept until the peer has finished.
/// </summary>
/// <remarks>
/// After a crash at any moment, the next start finds the same snapshot or an older one that the log continues from. A file gets its final name only when its
/// bytes are on the disk. Before a file is published, its index is on the disk as a <see cref="LogTruncationMark"/>. Files are deleted last. Thread-safe,
/// except for <see cref="LoadNewest"/>, which must be called first.
/// </remarks>
internal sealed partial class SnapshotStore : IDisposable
{
    private const string TemporaryExtension = ".tmp";
    private const string PartialExtension = ".partial";
    private const string BadExtension = ".bad";
    private const int BadKept = 2;

    // The maximum number of files that are kept only because they are being read. Each peer reads one snapshot, and operators read another. More files could
    // fill the disk.
    private const int KeptWhileReadMax = 4;

    // A published file that a peer reads stays published for up to this number of further snapshots. During this time, the log deletes no entries.
    private const int HeldPublicationsMax = 8;

    private readonly string _folder;
    private readonly string _clusterId;
    private readonly Limits _limits;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly ReplicaMeter? _meter;
    private readonly LogTruncationMark _mark;
    private readonly SnapshotLeases _leases;
    private readonly SemaphoreSlim _changing = new(1, 1);
    private readonly Lock _sync = new();
    private ImmutableArray<SnapshotFile> _files;
    private volatile SnapshotFile? _received;
    private volatile CurrentFiles _current;
    private int _heldPublications;

    /// <summary>Opens the folder and deletes incomplete files. Only one store may use a folder at a time.</summary>
    /// <param name="folder">The folder, which is created if necessary.</param>
    /// <param name="clusterId">The id of the cluster. Snapshots of other clusters are refused.</param>
    /// <param name="limits">The limits of the state; <see cref="Limits.Production"/> by default.</param>
    /// <param name="time">The clock for the time since the last read of a file; the system clock by default.</param>
    /// <param name="logger">The logger; null for none.</param>
    /// <param name="meter">Measures the written snapshots; null for no measurements.</param>
    /// <exception cref="IOException">The folder cannot be used.</exception>
    public SnapshotStore(
        string folder, string clusterId, Limits? limits = null, TimeProvider? time = null, ILogger? logger = null, ReplicaMeter? meter = null)
    {
        _folder = Path.GetFullPath(folder);
        _clusterId = clusterId;
        _limits = limits ?? Limits.Production;
        _logger = logger ?? NullLogger.Instance;
        _meter = meter;
        _time = time ?? TimeProvider.System;
        _leases = new(_time);
        DurableFolder.Create(_folder);
        DurableFolder.FlushParentOf(_folder);

        // A killed process may have renamed files without flushing the folder.
        DurableFolder.Flush(_folder);
        foreach (var left in Directory.EnumerateFiles(_folder, "*" + TemporaryExtension).ToArray()) File.Delete(left);
        _mark = new(_folder);
        _files = [.. SnapshotFile.AllIn(_folder)];
        _current = SelectCurrent(_files);
    }

    /// <summary>Called when a requested snapshot, an installation or a repair fails. These failures do not stop the replica.</summary>
    public Action<Exception>? WriteFailed { get; set; }

    /// <summary>The newest file; null when there is none.</summary>
    public SnapshotFile? Newest => _current.Newest;

    /// <summary>
    /// The file that Raft offers to followers; null when there is none yet. The log may delete the entries that this file includes. This is the second newest
    /// file, or the newest file if the log does not continue from an older one.
    /// </summary>
    public SnapshotFile? Published => _current.Published;

    /// <summary>All files, oldest first.</summary>
    public IReadOnlyList<SnapshotFile> Files
    {
        get
        {
            lock (_sync) return _files;
        }
    }

    /// <summary>Loads the newest valid file, and renames damaged ones to <c>.bad</c>. Must be called before any other member.</summary>
    /// <exception cref="UnsupportedFormatException">
    /// The newest file is valid, but was written by a newer version of the library. Older files are not tried. Use the newer version of the library.
    /// </exception>
    /// <exception cref="IOException">A damaged file cannot be renamed, or a needed file cannot be read. Its state may be intact.</exception>
    public SnapshotLoad LoadNewest()
    {
        var faults = ImmutableArray.CreateBuilder<SnapshotFault>();
        LoadedSnapshot? loaded = null;
        Exception? unreadable = null;
        foreach (var file in _files.Reverse())
        {
            if (file.Index < _mark.Index)
            {
                // The log does not reach back to this file. That is a problem only when no newer file could be loaded.
                if (loaded is null) faults.Add(new(file.Path, $"the log begins after index {_mark.Index}"));
                continue;
            }

            try
            {
                if (loaded is null) loaded = file.Load(_clusterId, _limits);
                else file.Verify();
            }
            catch (InvalidDataException e)
            {
                faults.Add(new(file.Path, e.Message));
                RenameDamaged(file, e.Message);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                // The file may be valid. Leave it in place for the next start.
                faults.Add(new(file.Path, e.Message));
                unreadable ??= e;
                Untrack(file);
            }
        }

        if (loaded is null && _mark.Index > 0 && unreadable is not null) ExceptionDispatchInfo.Throw(unreadable);
        if (loaded is null && _mark.Index > 0 && faults.Count == 0)
            faults.Add(new(Path.Combine(_folder, SnapshotFile.PatternOf(_mark.Index)), "it is missing"));


        // Delete nothing if no file could be loaded: the remaining files may be all that is left of the state.
        if (loaded is null) _current = new(null, null);
        else ApplyRetention(_files);
        return new(loaded, faults.ToImmutable(), IsLost: loaded is null && _mark.Index > 0);
    }

    /// <summary>
    /// Publishes the newest file in two cases: the log begins after the published file, or no file is published and the log does not have all entries up to the
    /// newest file. This happens when the mark or older log files were deleted. The newest file and the log after it are still complete. Call this method after
    /// <see cref="LoadNewest"/> and before the log opens.
    /// </summary>
    /// <param name="beginning">The index before the log's first entry.</param>
    /// <param name="end">The index of the log's last entry.</param>
    /// <exception cref="IOException">Writing the mark failed. It is unknown whether the mark is on the disk.</exception>
    public void EnsurePublished(long beginning, long end)
    {
        if (Newest is not { } newest || newest.Index < beginning) return;
        var isJoined = Published is { } published ? published.Index >= beginning : beginning == 0 && end >= newest.Index;
        if (isJoined) return;
        _mark.Raise(newest.Index);
        ApplyRetention(_files);
    }

    /// <summary>Writes a snapshot of the state, publishes the previous snapshot, and deletes older files that are not being read.</summary>
    /// <param name="state">The state. Entries may be applied meanwhile.</param>
    /// <param name="cancellationToken">Cancels the wait for another write. A write that has started is completed.</param>
    /// <returns>The written file. If the newest file already contains this state or a later one, returns that file.</returns>
    /// <exception cref="ArgumentException">The state belongs to another cluster, or no entry was applied to it.</exception>
    /// <exception cref="IOException">The snapshot could not be written to the disk, which may be full. The store is unchanged.</exception>
    public async Task<SnapshotFile> WriteAsync(MembershipState state, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(state);
        if (state.ClusterId != _clusterId) throw new ArgumentException($"A state of cluster {state.ClusterId}.", nameof(state));
        ArgumentOutOfRangeException.ThrowIfLessThan(state.AppliedIndex, 1, nameof(state));
        await _changing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (Newest is { } newest && newest.Index >= state.AppliedIndex) return newest;
            return await Task.Run(
                () =>
                {
                    var began = _time.GetTimestamp();
                    var file = Write(state);
                    _meter?.SnapshotDuration.Record(_time.GetElapsedTime(began).TotalSeconds);
                    _meter?.SnapshotBytes.Add(file.Length);
                    ApplyRetention(_files.Add(file));
                    return file;
                },
                CancellationToken.None).ConfigureAwait(false);
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>
    /// Makes a received file both the newest and the published file. Call this method before you replace the state in memory. After the call, the log may
    /// delete the entries that the snapshot includes.
    /// </summary>
    /// <param name="file">A file that <see cref="SnapshotTransfer"/> fetched.</param>
    /// <param name="cancellationToken">Cancels the wait for another write.</param>
    /// <exception cref="IOException">It is unknown whether the change is on the disk. Do not install the snapshot.</exception>
    public async Task InstallAsync(SnapshotFile file, CancellationToken cancellationToken = default)
    {
        await _changing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ClaimReceived(file);
            _mark.Raise(file.Index);
            ApplyRetention(_files.Any(known => known.Hash == file.Hash) ? _files : _files.Add(file));
        }
        catch (Exception e) when (e is UnauthorizedAccessException or (IOException and not FileNotFoundException))
        {
            WriteFailed?.Invoke(e);
            throw;
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>
    /// Makes a received file both the newest and the published file, as <see cref="InstallAsync"/> does. Also deletes all other files that are not newer. Used
    /// when the replica's own state was wrong, because its snapshots are wrong in that case, too.
    /// </summary>
    /// <param name="file">A file that <see cref="SnapshotTransfer"/> fetched.</param>
    /// <param name="cancellationToken">Cancels the wait for another write.</param>
    /// <exception cref="IOException">Some of the old files may remain. Call the method again.</exception>
    public async Task ReplaceAllAsync(SnapshotFile file, CancellationToken cancellationToken = default)
    {
        await _changing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            ClaimReceived(file);
            _mark.Raise(file.Index);
            foreach (var former in _files.Where(former => former.Index <= file.Index && former.Hash != file.Hash).ToArray())
            {
                File.Delete(former.Path);
                Untrack(former);
            }

            ApplyRetention(_files.Any(known => known.Hash == file.Hash) ? _files : _files.Add(file));
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Releases the store. No other member may be in use.</summary>
    public void Dispose() => _changing.Dispose();

    /// <summary>Returns the temporary path for a file that is being fetched, and deletes the incomplete files of other snapshots.</summary>
    internal string PartialPath(SnapshotHash hash)
    {
        var path = Path.Combine(_folder, hash + PartialExtension);
        foreach (var other in Directory.EnumerateFiles(_folder, "*" + PartialExtension).ToArray())
        {
            if (other != path) File.Delete(other);
        }

        return path;
    }

    /// <summary>Checks a fetched file and gives it its final name, so that it can be installed.</summary>
    /// <param name="partial">The path of the fetched file.</param>
    /// <param name="pointer">The expected content.</param>
    /// <param name="former">The number of bytes at the start of the file that an earlier attempt wrote.</param>
    /// <exception cref="InvalidDataException">The file does not match the pointer. Nothing was changed.</exception>
    /// <exception cref="IOException">The disk cannot write the file. Do not use the file again.</exception>
    internal LoadedSnapshot Import(string partial, SnapshotPointer pointer, long former)
    {
        // Write the bytes of the earlier attempt again, then check the file. After a failed write, the operating system may drop the data from memory. The disk
        // may have other bytes, which later reads would return.
        DurableFile.Rewrite(partial, former);
        var loaded = new SnapshotFile(partial, pointer.Index, pointer.Term, pointer.Length, pointer.Hash).Load(_clusterId, _limits);
        DurableFile.Flush(partial);
        var file = loaded.File with { Path = PathOf(pointer.Index, pointer.Term, pointer.Hash) };
        DurableFile.Rename(partial, file.Path);
        lock (_sync)
        {
            if (_received is { } other && other.Hash != file.Hash) File.Delete(other.Path);
            _received = file;
        }

        return loaded with { File = file };
    }

    // A newer snapshot from a peer may have replaced the file. In that case the mark must not be raised, because a mark without its snapshot file means that
    // the state is lost.
    private void ClaimReceived(SnapshotFile file)
    {
        lock (_sync)
        {
            if (_received?.Hash == file.Hash) _received = null;
            if (!File.Exists(file.Path)) throw new FileNotFoundException("The fetched snapshot no longer exists.", file.Path);
        }
    }

    private SnapshotFile Write(MembershipState state)
    {
        using var pending = new PendingFile(Path.Combine(_folder, state.AppliedIndex + TemporaryExtension));
        using var sha = SHA256.Create();
        using (var hashing = new CryptoStream(pending.Content, sha, CryptoStreamMode.Write, leaveOpen: true)) SnapshotWriter.Write(state, hashing);
        var hash = new SnapshotHash(sha.Hash);
        var file = new SnapshotFile(PathOf(state.AppliedIndex, state.AppliedTerm, hash), state.AppliedIndex, state.AppliedTerm, pending.Content.Length, hash);
        pending.Commit(file.Path);
        return file;
    }

    private void RenameDamaged(SnapshotFile file, string reason)
    {
        _logger.SnapshotBad(file.Path, reason);
        Untrack(file);
        MoveAside(file);
    }

    private void MoveAside(SnapshotFile file)
    {
        DurableFile.Rename(file.Path, file.Path + BadExtension);
        var kept = Directory.EnumerateFiles(_folder, "*" + BadExtension).OrderDescending(StringComparer.Ordinal);
        foreach (var old in kept.Skip(BadKept).ToArray()) File.Delete(old);
    }

    private void Untrack(SnapshotFile file)
    {
        lock (_sync) _files = _files.Remove(file);
        if (_received == file) _received = null;
    }

    private string PathOf(long index, long term, SnapshotHash hash) => Path.Combine(_folder, SnapshotFile.NameOf(index, term, hash));

    private sealed record CurrentFiles(SnapshotFile? Newest, SnapshotFile? Published);
}
