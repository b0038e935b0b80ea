using System.Text;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Replication.Log;
using PackageEntry = DotNext.Net.Cluster.Consensus.Raft.StateMachine.LogEntry;

namespace Membership.Replication.Storage;

/// <summary>The folder of a log. This class locks the folder, checks the format and the vote, and prepares the log for use.</summary>
internal sealed class LogFolder : IDisposable
{
    // The numbers 4 and 2 differ in two bits, so one flipped bit cannot turn one format into the other.
    private const string FormatText = "membership log 4\n";
    private const string LegacyFormatText = "membership log 2\n";

    /// <summary>The file that contains the format. A process locks the log by holding this file open.</summary>
    public const string FormatFile = "format";

    private readonly FileStream _lock;
    private readonly bool _isLegacy;
    private VoteFile? _vote;

    private LogFolder(string path, FileStream heldLock, bool isFormer)
    {
        Path = path;
        _lock = heldLock;
        _isLegacy = isFormer;
    }

    /// <summary>The full path.</summary>
    public string Path { get; }

    /// <summary>The term and the vote. Available after <see cref="Prepare"/>.</summary>
    public VoteFile Vote => _vote ?? throw new InvalidOperationException("The log is not prepared.");

    /// <summary>True when the folder contains a log, valid or damaged.</summary>
    public static bool Exists(string location) => new FileInfo(FormatFileIn(location)) is { Exists: true, Length: > 0 };

    /// <summary>Creates the folder if necessary, locks it, and creates an empty log if there is none.</summary>
    /// <exception cref="LogOpenException">
    /// The folder is in use, has an unknown format, or lacks the format file of its log. The log was not changed.
    /// </exception>
    public static LogFolder Open(string location, int segmentBytes)
    {
        DurableFolder.Create(location);
        var held = Lock(location);
        try
        {
            if (held.Length == 0) Create(location, held, 0, segmentBytes);
            return new(location, held, IsLegacy(held, FormatFileIn(location)));
        }
        catch
        {
            held.Dispose();
            throw;
        }
    }

    /// <summary>Creates an empty log that continues after a snapshot. The files of the log do not contain the index of this snapshot.</summary>
    /// <param name="location">The folder of the log, which must not exist yet.</param>
    /// <param name="term">The first term of the log. No vote has been given in this term yet.</param>
    public static void CreateAfterSnapshot(string location, long term)
    {
        DurableFolder.Create(location);
        using var held = Lock(location);
        Create(location, held, term, LogSegment.UsualBytes);
    }

    /// <summary>Reads the content of a log without a lock and without changing any file.</summary>
    /// <exception cref="LogOpenException">The format file is missing or damaged.</exception>
    public static (LogExtent Extent, LogContent Content) Read(string location)
    {
        var file = FormatFileIn(location);
        if (!File.Exists(file)) throw new LogOpenException(file, "it is missing");
        bool isFormer;
        using (var format = File.OpenRead(file)) isFormer = IsLegacy(format, file);
        var content = LogContent.Read(location);
        var term = content.Entries.LastTerm;
        LogOpenException? damage = null;
        try
        {
            term = ReadVote(location, isFormer).Term;
        }
        catch (LogOpenException e)
        {
            // The entries are valid without the vote.
            damage = e;
        }

        return (new(content.CommitIndex, content.Entries.LastIndex, content.IsTorn, term, damage), content);
    }

