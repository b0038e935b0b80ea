using Membership.Protocol.Tokens;

namespace Membership.Replication.Storage;

/// <summary>Provides the content of files, and reads them again when the content or the permissions of one of them have changed.</summary>
/// <remarks>
/// While the files cannot be read or are invalid, the last valid content stays in use. Thread-safe. The files are checked at most once a second, when the
/// content is requested.
/// </remarks>
internal sealed class WatchedFiles<T>
{
    // Read a changed file only after a pause. An editor may empty a file before it writes the new lines, and a certificate may be copied before its key.
    private static readonly TimeSpan SettledAfter = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    // Some editors remove a file before they write its next version.
    private static readonly TimeSpan LostAfter = TimeSpan.FromSeconds(3);

    private readonly IReadOnlyList<string> _paths;
    private readonly Func<T> _read;
    private readonly Func<T, string?>? _findProblem;
    private readonly TimeProvider _time;
    private readonly Lock _sync = new();
    private volatile Version _version;
    private long _checkedAt;
    private long _foundAt;

    /// <param name="paths">The files; empty for content that never changes.</param>
    /// <param name="read">Reads the files. The constructor does not catch the exceptions of this function.</param>
    /// <param name="time">The clock for the pause between checks; the system clock by default.</param>
    /// <param name="findProblem">Returns the reason to refuse changed content, or null. Refused files are read again at each check.</param>
    public WatchedFiles(IReadOnlyList<string> paths, Func<T> read, TimeProvider? time = null, Func<T, string?>? findProblem = null)
    {
        _findProblem = findProblem;
        _paths = paths;
        _read = read;
        _time = time ?? TimeProvider.System;
        _version = new(ReadVersions(), _read());
        _checkedAt = _foundAt = _time.GetTimestamp();
    }

    /// <summary>The clock with which the file system dates the files. Only a test that dates them itself replaces the system clock.</summary>
    public TimeProvider FileClock { get; set; } = TimeProvider.System;

    /// <summary>The last valid content.</summary>
    public T Content
    {
        get
        {
            if (_time.GetElapsedTime(Volatile.Read(ref _checkedAt)) >= Pause && _sync.TryEnter())
            {
                try
                {
                    // Kubernetes deletes the former version of a mounted secret, which can happen between following its link and reading it.
                    Check();
                    if (Problem is not null) Check();
                }
                finally
                {
                    Volatile.Write(ref _checkedAt, _time.GetTimestamp());
                    _sync.Exit();
                }
            }

            return _version.Content;
        }
    }

    /// <summary>The error of the last check; null when the files could be read.</summary>
    public string? Problem { get; private set; }

    /// <summary>True when the last check failed, and none has succeeded for a few seconds.</summary>
    public bool IsLost => Problem is not null && _time.GetElapsedTime(Volatile.Read(ref _foundAt)) >= LostAfter;

    private void Check()
    {
        try
        {
            var seen = ReadVersions();
            var hasChanged = !seen.SequenceEqual(_version.Files);
            var isSettled = !hasChanged || IsSettled(seen);

            // A new file that cannot be read yet must not bring back the content of a deleted one.
            if (!isSettled && Problem is not null) return;
            if (hasChanged && isSettled)
            {
                var content = _read();
                _version = _findProblem?.Invoke(content) is { } problem ? throw new InvalidDataException(problem) : new(seen, content);
            }

            Volatile.Write(ref _foundAt, _time.GetTimestamp());
            Problem = null;
        }
        catch (Exception e)
        {
            // Keep the last valid content after any error.
            Problem = e.Message;
        }
    }

    // Returns true when no file was changed recently. A modification time in the future means that the file comes from a machine with another clock. Such a
    // file can be read at once.
    private bool IsSettled(FileVersion[] files)
    {
        var age = FileClock.GetUtcNow().UtcDateTime - files.Max(file => file.ChangedAt);
        return age < TimeSpan.Zero || age >= SettledAfter;
    }

    // Follow links: a mounted secret is often a link to its newest version.
    private FileVersion[] ReadVersions() => [.. _paths.Select(path =>
    {
        var file = new FileInfo(RealPath.Of(path));
        return new FileVersion(file.FullName, file.LastWriteTimeUtc, file.Length, file.UnixFileMode);
    })];

    private sealed record FileVersion(string Target, DateTime ChangedAt, long Length, UnixFileMode Mode);

    private sealed record Version(FileVersion[] Files, T Content);
}
