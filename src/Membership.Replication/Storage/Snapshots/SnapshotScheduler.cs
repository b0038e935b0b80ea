using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Storage;

/// <summary>
/// Takes a snapshot when enough log entries, counted in bytes or by their effort, were applied since the last snapshot. The interval grows with the size of
/// the state. The snapshot is written in the background from an immutable state, while further entries are applied.
/// </summary>
/// <remarks>Only the applying thread may call <see cref="OnApplied"/>. All other members are thread-safe.</remarks>
internal sealed class SnapshotScheduler(
    MembershipStore states, SnapshotStore store, long everyBytes, string sender, FaultSignal fault, ILogger logger)
{
    // A step of a transaction has few bytes in the log, but a restart needs as long for it as for a single mutation of about this size.
    private const int BytesOfEffort = 128;

    private readonly Lock _sync = new();
    private long _bytes;
    private double _intervalFactor = RandomFactor();
    private Task _writing = Task.CompletedTask;
    private Task _requests = Task.CompletedTask;
    private bool _isFinished;
    private volatile PublishedSnapshot? _published;
    private volatile string? _spaceProblem;

    /// <summary>The error message if the disk had no space for the last snapshot; otherwise null.</summary>
    public string? SpaceProblem => _spaceProblem;

    /// <summary>The snapshot that Raft uses; null when there is none yet.</summary>
    public PublishedSnapshot? Published
    {
        get
        {
            if (store.Published is not { } file) return null;
            var published = _published;
            if (published?.File != file) _published = published = new(file, sender);
            return published;
        }
    }

    /// <summary>The snapshot for followers that lag far behind; null when there is none yet.</summary>
    public SnapshotOffer? Offer
    {
        get
        {
            // While a peer fetches the published file, keep offering it. A newer file would make the peer start again.
            var file = store.Published is { } published && store.IsBeingRead(published) ? published : store.Newest;
            return file is null ? null : new(new PublishedSnapshot(file, sender), file.Length);
        }
    }

    /// <summary>Counts an applied entry. Starts a snapshot when one is due and none is being written.</summary>
    /// <param name="bytes">The size of the entry in the log.</param>
    /// <param name="effort">Its <see cref="AppliedEntry.Effort"/>.</param>
    public void OnApplied(long bytes, long effort = 0)
    {
        _bytes += Math.Max(bytes, BytesOfEffort * effort);
        if (_bytes < _intervalFactor * Math.Max(everyBytes, store.Newest?.Length ?? 0) || !_writing.IsCompleted) return;
        _bytes = 0;
        _intervalFactor = RandomFactor();
        _writing = WriteAsync();
    }

    /// <summary>Returns a snapshot of the current state or of a later state. Writes a new file if there is no such snapshot.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica is stopping.</exception>
    /// <exception cref="IOException">The snapshot cannot be written. The replica continues to work.</exception>
    public Task<SnapshotFile> WriteRequestedAsync()
    {
        lock (_sync)
        {
            if (_isFinished) throw new ReplicaUnavailableException("The replica is being stopped.");
            var asked = states.ReadAsync(state => store.WriteRequestedAsync(state));
            _requests = _requests.IsCompleted ? asked : Task.WhenAll(_requests, asked);
            return asked;
        }
    }

    /// <summary>Refuses further requests, and completes when no snapshot is being written. The caller must not apply entries after this call.</summary>
    public async ValueTask StopAsync()
    {
        lock (_sync) _isFinished = true;
        await WaitForWritesAsync().ConfigureAwait(false);
    }

    /// <summary>Completes when no snapshot is being written. Until then, the caller must neither apply entries nor request snapshots.</summary>
    public async ValueTask WaitForWritesAsync()
    {
        await _writing.ConfigureAwait(false);

        // An exception has already reached the caller that requested the snapshot.
        await _requests.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    // All replicas apply the same entries. With equal intervals they would all write their snapshots at the same time.
    private static double RandomFactor() => 0.5 + Random.Shared.NextDouble() / 2;

    private async Task WriteAsync()
    {
        try
        {
            await states.ReadAsync(state => store.WriteAsync(state)).ConfigureAwait(false);
            await store.DeleteUnusedRequestedAsync().ConfigureAwait(false);
            if (_spaceProblem is not null) logger.SnapshotHasRoom();
            _spaceProblem = null;
        }
        catch (Exception e) when (DiskFull.Is(e))
        {
            // The replica can continue: the log still has space in its current file, and the disk may have space for the next snapshot. The replica stops when
            // the log has no space left.
            if (_spaceProblem is null) logger.SnapshotLacksRoom(e.Message);
            _spaceProblem = e.Message;
        }
        catch (Exception e)
        {
            // The log deletes entries only after a snapshot includes them. Without new snapshots, the log would grow until the disk is full, so the replica
            // stops.
            fault.Raise(new(ReplicaFaultKind.SnapshotFailed, $"A snapshot cannot be written: {e.Message}", e));
        }
    }
}
