using Membership.Client.Storage;

namespace Membership.Client;

/// <summary>Every file operation in a machine's folder. A new file is private, and each change is on the disk when its method returns.</summary>
internal sealed class MachineFiles
{
    public const string Key = "node.key";

    private const UnixFileMode Private = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    private readonly string _folder;
    private readonly Action<string>? _probe;

    // The service's account during a run as root, which must leave no file that the service cannot read. Otherwise null.
    private readonly UnixFile? _owner;

    /// <param name="folder">The folder, which is created if needed.</param>
    /// <param name="probe">Gets the file's name before and after each operation, so that a test can make it fail.</param>
    public MachineFiles(string folder, Action<string>? probe = null)
    {
        (_folder, _probe) = (DurableFolder.Create(folder), probe);
        if (!Environment.IsPrivilegedProcess) return;
        _owner = new[] { this[Key], Path.Join(_folder, ".") }.Select(UnixFile.Find).FirstOrDefault(static file => file is { User: not 0 });
        IsKeyShared = _owner is null && OperatingSystem.IsLinux() && Exists(Key) && IsSharedByRoot();
    }

    /// <summary>True during a run as root if another account seems to read root's key through its permissions, which must therefore stay.</summary>
    public bool IsKeyShared { get; }

    /// <summary>False during a run as root in another account's folder, because that account could replace a file with a link.</summary>
    public bool MayAppend => _owner is null;

    public string this[string name] => Path.Join(_folder, name);

    public static bool IsFailure(Exception e) => e is IOException or UnauthorizedAccessException;

    public bool Exists(string name) => File.Exists(this[name]);

    /// <summary>Returns true for a symbolic link, and for a file with a second name. Replacing it would leave the original as it is.</summary>
    public bool IsLink(string name) => new FileInfo(this[name]).LinkTarget is not null || UnixFile.Find(this[name]) is { Links: > 1 };

    /// <summary>Returns null for a missing file.</summary>
    public byte[]? Read(string name)
    {
        _probe?.Invoke(name);
        try
        {
            return File.ReadAllBytes(this[name]);
        }
        catch (FileNotFoundException)
        {
            return null;
        }
    }

    public void Replace(string name, byte[] content) => Change(name, () =>
    {
        using var pending = Prepare(name, content);
        pending.Commit(this[name]);
    });

    /// <summary>Creates a file that must not exist.</summary>
    public void Create(string name, byte[] content) => Change(name, () =>
    {
        using var pending = Prepare(name, content);
        pending.CommitNew(this[name]);
    });

    /// <summary>Keeps no file open, because that would stop the disk from being remounted read-only.</summary>
    public void Append(string name, byte[] content) => Change(name, () =>
    {
        using var file = new FileStream(this[name], FileMode.Open, FileAccess.Write, FileShare.Read, bufferSize: 0);
        file.Seek(0, SeekOrigin.End);
        file.Write(content);
        DataSync.FlushAll(file);
    });

    /// <summary>Does nothing if the file is missing, as after an earlier attempt.</summary>
    public void Rename(string name, string newName)
    {
        if (Exists(name)) Change(name, () => DurableFile.Rename(this[name], this[newName]));
    }

    public void Delete(string name)
    {
        if (!Exists(name)) return;
        Change(name, () =>
        {
            File.Delete(this[name]);
            DurableFolder.Flush(_folder);
        });
    }

    /// <summary>Locks the folder itself, which works on any disk and for any account. Returns null on other systems than Linux.</summary>
    /// <inheritdoc cref="TryLock(string)" path="/exception"/>
    public FolderLock? TryLockFolder() => FolderLock.TryTake(_folder, out var isHeld) ?? (isHeld ? throw InUse(inner: null) : null);

    /// <summary>Locks a file, without write access. Returns null if the file cannot be opened or created.</summary>
    /// <exception cref="IOException">Another process has the lock.</exception>
    public FileStream? TryLock(string name)
    {
        try
        {
            if (!Exists(name)) CreateEmpty(name);
            return new(this[name], FileMode.Open, FileAccess.Read, FileShare.None, bufferSize: 0);
        }
        catch (IOException e) when (IsLocked(e))
        {
            throw InUse(e);
        }
        catch (Exception e) when (IsFailure(e))
        {
            return null;
        }
    }

    /// <summary>Takes away other accounts' permissions, unless the file is on a read-only mount or belongs to another account.</summary>
    public void TryMakePrivate(string name)
    {
        if (OperatingSystem.IsWindows() || _owner is not null || IsKeyShared) return;
        try
        {
            if ((File.GetUnixFileMode(this[name]) & ~Private) != 0) File.SetUnixFileMode(this[name], Private);
        }
        catch (Exception e) when (IsFailure(e))
        {
            // The permissions stay as they are.
        }
    }

    // EWOULDBLOCK on Linux and on macOS, and a sharing violation on Windows.
    private static bool IsLocked(IOException e) =>
        e.HResult == (OperatingSystem.IsLinux() ? 11 : OperatingSystem.IsWindows() ? unchecked((int)0x80070020) : 35);

    private IOException InUse(Exception? inner) =>
        new($"Cannot lock {_folder}, because another agent uses this folder. Stop it, or give each agent its own.", inner);

    [System.Runtime.Versioning.SupportedOSPlatform("linux")]
    private bool IsSharedByRoot()
    {
        var (key, folder) = (File.GetUnixFileMode(this[Key]), File.GetUnixFileMode(_folder));
        if (key.HasFlag(UnixFileMode.GroupRead) && UnixFile.Find(this[Key]) is { Group: not 0 }) return true;
        return key.HasFlag(UnixFileMode.OtherRead) && (folder & (UnixFileMode.GroupWrite | UnixFileMode.OtherWrite)) != 0;
    }

    // A rename could replace the file that a concurrent agent has just created and locked.
    private void CreateEmpty(string name)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write, Share = FileShare.None, BufferSize = 0 };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = Private;
        try
        {
            using var file = new FileStream(this[name], options);
            _owner?.Own(file.SafeFileHandle);
        }
        catch (IOException) when (Exists(name))
        {
            // The lock decides which agent runs.
        }
    }

    private PendingFile Prepare(string name, byte[] content)
    {
        var pending = new PendingFile(this[name] + ".tmp", isPrivate: true);
        try
        {
            _owner?.Own(pending.Handle);
            pending.Content.Write(content);
            return pending;
        }
        catch
        {
            pending.Dispose();
            throw;
        }
    }

    private void Change(string name, Action change)
    {
        _probe?.Invoke(name);
        change();
        _probe?.Invoke(name);
    }
}
