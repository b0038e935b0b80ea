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
/// While every account of the machine can read the file, it can revoke tokens but not add any.
/// Thread-safe. The file is checked when the tokens are read, at most once a second.
/// </remarks>
public sealed class AdminTokensFile
{
    private readonly WatchedFiles<Content> _tokens;
    private ImmutableArray<string> _accepted = [];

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
        _tokens = new([FilePath], Read, time);
    }

    /// <summary>The full path of the file.</summary>
    public string FilePath { get; }

    /// <summary>The valid tokens.</summary>
    public ImmutableArray<string> Tokens => _tokens.Content is var content && _tokens.IsLost ? [] : content.Tokens;

    /// <summary>The reason why the file cannot be read or is not private; null for none.</summary>
    internal string? Problem => _tokens.Content is var content && _tokens.Problem is { } unreadable ? unreadable : content.Exposure;

    /// <summary>The tokens that are not valid, because they were added while the file is not private.</summary>
    internal ImmutableArray<string> Withheld => _tokens.Content.Withheld;

    /// <inheritdoc cref="WatchedFiles{T}.FileClock"/>
    internal TimeProvider FileClock
    {
        get => _tokens.FileClock;
        init => _tokens.FileClock = value;
    }

    /// <summary>Returns the number of a token's line, from 1; 0 if the file does not have it.</summary>
    internal int LineOf(string token) => _tokens.Content.Lines.IndexOf(token) + 1;

    // An exposed file keeps its earlier tokens. Rejecting them would lock out every client as soon as an operator adds one token under the usual umask.
    private Content Read()
    {
        var exposure = SecretFile.FindExposure(FilePath);
        ImmutableArray<string> lines = [.. File.ReadLines(FilePath).Select(line => line.Trim())];
        ImmutableArray<string> listed = [.. lines.Where(line => line.Length > 0 && line[0] != '#')];
        _accepted = exposure is null ? listed : [.. listed.Intersect(_accepted)];
        return new(_accepted, [.. listed.Except(_accepted)], exposure, lines);
    }

    private sealed record Content(ImmutableArray<string> Tokens, ImmutableArray<string> Withheld, string? Exposure, ImmutableArray<string> Lines);
}
