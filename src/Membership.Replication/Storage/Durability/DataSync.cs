using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

#if CLIENT
namespace Membership.Client.Storage;
#else
namespace Membership.Replication.Storage;
#endif

/// <summary>Flushes files and folders, and reports every failure. The analyzer bans the flush of .NET everywhere else.</summary>
internal static class DataSync
{
#pragma warning disable RS0030 // FlushWrittenThrough completes such writes.
    /// <summary>Lets each write include its flush. <see cref="FlushWrittenThrough"/> must follow the write.</summary>
    public const FileOptions WriteThrough = FileOptions.WriteThrough;
#pragma warning restore RS0030

    private const int Interrupted = 4;
    private const int FullSyncCommand = 51;

    // These errors say that a file has no such flush, as a folder on some file systems: EINVAL and ENOTSUP, and on macOS also ENODEV and ENOTTY.
    private static readonly int[] Unsupported = OperatingSystem.IsLinux() ? [22, 95] : [22, 45, 19, 25];

    /// <summary>
    /// Writes the data of a file to the disk. The size of the file must not have changed. The timestamps of the file are not written. To write them, a
    /// journaling file system would commit its journal, which takes as long as writing the data.
    /// </summary>
    /// <exception cref="IOException">The flush failed. All earlier writes to the file may be lost, even if a second flush succeeds.</exception>
    public static void Flush(SafeFileHandle file, string path)
    {
        if (!OperatingSystem.IsLinux()) FlushAll(file, path);
        else if (ErrorOf(FlushData, file) is var error and not 0) throw FailureOf(error, path);
    }

    /// <summary>Completes a write to a file that was opened for writing through. On macOS, such a write can stay in the cache of the drive.</summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public static void FlushWrittenThrough(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsMacOS()) FlushAll(file, path);
    }

    /// <summary>Writes a stream's buffer and its file to the disk.</summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public static void FlushAll(FileStream file)
    {
        file.Flush();
        FlushAll(file.SafeFileHandle, file.Name);
    }

    /// <summary>Writes a file, or all names in a folder, to the disk.</summary>
    /// <inheritdoc cref="Flush" path="/exception"/>
    public static void FlushAll(SafeFileHandle file, string path)
    {
        if (OperatingSystem.IsWindows())
        {
#pragma warning disable RS0030 // Windows has no fsync.
            RandomAccess.FlushToDisk(file);
#pragma warning restore RS0030
            return;
        }

        // On macOS, fsync leaves the data in the cache of the drive.
        if (OperatingSystem.IsMacOS() && TryFlush(handle => Control(handle, FullSyncCommand), file, path)) return;
        TryFlush(FlushFile, file, path);
    }

    /// <summary>Returns the exception for an error number of the system.</summary>
    public static IOException FailureOf(int error, string path) =>
        new($"'{path}' cannot be flushed to the disk: {Marshal.GetPInvokeErrorMessage(error)} (errno {error})", error);

    // Returns false if the file does not support this flush.
    private static bool TryFlush(Func<SafeFileHandle, int> flush, SafeFileHandle file, string path)
    {
        var error = ErrorOf(flush, file);
        if (error == 0) return true;
        if (Unsupported.Contains(error)) return false;
        throw FailureOf(error, path);
    }

    private static int ErrorOf(Func<SafeFileHandle, int> flush, SafeFileHandle file)
    {
        while (flush(file) != 0)
        {
            if (Marshal.GetLastPInvokeError() is var error and not Interrupted) return error;
        }

        return 0;
    }

    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int FlushData(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "fsync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int FlushFile(SafeFileHandle file);

    [DllImport("libc", EntryPoint = "fcntl", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Control(SafeFileHandle file, int command);
}
