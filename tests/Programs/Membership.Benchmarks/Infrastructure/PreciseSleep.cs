using System.Diagnostics;
using System.Runtime.InteropServices;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>Blocks a thread with a precision of about 0.1 ms. The timers of .NET count whole milliseconds.</summary>
internal static partial class PreciseSleep
{
    /// <summary>Returns when <see cref="Stopwatch"/> has reached a timestamp.</summary>
    public static void Until(long timestamp)
    {
        while (Stopwatch.GetElapsedTime(Stopwatch.GetTimestamp(), timestamp) is { Ticks: > 0 } left) _ = Sleep((uint)left.TotalMicroseconds + 1);
    }

    /// <summary>Converts a time to the unit of <see cref="Stopwatch"/>.</summary>
    public static long TicksOf(TimeSpan time) => (long)(time.TotalSeconds * Stopwatch.Frequency);

    [LibraryImport("libc", EntryPoint = "usleep")]
    private static partial int Sleep(uint microseconds);
}
