using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

#if CLIENT
namespace Membership.Client.Storage;
#else
namespace Membership.Replication.Storage;
#endif

/// <summary>Makes folders and the names in them durable.</summary>
internal static class DurableFolder
{
    private const int AccessDenied = 13;

    /// <summary>Creates a folder and its missing parents, and returns its full path. An existing folder keeps its permissions.</summary>
    /// <param name="folder">The folder.</param>
    /// <param name="isPrivate">Whether only the owner may use the folder, regardless of the umask. On Windows, it inherits its parent's permissions.</param>
    public static string Create(string folder, bool isPrivate = true)
    {
        var path = Path.TrimEndingDirectorySeparator(Path.GetFullPath(folder));
        if (Directory.Exists(path)) return path;
        if (Path.GetDirectoryName(path) is { } parent && !Path.Exists(parent)) Create(parent, isPrivate: false);
        if (!isPrivate || OperatingSystem.IsWindows()) Directory.CreateDirectory(path);
        else Directory.CreateDirectory(path, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        try
        {
            FlushParentOf(path);
            return path;
        }
        catch
        {
            // The next attempt would take an existing folder for durable.
            Directory.Delete(path);
            throw;
        }
    }

    /// <summary>Flushes the name of a file or folder, or its removal.</summary>
    public static void FlushParentOf(string path) => Flush(Path.GetDirectoryName(Path.GetFullPath(path))!);

    /// <summary>Flushes the names in a folder. Does nothing on Windows, which has no such call.</summary>
    public static void Flush(string folder)
    {
        if (OperatingSystem.IsWindows()) return;
        var descriptor = Open(folder, 0);
        if (descriptor >= 0)
        {
            using var handle = new SafeFileHandle(descriptor, ownsHandle: true);
            DataSync.FlushAll(handle, folder);
            return;
        }

        var error = Marshal.GetLastPInvokeError();
        if (error != AccessDenied) throw DataSync.FailureOf(error, folder);

        // An account may create files in a folder that it may not open.
        FlushAllFileSystems();
    }

    [DllImport("libc", EntryPoint = "open", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "sync")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern void FlushAllFileSystems();
}
