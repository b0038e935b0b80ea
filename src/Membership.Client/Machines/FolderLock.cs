using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Membership.Client;

/// <summary>An exclusive <c>flock</c> on a folder, which .NET cannot open.</summary>
internal sealed class FolderLock(SafeFileHandle folder) : IDisposable
{
    private const int ReadOnlyAndCloseOnExec = 0x80000;
    private const int ExclusiveWithoutWaiting = 2 | 4;
    private const int Unlock = 8;
    private const int WouldBlock = 11;

    /// <summary>Returns null if another process holds the lock, or if the system has no such locks.</summary>
    public static FolderLock? TryTake(string path, out bool isHeld)
    {
        isHeld = false;
        if (!OperatingSystem.IsLinux() || Open(path, ReadOnlyAndCloseOnExec) is not (>= 0 and var descriptor)) return null;
        var handle = new SafeFileHandle(descriptor, ownsHandle: true);
        if (Lock(handle, ExclusiveWithoutWaiting) == 0) return new(handle);
        isHeld = Marshal.GetLastPInvokeError() == WouldBlock;
        handle.Dispose();
        return null;
    }

    // Closing is not enough while a child process that is starting has a copy of the descriptor.
    public void Dispose()
    {
        if (!folder.IsClosed) _ = Lock(folder, Unlock);
        folder.Dispose();
    }

    [DllImport("libc", EntryPoint = "open")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Open([MarshalAs(UnmanagedType.LPUTF8Str)] string path, int flags);

    [DllImport("libc", EntryPoint = "flock", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int Lock(SafeFileHandle file, int operation);
}
