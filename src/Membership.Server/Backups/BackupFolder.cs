using System.Globalization;
using Membership.Replication.Offline;
using Membership.Replication.Storage;
using Membership.Snapshots;
using Membership.State;

namespace Membership.Server.Backups;

/// <summary>The backups of one replica in a folder. Other files are left alone.</summary>
/// <param name="Path">The folder.</param>
/// <param name="ClusterId">The cluster.</param>
/// <param name="ReplicaId">The replica.</param>
internal sealed record BackupFolder(string Path, string ClusterId, string ReplicaId)
{
    private const string Time = "yyyyMMdd'T'HHmmss'Z'";
    private const string Extension = ".snapshot";

    // The backups that this object has saved since its last valid one. Finding out whether any other file breaks an invariant would take a full read.
    private readonly HashSet<string> _broken = [];

    // Ids contain no dot, so the names of two replicas never share this prefix.
    private string Prefix => $"{ClusterId}.{ReplicaId}.";

    /// <summary>Returns the time of the newest backup, or null when there is none.</summary>
    public DateTimeOffset? NewestAt(DateTimeOffset now) => Find(now).Select(backup => (DateTimeOffset?)backup.At).FirstOrDefault();

    /// <summary>Writes a backup completely or not at all, and reads it again to verify it.</summary>
    /// <exception cref="OfflineException">The backup cannot be written, or is damaged.</exception>
    /// <exception cref="IOException">The folder cannot be created.</exception>
    /// <exception cref="UnauthorizedAccessException">The program may not create the folder.</exception>
    public Backup Save(MembershipState state, DateTimeOffset now)
    {
        DurableFolder.Create(Path);
        var name = $"{Prefix}{now.UtcDateTime.ToString(Time, CultureInfo.InvariantCulture)}{Extension}";
        var file = System.IO.Path.Combine(Path, name);
        var backup = Backup.Write(state, file, isStrict: false);
        if (backup.BreaksInvariant) _broken.Add(file);
        else _broken.Clear();
        return backup;
    }

    /// <summary>
    /// Deletes the oldest backups that the saved state has superseded, and unfinished files of a program that ended during a backup. A backup of another
    /// founding or of a later revision may be the only copy of its data, so it stays. After <see cref="Save"/> has found a broken invariant, only backups
    /// that are known to break one are deleted.
    /// </summary>
    /// <param name="kept">The number of superseded backups to keep, including the saved one.</param>
    /// <param name="saved">The state of the newest backup.</param>
    /// <param name="now">The time.</param>
    /// <returns>The files that stay because they are unreadable, or of another founding or a later revision.</returns>
    /// <exception cref="IOException">A file cannot be deleted.</exception>
    /// <exception cref="UnauthorizedAccessException">The program may not delete a file.</exception>
    public IReadOnlyList<string> Prune(int kept, MembershipState saved, DateTimeOffset now)
    {
        var backups = Find(now).Select(backup => (backup.File, Origin: OriginOf(backup.File))).ToLookup(backup => backup.Origin?.Precedes(saved) is true);
        var superseded = backups[true].Where(backup => _broken.Count == 0 || _broken.Contains(backup.File));
        foreach (var (file, _) in superseded.OrderByDescending(backup => backup.Origin!.Header.Revision).Skip(kept))
        {
            File.Delete(file);
            _broken.Remove(file);
        }

        foreach (var file in Directory.GetFiles(Path, $"{Prefix}*{Extension}.*.tmp")) File.Delete(file);
        return [.. backups[false].Select(backup => backup.File)];
    }

    /// <summary>
    /// Returns the backup with the highest revision from any replica of the cluster; null when no backup has data. An unreadable backup may have data, so
    /// it counts, too.
    /// </summary>
    public string? FindWithData() => !Directory.Exists(Path) ? null : (
        from file in Directory.GetFiles(Path, $"{ClusterId}.*{Extension}")
        let revision = OriginOf(file)?.Header.Revision
        where revision != 0
        orderby revision descending, file descending
        select file).FirstOrDefault();

    // Returns null for a file that this program cannot read.
    private static Origin? OriginOf(string file)
    {
        try
        {
            using var stream = File.OpenRead(file);
            var (header, founding) = SnapshotReader.ReadOrigin(stream);
            return new(header, founding);
        }
        catch (Exception e) when (e is SnapshotFormatException or UnsupportedFormatException or IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    // Returns the newest backup first. Backups with a future time, from a clock that was ahead, count as the oldest.
    private IEnumerable<(string File, DateTimeOffset At)> Find(DateTimeOffset now)
    {
        if (!Directory.Exists(Path)) return [];
        return from file in Directory.GetFiles(Path, $"{Prefix}*{Extension}")
               let at = TakenAt(System.IO.Path.GetFileName(file))
               where at is not null
               orderby at > now, at descending
               select (file, at.Value);
    }

    private DateTimeOffset? TakenAt(string name) => DateTimeOffset.TryParseExact(
        name[Prefix.Length..^Extension.Length], Time, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var at) ? at : null;

    private sealed record Origin(SnapshotHeader Header, ulong FoundingId)
    {
        // A cluster can save a backup in the moment before it gets its founding id.
        private bool IsBeforeFounding => Header.Revision == 0 || (FoundingId == 0 && Header.StateVersion >= MembershipState.FoundingIdSinceVersion);

        public bool Precedes(MembershipState state) => Header.Revision <= state.Revision && (FoundingId == state.FoundingId || IsBeforeFounding);
    }
}
