using Membership.State;

namespace Membership.Replication.Storage;

// Replaces files that were damaged while the replica ran.
internal sealed partial class SnapshotStore
{
    /// <summary>Called when a reader begins a file, and when a read fails. The file may be damaged.</summary>
    public Action<SnapshotFile>? Doubted { get; set; }

    /// <summary>Writes the present state, and makes its file both the newest and the published one. The log then needs none of its older entries.</summary>
    /// <param name="present">Returns the state; null when it must not be written.</param>
    /// <param name="damaged">A file to set aside; null for none. A requested file is only dropped, because the next request writes a new one.</param>
    /// <param name="cancellationToken">Cancels the wait for another write.</param>
    /// <returns>The published file; null when nothing was written.</returns>
    /// <exception cref="IOException">The snapshot could not be written. Call the method again.</exception>
    public async Task<SnapshotFile?> RenewAsync(Func<MembershipState?> present, SnapshotFile? damaged, CancellationToken cancellationToken)
    {
        await _changing.WaitAsync(cancellationToken).ConfigureAwait(false);
        try
        {
            if (damaged is not null && IsRequested(damaged))
            {
                lock (_sync) _requested = _requested.Remove(damaged);
                DeleteUnusedRequested();
                return null;
            }

            // While a snapshot is being installed, the state is older than the newest file.
            if (present() is not { AppliedIndex: > 0 } state || state.AppliedIndex < Newest?.Index) return null;

            // The new file may get the name of the damaged one.
            if (damaged is not null && File.Exists(damaged.Path)) MoveAside(damaged);
            var file = Write(state);
            _mark.Raise(file.Index);
            ApplyRetention([.. _files.Where(known => known != damaged && known.Hash != file.Hash), file]);
            return file;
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
}
