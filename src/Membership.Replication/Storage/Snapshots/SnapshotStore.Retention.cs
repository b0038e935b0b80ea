using System.Collections.Immutable;
using Membership.Replication.Telemetry;

namespace Membership.Replication.Storage;

// Decides which file is published, and which files are kept.
internal sealed partial class SnapshotStore
{
    // After a crash, the log must continue from a file that still exists. So raise the mark first, then publish, then delete.
    private void ApplyRetention(ImmutableArray<SnapshotFile> files)
    {
        files = files.Sort(static (left, right) => left.Index.CompareTo(right.Index));
        var heads = KeepPublishedWhileRead(SelectCurrent(files), files);
        if (heads.Published is { } published) _mark.Raise(published.Index);
        ImmutableArray<SnapshotFile> kept;
        lock (_sync)
        {
            kept = SelectKept(files, heads);
            _files = kept;
            _current = heads;
        }

        foreach (var file in files.Except(kept))
        {
            _logger.SnapshotNeedless(file.Path);
            File.Delete(file.Path);
        }
    }

    // Keeps the published file while a peer reads it. A newer file would make the peer start again, and a slow peer would never finish.
    private CurrentFiles KeepPublishedWhileRead(CurrentFiles next, ImmutableArray<SnapshotFile> files)
    {
        var present = _current.Published;
        if (present == next.Published) return next;
        var holds = present is not null && next.Published is not null && present.Index >= _mark.Index && files.Contains(present);
        lock (_sync) holds = holds && _heldPublications < HeldPublicationsMax && _leases.IsLeased(present!.Hash);
        _heldPublications = holds ? _heldPublications + 1 : 0;
        return holds ? next with { Published = present } : next;
    }

    private CurrentFiles SelectCurrent(ImmutableArray<SnapshotFile> files)
    {
        if (files.IsEmpty || files[^1].Index < _mark.Index) return new(null, null);
        var newest = files[^1];
        var reachable = files.Length > 1 && files[^2].Index >= _mark.Index ? files[^2] : null;
        return new(newest, reachable ?? (_mark.Index > 0 ? newest : null));
    }

    private ImmutableArray<SnapshotFile> SelectKept(ImmutableArray<SnapshotFile> files, CurrentFiles heads)
    {
        bool IsHead(SnapshotFile file) => file == heads.Newest || file == heads.Published;
        var leased = FilesBeingRead(files.Where(file => !IsHead(file))).ToArray();
        foreach (var file in files.Where(file => !IsHead(file)).Except(leased)) _leases.Remove(file.Hash);
        return [.. files.Where(file => IsHead(file) || leased.Contains(file))];
    }

    // Returns the files that are being read. If they exceed the limit, returns only those that were read most recently.
    private IEnumerable<SnapshotFile> FilesBeingRead(IEnumerable<SnapshotFile> files) =>
        files.Where(file => _leases.IsLeased(file.Hash)).OrderBy(file => _leases.LastRead(file.Hash)).TakeLast(KeptWhileReadMax);
}
