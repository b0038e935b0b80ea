using System.Globalization;

namespace Membership.Replication.Storage;

/// <summary>
/// Stores the index up to which the log may have deleted its entries. The index is part of the name of an empty file, which is created before the log may
/// delete the entries that a snapshot includes. Without this file, a start that finds a single snapshot could not tell whether the log still has its first
/// entry.
/// </summary>
internal sealed class LogTruncationMark
{
    private const string Prefix = "published-";

    private readonly string _folder;

    public LogTruncationMark(string folder)
    {
        _folder = folder;
        Index = Marks().Select(static mark => mark.Index).DefaultIfEmpty().Max();
    }

    /// <summary>The index up to which the log may have deleted its entries; 0 while the log still has its first entry.</summary>
    public long Index { get; private set; }

    /// <summary>Raises the index. The mark is on the disk when the method returns. A lower index has no effect.</summary>
    /// <exception cref="IOException">It is unknown whether the mark is on the disk. Do not publish the snapshot.</exception>
    public void Raise(long index)
    {
        if (index <= Index) return;
        var path = Path.Combine(_folder, string.Create(CultureInfo.InvariantCulture, $"{Prefix}{index}"));
        DurableFile.Replace(path, []);
        Index = index;
        // Only the highest mark counts, so a lower mark that remains after a crash has no effect.
        foreach (var (lesser, older) in Marks().ToArray())
        {
            if (older < index) File.Delete(lesser);
        }
    }

    private IEnumerable<(string Path, long Index)> Marks()
    {
        foreach (var path in Directory.EnumerateFiles(_folder, Prefix + "*"))
        {
            var digits = Path.GetFileName(path.AsSpan())[Prefix.Length..];
            if (long.TryParse(digits, NumberStyles.None, CultureInfo.InvariantCulture, out var index)) yield return (path, index);
        }
    }
}

/// <summary>
/// Tracks which snapshots peers and operators are reading. A lease keeps a file from being deleted. It starts with the first request for the file, and ends
/// some time after the last request.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class SnapshotLeases(TimeProvider time)
{
    /// <summary>
    /// The time that a file is kept after the last read. It is longer than the time that a peer waits between two chunks, including the back-off after an
    /// error.
    /// </summary>
    public static readonly TimeSpan Duration = TimeSpan.FromSeconds(30);

    private readonly Dictionary<SnapshotHash, long> _lastRead = [];

    /// <summary>Starts or extends a lease.</summary>
    public void Renew(SnapshotHash hash) => _lastRead[hash] = time.GetTimestamp();

    /// <summary>Returns true while the file is leased.</summary>
    public bool IsLeased(SnapshotHash hash)
    {
        if (!_lastRead.TryGetValue(hash, out var lastRead)) return false;
        if (time.GetElapsedTime(lastRead) < Duration) return true;
        _lastRead.Remove(hash);
        return false;
    }

    /// <summary>Returns the time of the last read of a leased file. Later times are greater.</summary>
    public long LastRead(SnapshotHash hash) => _lastRead[hash];

    /// <summary>Ends a lease.</summary>
    public void Remove(SnapshotHash hash) => _lastRead.Remove(hash);
}