    /// <summary>
    /// Reads the log, and checks that it is complete and continues from the snapshot. Clears an incomplete last write. Writes entries again if they may have
    /// been only in the page cache.
    /// </summary>
    /// <param name="findSnapshot">Returns the snapshot after which the given entries continue; (0, 0) when there is none.</param>
    /// <exception cref="LogOpenException">A file is missing or damaged, or the disk cannot write it. No entry was changed.</exception>
    public LogContent Prepare(Func<LogEntries, EntryId> findSnapshot)
    {
        var content = LogContent.Read(Path);
        if (content.Damage is { } damage) throw damage;
        var snapshot = findSnapshot(content.Entries);
        if (content.FindGap(snapshot.Index) is { } gap) throw gap;
        content.Entries.StartAfter(snapshot);
        var vote = ReadVote(Path, _isLegacy);
        if (vote.Term < content.Entries.LastTerm)
            throw new LogOpenException(VoteFile.PathIn(Path), $"it has term {vote.Term}, but the log has an entry of term {content.Entries.LastTerm}");
        PackageLog.Delete(Path);
        LogSegment.DeleteUnfinished(Path);
        content.DamagedSpares.ForEach(File.Delete);
        RewriteUnproven(content);
        WriteFormat(vote);
        DurableFolder.Flush(Path);
        if (content.IsTorn)
        {
            var last = content.Segments[^1];
            last.Open();
            last.ClearRest();
        }

        return content;
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _vote?.Dispose();
        _lock.Dispose();
    }

    // After a failed write, the operating system keeps the data in memory but marks it as written, and a later flush skips it. So a flush is not enough to
    // bring the writes of an earlier process to the disk, and the data must be written again. Releases with the earlier format did not do this. So a log in
    // that format is written again completely.
    private void RewriteUnproven(LogContent content)
    {
        var proven = _isLegacy ? default : content.DurableEnd;
        foreach (var segment in content.Segments.Where(segment => segment.Number >= proven.Segment))
        {
            var from = segment.Number == proven.Segment ? proven.Offset : LogSegment.HeaderBytes;
            try
            {
                Rewrite(segment, from);
            }
            catch (Exception e) when (e is IOException or UnauthorizedAccessException)
            {
                throw new LogOpenException(segment.File, $"the disk cannot write its content again: {e.Message}", e);
            }
        }
    }

    private void Rewrite(LogSegment segment, int from)
    {
        if (segment.IsClosed)
        {
            using var whole = LogSegment.Read(Path, segment.Number);
            whole.Open();
            whole.Write(from, whole.Bytes);
        }
        else if (segment.End > from)
        {
            segment.Open();
            segment.Write(from, segment.End);
        }
    }

    // Write the vote before the format: a folder of the current format must have a vote file with a checksum.
    private void WriteFormat(Vote vote)
    {
        if (_isLegacy) VoteFile.Create(Path, vote);
        _vote = VoteFile.Open(Path);
        _lock.Position = 0;
        _lock.Write(Encoding.ASCII.GetBytes(FormatText));
        DataSync.FlushAll(_lock);
        LegacyVoteFile.Delete(Path);
    }

    private static Vote ReadVote(string location, bool isFormer) => isFormer ? LegacyVoteFile.Read(location) : VoteFile.Read(location);

    private static string FormatFileIn(string location) => System.IO.Path.Combine(location, FormatFile);

    private static FileStream Lock(string location)
    {
        var file = FormatFileIn(location);
        try
        {
            return new(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None, bufferSize: 0);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw new LogOpenException(file, $"it cannot be opened, or the log is in use: {e.Message.TrimEnd('.')}", e);
        }
    }

    private static bool IsLegacy(FileStream format, string file)
    {
        var text = new byte[FormatText.Length + 1];
        var length = format.ReadAtLeast(text, text.Length, throwOnEndOfStream: false);
        return Encoding.ASCII.GetString(text, 0, length) switch
        {
            FormatText => false,
            LegacyFormatText => true,
            _ => throw new LogOpenException(file, $"it is not '{FormatText.Trim()}'"),
        };
    }

    // Write the format file last, so that a folder with this file is always complete.
    private static void Create(string location, FileStream held, long term, int segmentBytes)
    {
        if (LogSegment.NumbersIn(location).Any(number => number > 1) || VoteFile.HasVote(location) || LegacyVoteFile.Exists(location))
            throw new LogOpenException(FormatFileIn(location), "it is missing or empty, though the log was in use");
        LogSegment.CreateFile(location, 1, segmentBytes);
        VoteFile.Create(location, new(term, null));
        held.Write(Encoding.ASCII.GetBytes(FormatText));
        DataSync.FlushAll(held);
        held.Position = 0;
        DurableFolder.Flush(location);
    }
}
