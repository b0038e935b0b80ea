using System.Collections.Immutable;
using Membership.Protocol.Tokens;
using Membership.Replication.Storage;

namespace Membership.Registry;

/// <summary>
/// A file of admin tokens, one per line. Blank lines and lines that start with <c>#</c> are ignored. The file is read again after each change, so a
/// removed token becomes invalid within seconds.
/// </summary>
/// <remarks>
/// Emptying or deleting the file revokes its tokens, and so does a replacement that cannot be read. An atomic replacement interrupts no request.
/// Thread-safe. The file is checked when the tokens are read, at most once a second.
/// </remarks>
public sealed class AdminTokensFile
{
    private readonly WatchedFiles<ImmutableArray<string>> _tokens;

    /// <summary>Reads the file.</summary>
    /// <param name="path">The file.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    /// <exception cref="IOException">The file is unreadable, or every account of the machine can read it.</exception>
    /// <exception cref="UnauthorizedAccessException">The process has no permission to read the file.</exception>
    public AdminTokensFile(string path, TimeProvider? time = null)
    {
        ArgumentNullException.ThrowIfNull(path);
        FilePath = Path.GetFullPath(path);
        SecretFile.RequirePrivate(FilePath);
        _tokens = new([FilePath], ReadTokens, time);
    }

    /// <summary>The full path of the file.</summary>
    public string FilePath { get; }

    /// <summary>The valid tokens.</summary>
    public ImmutableArray<string> Tokens => _tokens.Content is var tokens && _tokens.IsLost ? [] : tokens;

    /// <summary>The reason why the last read failed; null when it succeeded.</summary>
    internal string? Problem => _tokens.Problem;

    /// <inheritdoc cref="WatchedFiles{T}.FileClock"/>
    internal TimeProvider FileClock
    {
        get => _tokens.FileClock;
        init => _tokens.FileClock = value;
    }

    private ImmutableArray<string> ReadTokens() => [.. File.ReadLines(FilePath).Select(line => line.Trim()).Where(line => line.Length > 0 && line[0] != '#')];
}
