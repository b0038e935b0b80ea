using System.Buffers.Binary;
using DotNext.Net.Cluster;
using Membership.Replication.Log;
using Microsoft.Win32.SafeHandles;

namespace Membership.Replication.Storage;

/// <summary>Stores the term and the vote on the disk, with a checksum.</summary>
/// <remarks>
/// <para>A change overwrites the file in place with one write. The file is smaller than a sector, so the disk contains either the old or the new vote.</para>
/// <para>Thread-safe.</para>
/// </remarks>
internal sealed class VoteFile : IDisposable
{
    private const string Name = "vote.state";

    private readonly SafeFileHandle _file;
    private readonly SemaphoreSlim _writing = new(1, 1);
    private readonly TaskCompletionSource _failed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile Vote _current;
    private volatile CancellationTokenSource _term = new();
    private long _writes;
    private long _writeInProgress;

    private VoteFile(SafeFileHandle file, Vote current)
    {
        _file = file;
        _current = current;
    }

    /// <summary>The vote on the disk.</summary>
    public Vote Current => _current;

    /// <summary>Cancelled when <see cref="Current"/> has the next term, before <see cref="ChangeAsync"/> returns.</summary>
    public CancellationToken TermEnded => _term.Token;

    /// <summary>Identifies the write in progress; null when there is none.</summary>
    public long? WriteInProgress => Interlocked.Read(ref _writeInProgress) is var write and > 0 ? write : null;

    /// <summary>Faults when a write fails. The replica must not vote after that.</summary>
    public Task Failed => _failed.Task;

    /// <summary>Returns the path of the file in the log's folder.</summary>
    public static string PathIn(string folder) => Path.Combine(folder, Name);

    /// <summary>
    /// True when the file exists and contains a term or a vote. A crash during the creation of the log can leave a file that contains neither.
    /// </summary>
    public static bool HasVote(string folder) =>
        File.Exists(PathIn(folder)) && !File.ReadAllBytes(PathIn(folder)).AsSpan().SequenceEqual(CheckedFile.Seal(new Vote(0, null).ToBytes()));

    /// <summary>Writes the file. The vote is on the disk when the method returns.</summary>
    public static void Create(string folder, Vote vote) => CheckedFile.Replace(PathIn(folder), vote.ToBytes());

    /// <summary>Reads the vote.</summary>
    /// <exception cref="LogOpenException">The file is missing or damaged.</exception>
    public static Vote Read(string folder)
    {
        var file = PathIn(folder);
        if (!File.Exists(file)) throw new LogOpenException(file, "it is missing, so the last vote of the replica is unknown");
        return CheckedFile.Unseal(File.ReadAllBytes(file)) is { } vote && vote.Length == Vote.Bytes
            ? Vote.Parse(vote.Span)
            : throw new LogOpenException(file, "its checksum does not match, so the last vote of the replica is unknown");
    }

    /// <summary>Opens the file for changes. Writes its content again, because an earlier write may have reached only the page cache.</summary>
    /// <exception cref="LogOpenException">The file is missing or damaged.</exception>
    /// <exception cref="IOException">The disk cannot write the vote.</exception>
    public static VoteFile Open(string folder)
    {
        var vote = Read(folder);
        var file = File.OpenHandle(PathIn(folder), FileMode.Open, FileAccess.Write, FileShare.Read, DataSync.WriteThrough);
        try
        {
            RandomAccess.Write(file, CheckedFile.Seal(vote.ToBytes()), 0);
            DataSync.FlushWrittenThrough(file, PathIn(folder));
            return new(file, vote);
        }
        catch
        {
            file.Dispose();
            throw;
        }
    }

    /// <summary>Changes the vote. The new vote is on the disk when the method returns.</summary>
    /// <param name="change">Returns the new vote for the present one.</param>
    /// <param name="flushes">Measures the write.</param>
    /// <param name="scheduler">Delays the write; null outside the simulator.</param>
    /// <param name="token">Cancels the wait for an earlier write.</param>
    /// <exception cref="LogFailedException">This write or an earlier one failed.</exception>
    public async ValueTask<Vote> ChangeAsync(Func<Vote, Vote> change, FlushTimes flushes, ILogScheduler? scheduler, CancellationToken token)
    {
        await _writing.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (_failed.Task.IsFaulted) await _failed.Task.ConfigureAwait(false);
            var next = change(_current);
            await WriteAsync(next, flushes, scheduler).ConfigureAwait(false);
            Publish(next);
            return next;
        }
        finally
        {
            _writing.Release();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _file.Dispose();
        _writing.Dispose();
    }

