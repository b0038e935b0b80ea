using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Fetches a snapshot file by its hash, in chunks, from any peer that has it, and resumes after an interruption. The file counts as present only when
/// its hash matches, its state is valid, and it is on the disk under its name.
/// </summary>
/// <remarks>Thread-safe. Only one fetch runs at a time.</remarks>
internal sealed class SnapshotTransfer(SnapshotStore store, TimeProvider time, ILogger? logger = null, ReplicaMeter? meter = null) : IDisposable
{
    private const int ChunkBytesMin = 16 << 10;

    // When a chunk takes longer than this time, the next chunks are smaller. The time is short because other calls to the same peer wait while a chunk is
    // transferred.
    private static readonly TimeSpan ChunkTimeMax = TimeSpan.FromSeconds(1);

    // The time that the sender of a damaged file gets to replace it, before the whole file is fetched again.
    private static readonly TimeSpan PauseAfterDamage = TimeSpan.FromMilliseconds(500);

    private readonly ILogger _logger = logger ?? NullLogger.Instance;
    private readonly SemaphoreSlim _fetching = new(1, 1);
    private int _chunkBytes = PeerCallHandler.ChunkBytesMax;
    private volatile bool _waitsForPeers;
    private bool _hasReceived;

    /// <summary>Called when a fetch fails because of this replica's disk.</summary>
    public Action<Exception>? WriteFailed { get; init; }

    /// <summary>Returns whether the running fetch has received a chunk since the last call, or works on the file. A wait for a peer does not count.</summary>
    public bool TakeProgress() => Interlocked.Exchange(ref _hasReceived, false) || !_waitsForPeers;

