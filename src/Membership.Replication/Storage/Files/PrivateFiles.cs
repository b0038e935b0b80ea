namespace Membership.Replication.Storage;

/// <summary>
/// Creates files that only their owner can use, regardless of the umask. The files reveal the members of closed networks. On Windows they inherit
/// the permissions of the parent folder.
/// </summary>
internal static class PrivateFiles
{
    /// <summary>Creates a file unless it exists. A crash leaves no part of it, because the next start would keep that part.</summary>
    public static void CreateIfMissing(string path, ReadOnlySpan<byte> content)
    {
        if (!File.Exists(path)) DurableFile.Create(path, content, isPrivate: true);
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

        var stream = new FileStream(path, new FileStreamOptions
        {
            Mode = FileMode.CreateNew,
            Access = FileAccess.ReadWrite,
            Share = FileShare.None,
            UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite,
        });
        File.Delete(path);
        return stream;
    }
}
