using System.Security.Cryptography;
using Microsoft.Win32.SafeHandles;

#if CLIENT
namespace Membership.Client.Storage;
#else
namespace Membership.Replication.Storage;
#endif

/// <summary>
/// A file that gets its name only when its content is on the disk. Until then, it has a temporary name, and a former file stays as it is. Disposal deletes a
/// file that was not committed. So a caller can repeat a failed write only from its source, with a new instance.
/// </summary>
internal sealed class PendingFile : IDisposable
{
    private const int BufferBytes = 64 * 1024;

    private readonly FileStream _content;
    private bool _isRenamed;

    /// <summary>Creates the empty file.</summary>
    /// <param name="temporary">The temporary path, in the folder of the final one. A file that a crash has left there is deleted.</param>
    /// <param name="isPrivate">Whether only the owner may use the file, regardless of the umask. On Windows, it inherits the folder's permissions.</param>
    public PendingFile(string temporary, bool isPrivate = false)
    {
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.ReadWrite, Share = FileShare.None, BufferSize = BufferBytes };
        if (isPrivate && !OperatingSystem.IsWindows()) options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        if (File.Exists(temporary)) File.Delete(temporary);
        _content = new(temporary, options);
    }

    /// <summary>The content. It can also be read.</summary>
    public Stream Content => _content;

    /// <summary>The open file.</summary>
    public SafeFileHandle Handle => _content.SafeFileHandle;

    /// <summary>The full path of the file until its commit.</summary>
    public string TemporaryPath => _content.Name;

    /// <summary>Creates the empty file for a path in a folder that other processes may use, too. In containers, they can have the same id.</summary>
    public static PendingFile Beside(string file, bool isPrivate) => new($"{file}.{RandomNumberGenerator.GetHexString(16, lowercase: true)}.tmp", isPrivate);

    /// <summary>Flushes the content so far. A failure discards the file, because a second flush would succeed without the lost bytes.</summary>
    public void Flush()
    {
        try
        {
            DataSync.FlushAll(_content);
        }
        catch
        {
            Dispose();
            throw;
        }
    }

    /// <summary>Makes the file durable under its final path, in place of a former file.</summary>
    /// <exception cref="IOException">The path has the former file or the new one, also after a crash.</exception>
    public void Commit(string file)
    {
        Close();
        Rename(file);
        DurableFolder.FlushParentOf(file);
    }

    /// <summary>Makes the file durable under a path that must not exist.</summary>
    /// <exception cref="IOException">The path exists, or the disk has failed. No new file is left, so a later run cannot take it for durable.</exception>
    public void CommitNew(string file)
    {
        Close();
        if (Path.Exists(file)) throw new IOException($"The file '{Path.GetFullPath(file)}' already exists.");
        Rename(file);
        try
        {
            DurableFolder.FlushParentOf(file);
        }
        catch
        {
            DurableFile.Discard(file);
            throw;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        if (_isRenamed) return;
        try
        {
            _content.Dispose();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            // The stream has tried to write its buffer, which nobody needs.
        }
        finally
        {
            DurableFile.Discard(TemporaryPath);
        }
    }

    private void Close()
    {
        Flush();
        _content.Dispose();
    }

    // Without "overwrite", .NET would answer a failed rename with a copy, which it does not flush.
    private void Rename(string file)
    {
#pragma warning disable RS0030 // The content is on the disk, and the caller flushes the folder.
        File.Move(TemporaryPath, file, overwrite: true);
#pragma warning restore RS0030
        _isRenamed = true;
    }
}
