using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Membership.Client;

/// <summary>The folder of one machine, locked against other clients. Only the key and the record of a logout are needed for a start.</summary>
internal sealed class MachineFolder : IDisposable
{
    private const string Lock = "node.lock";
    private const string Joined = "node.joined";
    private const string Leaving = "node.leaving";
    private const string Left = "node.left";

    private readonly MachineFiles _files;
    private readonly ILogger? _logger;
    private readonly string? _joinKey;
    private FolderLock? _folderLock;
    private FileStream? _fileLock;
    private bool _hasState;

    public MachineFolder(string path, MachineClientOptions options)
    {
        (_files, _logger, _joinKey) = (new(path, options.FileProbe), options.Logger, options.JoinKey);
        State = new(_files);
    }

    public StateFile State { get; }

    /// <summary>The first file that the start had to do without; null for none.</summary>
    public Exception? Problem { get; private set; }

    /// <summary>Locks the folder, reads the keys, and creates the first.</summary>
    /// <exception cref="IOException">The key cannot be read or created, or another client uses the folder.</exception>
    /// <exception cref="InvalidDataException">The key is damaged.</exception>
    public MachineKeys OpenKeys()
    {
        // The lock file serves other systems, and excludes agents of 2.0.
        _folderLock = _files.TryLockFolder();
        _fileLock = _files.TryLock(Lock);
        var keys = new MachineKeys(new KeyStore(_files, State));
        Try(keys.Load);
        return keys;
    }

    /// <summary>Returns the stage in which the machine starts. The application's saved state counts only until the folder has one.</summary>
    /// <exception cref="IOException">The record of a logout cannot be read.</exception>
    public MachineStage Load(MachineKeys keys, MachineState? savedByApplication)
    {
        var exists = _hasState = _files.Exists(StateFile.Name);
        Try(() => _hasState &= State.TryLoad(keys.Current.PublicKey, keys.Next?.PublicKey));
        if (exists && !_hasState) Retries.Log(_logger, logger => Retries.LogDiscardedState(logger, _files[StateFile.Name]));

        // The hash lets a logout block the join key even from a run without it, such as a manual command.
        if (_joinKey is not null) Try(NoteJoinKey);
        return ReadLogout() ?? MachineStage.Started(exists ? State.Saved : savedByApplication);

        void NoteJoinKey()
        {
            if (!HasMark(Joined)) _files.Replace(Joined, MarkOf(_joinKey));
        }
    }

    /// <summary>Records the intent, so that the next start finishes the logout after a crash.</summary>
    public void BeginLogout(string? cursor)
    {
        try
        {
            var mark = _joinKey is null ? _files.Read(Joined) ?? MarkOf("") : MarkOf(_joinKey);
            _files.Replace(Leaving, [.. mark, .. Encoding.UTF8.GetBytes(cursor ?? "")]);
        }
        catch (Exception e) when (MachineFiles.IsFailure(e))
        {
            Storage.DurableFile.Discard(_files[Leaving]);
            throw new IOException($"The machine stays logged in, because {_files[Leaving]} cannot be written. {e.Message}", e);
        }
    }

    public void CancelLogout() => _files.Delete(Leaving);

    /// <summary>Returns false if the logout began in an earlier run with another join key.</summary>
    public bool FinishLogout()
    {
        State.Save(static () => new());
        _files.Rename(Leaving, Left);
        return _joinKey is null || HasMark(Left);
    }

    public void Dispose()
    {
        _fileLock?.Dispose();
        _folderLock?.Dispose();
    }

    private static byte[] MarkOf(string joinKey) => SHA256.HashData(Encoding.UTF8.GetBytes(joinKey));

    // A logout blocks only the join key in use at the time. A different key is a deliberate rejoin, and without a key the client cannot enrol anyway.
    private MachineStage? ReadLogout()
    {
        if (_files.Read(Leaving) is { } record)
        {
            // Deleting the state or the key moves a machine to another registry, which could never confirm a logout that has this cursor.
            var cursor = _hasState ? Encoding.UTF8.GetString([.. record.Skip(SHA256.HashSizeInBytes)]) : "";
            return new MachineStage(new() { Cursor = cursor is "" ? null : cursor }).Leaving();
        }

        if (_joinKey is null || !_files.Exists(Left)) return null;

        // A logout empties the state. So a machine with a saved peer list has been admitted again since, without a join key.
        if (State.Saved.Cursor is null && HasMark(Left)) return new(new() { Status = MachineStatus.Left });
        Try(() => _files.Delete(Left));
        return null;
    }

    private bool HasMark(string file) => _files.Read(file).AsSpan().StartsWith(MarkOf(_joinKey!));

    private void Try(Action use)
    {
        try
        {
            use();
        }
        catch (Exception e) when (MachineFiles.IsFailure(e) || e is JsonException)
        {
            Problem ??= e;
            Retries.Log(_logger, logger => Retries.LogUnusableFile(logger, e.Message));
        }
    }
}