    /// <summary>Fetches the file, or loads it when it is already here.</summary>
    /// <param name="pointer">The file.</param>
    /// <param name="sources">The peers to ask, in this order.</param>
    /// <param name="cancellationToken">Cancels the fetch. The next fetch of the file continues where this one stopped.</param>
    /// <returns>The file and its state, ready for <see cref="SnapshotStore.InstallAsync"/>.</returns>
    /// <exception cref="SnapshotTransferException">No peer had the whole file, or the data was damaged. Retry later.</exception>
    /// <exception cref="UnsupportedFormatException">A newer version of the library wrote the file. Do not retry.</exception>
    /// <exception cref="IOException">The file cannot be written here. The received part is deleted.</exception>
    public async Task<LoadedSnapshot> FetchAsync(
        SnapshotPointer pointer, IReadOnlyList<ISnapshotSource> sources, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(pointer);
        ArgumentNullException.ThrowIfNull(sources);
        await _fetching.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (await Task.Run(() => store.TryLoad(pointer.Hash), cancellationToken).ConfigureAwait(false) is { } present) return present;
            var began = time.GetTimestamp();
            var fetched = await FetchMissingAsync(pointer, sources, cancellationToken).ConfigureAwait(false);
            meter?.SnapshotFetchDuration.Record(time.GetElapsedTime(began).TotalSeconds);
            return fetched;
        }
        catch (Exception e) when (e is UnauthorizedAccessException or (IOException and not SnapshotTransferException))
        {
            WriteFailed?.Invoke(e);
            throw;
        }
        finally
        {
            _fetching.Release();
        }
    }

    /// <summary>Releases the resources. Must be called when no fetch is running.</summary>
    public void Dispose() => _fetching.Dispose();

    private async Task<LoadedSnapshot> FetchMissingAsync(
        SnapshotPointer pointer, IReadOnlyList<ISnapshotSource> sources, CancellationToken cancellationToken)
    {
        var partial = store.PartialPath(pointer.Hash);
        try
        {
            return await FetchIntoAsync(partial, pointer, sources, cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (e is UnauthorizedAccessException or (IOException and not SnapshotTransferException))
        {
            DurableFile.Discard(partial);
            throw;
        }
    }

    private async Task<LoadedSnapshot> FetchIntoAsync(
        string partial, SnapshotPointer pointer, IReadOnlyList<ISnapshotSource> sources, CancellationToken cancellationToken)
    {
        var former = LengthOf(partial);
        if (!await FetchFromAnyAsync(partial, pointer, sources, cancellationToken).ConfigureAwait(false))
            throw new SnapshotTransferException($"Snapshot {pointer.Hash} is incomplete: {LengthOf(partial)} of {pointer.Length} bytes.");
        if (await ImportAsync(partial, pointer, former).ConfigureAwait(false) is { } whole) return whole;

        // Some of the bytes were damaged, and their source is unknown. So each source is tried alone, from the beginning.
        foreach (var source in sources)
        {
            if (await FetchFromAnyAsync(partial, pointer, [source], cancellationToken).ConfigureAwait(false) && await ImportAsync(partial, pointer, former: 0).ConfigureAwait(false) is { } alone)
                return alone;
        }

        await time.PauseAsync(PauseAfterDamage, cancellationToken).ConfigureAwait(false);
        throw new SnapshotTransferException($"No peer has a complete and valid copy of snapshot {pointer.Hash}.");
    }

    private async Task<bool> FetchFromAnyAsync(
        string partial, SnapshotPointer pointer, IReadOnlyList<ISnapshotSource> sources, CancellationToken cancellationToken)
    {
        foreach (var source in sources)
        {
            try
            {
                _waitsForPeers = true;
                if (await FetchFromAsync(partial, pointer, source, cancellationToken).ConfigureAwait(false)) return true;
            }
            catch (PeerUnavailableException e)
            {
                _logger.SnapshotBrokeOff(pointer.Hash.ToString(), source.Name, e.Message);

                // The chunk may have been too large for the link.
                AdaptChunkSize(TimeSpan.MaxValue);
            }
            finally
            {
                _waitsForPeers = false;
            }
        }

        return LengthOf(partial) == pointer.Length;
    }

    private async Task<bool> FetchFromAsync(
        string partial, SnapshotPointer pointer, ISnapshotSource source, CancellationToken cancellationToken)
    {
        if (LengthOf(partial) < pointer.Length && !await source.HasSnapshotAsync(pointer.Hash, cancellationToken).ConfigureAwait(false)) return false;
        using var file = File.OpenHandle(partial, FileMode.OpenOrCreate, FileAccess.Write, FileShare.Read, FileOptions.Asynchronous);
        var offset = RandomAccess.GetLength(file);
        while (offset < pointer.Length)
        {
            var length = (int)Math.Min(_chunkBytes, pointer.Length - offset);
            var asked = time.GetTimestamp();
            if (await source.ReadSnapshotChunkAsync(pointer.Hash, offset, length, cancellationToken).ConfigureAwait(false) is not { Length: > 0 } chunk)
                return false;
            Volatile.Write(ref _hasReceived, true);
            AdaptChunkSize(time.GetElapsedTime(asked));
            await RandomAccess.WriteAsync(file, chunk, offset, cancellationToken).ConfigureAwait(false);
            offset += chunk.Length;
        }

        return true;
    }

    private void AdaptChunkSize(TimeSpan took)
    {
        if (took > ChunkTimeMax) _chunkBytes = int.Max(_chunkBytes / 2, ChunkBytesMin);
        else if (took < ChunkTimeMax / 4) _chunkBytes = int.Min(_chunkBytes * 2, PeerCallHandler.ChunkBytesMax);
    }

    private async Task<LoadedSnapshot?> ImportAsync(string partial, SnapshotPointer pointer, long former)
    {
        try
        {
            return await Task.Run(() => store.Import(partial, pointer, former)).ConfigureAwait(false);
        }
        catch (InvalidDataException e)
        {
            _logger.SnapshotReceivedBad(pointer.Hash.ToString(), e.Message);
            File.Delete(partial);
            return null;
        }
    }

    private static long LengthOf(string path) => new FileInfo(path) is { Exists: true } file ? file.Length : 0;
}

/// <summary>A snapshot could not be fetched now. The received part is kept: retry later with the same or other peers.</summary>
internal sealed class SnapshotTransferException(string message) : IOException(message);
