using System.Collections.Immutable;
using Membership.Replication.Telemetry;
using Membership.State;

namespace Membership.Replication.Storage;

// Writes snapshots on request, for a backup or for another replica. A requested snapshot becomes neither the newest nor the published file. If it did, the log
// would keep only its last entries. A follower that was disconnected for a moment would then need the whole state.
internal sealed partial class SnapshotStore
{
    private const string RequestedExtension = ".asked";
    private ImmutableArray<SnapshotFile> _requested = [];

    /// <summary>The file of the latest state, whether or not it was written on request; null when there is none.</summary>
    public SnapshotFile? Latest => _requested.LastOrDefault() is { } asked && asked.Index >= (Newest?.Index ?? 0) ? asked : Newest;

    /// <summary>Writes a snapshot of the state on request. The newest and the published file stay the same.</summary>
    /// <param name="state">The state. Entries may be applied meanwhile.</param>
    /// <returns>The written file. If the latest file already contains this state or a later one, returns that file.</returns>
    /// <exception cref="IOException">The snapshot could not be written to the disk. The store is unchanged.</exception>
    public async Task<SnapshotFile> WriteRequestedAsync(MembershipState state)
    {
        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            if (Latest is { } latest && latest.Index >= state.AppliedIndex) return latest;
            return await Task.Run(() =>
            {
                var began = _time.GetTimestamp();
                var file = AddRequested(Write(state));
                _meter?.SnapshotDuration.Record(_time.GetElapsedTime(began).TotalSeconds);
                _meter?.SnapshotBytes.Add(file.Length);
                return file;
            }).ConfigureAwait(false);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            WriteFailed?.Invoke(e);
            throw;
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Deletes requested files that are no longer being read, and all requested files of an earlier run.</summary>
    /// <exception cref="IOException">Some of the files may remain.</exception>
    public async Task DeleteUnusedRequestedAsync()
    {
        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            DeleteUnusedRequested();
        }
        finally
        {
            _changing.Release();
        }
    }

    private void DeleteUnusedRequested()
    {
        ImmutableArray<SnapshotFile> kept;
        lock (_sync)
        {
            // A file that is being read stays, even if other files were requested after it.
            var read = FilesBeingRead(_requested).ToHashSet();
            kept = _requested = [.. _requested.Where(read.Contains)];
        }

        foreach (var path in Directory.GetFiles(_folder, "*" + RequestedExtension).Except(kept.Select(file => file.Path)))
        {
            _logger.SnapshotNeedless(path);
            File.Delete(path);
        }
    }

    private static bool IsRequested(SnapshotFile file) => file.Path.EndsWith(RequestedExtension, StringComparison.Ordinal);

    private SnapshotFile AddRequested(SnapshotFile file)
    {
        var asked = file with { Path = Path.ChangeExtension(file.Path, RequestedExtension) };
        DurableFile.Rename(file.Path, asked.Path);
        lock (_sync)
        {
            _requested = _requested.Add(asked);
            _leases.Renew(asked.Hash);
        }

        DeleteUnusedRequested();
        return asked;
    }

    /// <summary>
    /// Returns the file with this index, or the latest file if the index is null. Keeps the file for a while. Returns null when there is no such file.
    /// </summary>
    public SnapshotFile? Find(long? index)
    {
        lock (_sync)
        {
            var file = index is null ? Latest : _files.Concat(_requested).FirstOrDefault(file => file.Index == index);
            if (file is not null) _leases.Renew(file.Hash);
            return file;
        }
    }

    /// <summary>Returns true when the store has the file, and keeps it for a while.</summary>
    public bool Contains(SnapshotHash hash) => Lease(hash) is not null;

    /// <summary>Reads a part of a file, and keeps the file for a while.</summary>
    /// <returns>The bytes; null when the store does not have the file. At the end of the file, there are fewer than <paramref name="length"/> bytes.</returns>
    /// <exception cref="IOException">The file cannot be read.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(
        SnapshotHash hash, long offset, int length, CancellationToken cancellationToken = default)
    {
        if (Lease(hash) is not { } file) return null;
        var isWhole = false;
        try
        {
            var bytes = await ReadAsync(file, offset, length, cancellationToken).ConfigureAwait(false);
            isWhole = bytes.Length == Math.Clamp(file.Length - offset, 0, length);
            return bytes;
        }
        finally
        {
            if (offset == 0 || !isWhole) Doubted?.Invoke(file);
        }
    }

    private static async ValueTask<ReadOnlyMemory<byte>> ReadAsync(SnapshotFile file, long offset, int length, CancellationToken cancellationToken)
    {
        using var handle = File.OpenHandle(file.Path, FileMode.Open, FileAccess.Read, FileShare.ReadWrite | FileShare.Delete);
        var bytes = new byte[Math.Clamp(file.Length - offset, 0, length)];
        var read = 0;
        while (read < bytes.Length)
        {
            var count = await RandomAccess.ReadAsync(handle, bytes.AsMemory(read), offset + read, cancellationToken).ConfigureAwait(false);
            if (count == 0) break;
            read += count;
        }

        return bytes.AsMemory(0, read);
    }

    /// <summary>
    /// Loads the file with this hash. Returns null when the store does not have the file, or when the file is damaged. A damaged file is renamed.
    /// </summary>
    /// <exception cref="IOException">The file cannot be read.</exception>
    internal LoadedSnapshot? TryLoad(SnapshotHash hash)
    {
        if (Lease(hash) is not { } file || IsRequested(file)) return null;
        try
        {
            return file.Load(_clusterId, _limits);
        }
        catch (InvalidDataException e)
        {
            _changing.Wait();
            try
            {
                RenameDamaged(file, e.Message);
                ApplyRetention(_files);
            }
            finally
            {
                _changing.Release();
            }

            return null;
        }
    }

    /// <summary>Returns true while a peer or an operator reads the file.</summary>
    internal bool IsBeingRead(SnapshotFile file)
    {
        lock (_sync) return _leases.IsLeased(file.Hash);
    }

    private SnapshotFile? Lease(SnapshotHash hash)
    {
        lock (_sync)
        {
            var file = _files.Concat(_requested).FirstOrDefault(file => file.Hash == hash);
            if (file is not null) _leases.Renew(hash);
            return file ?? (_received is { } received && received.Hash == hash ? received : null);
        }
    }
}
