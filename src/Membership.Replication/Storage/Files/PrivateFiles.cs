namespace Membership.Replication.Storage;

/// <summary>
/// Creates folders and files that only their owner can use, regardless of the umask. The files reveal the members of closed networks. On Windows they inherit
/// the permissions of the parent folder.
/// </summary>
internal static class PrivateFiles
{
    private const UnixFileMode ReadWrite = UnixFileMode.UserRead | UnixFileMode.UserWrite;

    /// <summary>Creates a folder. An existing folder keeps its permissions.</summary>
    public static string CreateFolder(string path) =>
        (OperatingSystem.IsWindows() ? Directory.CreateDirectory(path) : Directory.CreateDirectory(path, ReadWrite | UnixFileMode.UserExecute)).FullName;

    /// <summary>Opens a file exclusively. An existing file keeps its permissions.</summary>
    /// <param name="path">The path of the file.</param>
    /// <param name="mode">The mode, which determines whether the file may already exist.</param>
    public static FileStream Open(string path, FileMode mode)
    {
        var options = new FileStreamOptions { Mode = mode, Access = FileAccess.ReadWrite, Share = FileShare.None };
        if (!OperatingSystem.IsWindows()) options.UnixCreateMode = ReadWrite;
        return new(path, options);
    }

    /// <summary>Creates a file unless it exists. A crash leaves no part of it, because the next start would keep that part.</summary>
    public static void CreateIfMissing(string path, ReadOnlySpan<byte> content)
    {
        if (File.Exists(path)) return;
        using (var file = Open(path + ".new", FileMode.Create))
        {
            file.Write(content);
            file.Flush(flushToDisk: true);
        }

        File.Move(path + ".new", path);
    }

    /// <summary>
    /// Opens a temporary file for data that is too large for memory. The file is deleted when the stream is closed; on Unix also when the process is killed.
    /// </summary>
    public static FileStream OpenTemporary()
    {
        var path = Path.Combine(Path.GetTempPath(), $"membership-{Guid.NewGuid():N}.tmp");
        if (OperatingSystem.IsWindows())
        {
            return new(path, new FileStreamOptions
            {
                Mode = FileMode.CreateNew,
                Access = FileAccess.ReadWrite,
                Share = FileShare.Delete,
                Options = FileOptions.DeleteOnClose,
            });
        }

        var stream = Open(path, FileMode.CreateNew);
        File.Delete(path);
        return stream;
    }
}
