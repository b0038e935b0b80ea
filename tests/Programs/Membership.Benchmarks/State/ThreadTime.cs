using System.Runtime.InteropServices;

namespace Membership.Benchmarks.State;

/// <summary>The processor time of the calling thread, which other work on the machine does not affect.</summary>
internal static partial class ThreadTime
{
    private const int ClockThreadCpuTimeId = 3;

    public static TimeSpan Now
    {
        get
        {
            GetTime(ClockThreadCpuTimeId, out var time);
            return TimeSpan.FromSeconds(time.Seconds) + TimeSpan.FromTicks(time.Nanoseconds / TimeSpan.NanosecondsPerTick);
        }
    }

    [LibraryImport("libc", EntryPoint = "clock_gettime")]
    private static partial int GetTime(int clock, out Timespec time);

    private struct Timespec
    {
        public long Seconds;
        public long Nanoseconds;
    }
}