    // The sources have no timers, so they need no disposal.
    private void Publish(Vote next)
    {
        var former = Interlocked.Exchange(ref _current, next);
        if (former.Term != next.Term) Interlocked.Exchange(ref _term, new()).Cancel();
    }

    // This write cannot be cancelled, because after half a write the vote would be unknown.
    private async Task WriteAsync(Vote vote, FlushTimes flushes, ILogScheduler? scheduler)
    {
        Interlocked.Exchange(ref _writeInProgress, ++_writes);
        var begun = flushes.Begin();
        try
        {
            if (scheduler is not null) await scheduler.BeforeVoteAsync().ConfigureAwait(false);
            await RandomAccess.WriteAsync(_file, CheckedFile.Seal(vote.ToBytes()), 0, CancellationToken.None).ConfigureAwait(false);
            DataSync.FlushWrittenThrough(_file, Name);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            var failure = new LogFailedException($"The vote cannot be stored: {e.Message}", e);
            if (_failed.TrySetException(failure)) _ = _failed.Task.Exception;
            throw failure;
        }
        finally
        {
            flushes.EndVoteWrite(begun);
            Interlocked.Exchange(ref _writeInProgress, 0);
        }
    }
}

/// <summary>The latest term that the replica knows, and its vote in that term. A replica that forgot them could vote twice in one term.</summary>
/// <param name="Term">The term.</param>
/// <param name="Candidate">The candidate that got the vote; null when no vote was given.</param>
internal sealed record Vote(long Term, ClusterMemberId? Candidate)
{
    // The layout: a flag (1 when there is a vote), the candidate, and the term.
    private static readonly int TermAt = 1 + ClusterMemberId.Size;

    /// <summary>The size of a serialized vote in bytes.</summary>
    public static int Bytes { get; } = TermAt + sizeof(long);

    /// <summary>Reads the format of <see cref="ToBytes"/>.</summary>
    public static Vote Parse(ReadOnlySpan<byte> bytes) =>
        new(BinaryPrimitives.ReadInt64LittleEndian(bytes[TermAt..]), bytes[0] == 0 ? null : new ClusterMemberId(bytes[1..]));

    /// <summary>Serializes the vote.</summary>
    public byte[] ToBytes()
    {
        var bytes = new byte[Bytes];
        if (Candidate is { } candidate)
        {
            bytes[0] = 1;
            candidate.Format(bytes.AsSpan(1));
        }

        BinaryPrimitives.WriteInt64LittleEndian(bytes.AsSpan(TermAt), Term);
        return bytes;
    }
}

/// <summary>
/// Reads the vote of a log in the earlier format. The Raft package wrote this file, without a checksum. The first start with the current format replaces the
/// file.
/// </summary>
internal static class LegacyVoteFile
{
    /// <summary>True when the file exists and is not empty.</summary>
    public static bool Exists(string folder) => File.Exists(PathIn(folder)) && File.ReadAllBytes(PathIn(folder)).AsSpan().ContainsAnyExcept((byte)0);

    /// <summary>Reads the vote.</summary>
    /// <exception cref="LogOpenException">The file is missing or too short.</exception>
    public static Vote Read(string folder)
    {
        var file = PathIn(folder);
        var vote = File.Exists(file) ? File.ReadAllBytes(file) : [];
        return vote.Length >= Vote.Bytes ? Vote.Parse(vote) : throw new LogOpenException(file, "it is missing or shorter than a term and a vote");
    }

    /// <summary>Deletes the file and its folder.</summary>
    public static void Delete(string folder)
    {
        if (Directory.Exists(FolderIn(folder))) Directory.Delete(FolderIn(folder), recursive: true);
    }

    private static string PathIn(string folder) => Path.Combine(FolderIn(folder), "state");

    private static string FolderIn(string folder) => Path.Combine(folder, "vote");
}
