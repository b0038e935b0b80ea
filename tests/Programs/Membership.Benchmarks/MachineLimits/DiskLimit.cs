using System.Diagnostics;
using System.Runtime.InteropServices;
using Microsoft.Win32.SafeHandles;

namespace Membership.Benchmarks.MachineLimits;

/// <summary>Measures how often a file can be extended and flushed per second.</summary>
internal static class DiskLimit
{
    private const int BytesEach = 4096;

    /// <summary>Repeatedly appends 4 KiB and calls fdatasync.</summary>
    /// <returns>The number of flushes per second.</returns>
    public static double Run(DirectoryInfo folder, TimeSpan length)
    {
        var path = Path.Combine(folder.FullName, "appended");
        using var file = File.OpenHandle(path, FileMode.Create, FileAccess.Write);
        var page = new byte[BytesEach];
        Random.Shared.NextBytes(page);
        var count = 0L;
        var clock = Stopwatch.StartNew();
        for (; clock.Elapsed < length; count++)
        {
            RandomAccess.Write(file, page, count * BytesEach);
            if (SyncData(file) != 0) throw new IOException($"fdatasync failed: {Marshal.GetLastPInvokeErrorMessage()}");
        }

        return count / clock.Elapsed.TotalSeconds;
    }

    // .NET only offers fsync, which also writes the file's times.
    [DllImport("libc", EntryPoint = "fdatasync", SetLastError = true)]
    [DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int SyncData(SafeFileHandle file);
}
