namespace Membership.Replication.Telemetry;

/// <summary>Asks the kernel whether pool threads are running or blocked. CPU time cannot show this when other processes compete for the CPUs.</summary>
internal static class PoolThreads
{
    /// <summary>Returns the number of pool threads that use a CPU or wait for one. Returns 0 if the system does not report it.</summary>
    public static int CountRunning()
    {
        if (!OperatingSystem.IsLinux()) return 0;
        try
        {
            var collections = GC.CollectionCount(0);
            var running = Directory.EnumerateDirectories("/proc/self/task").Count(IsRunningWorker);

            // Threads that the GC has suspended look blocked, so such a sample must not add threads.
            return GC.CollectionCount(0) == collections ? running : ThreadPool.ThreadCount;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return 0;
        }
    }

    private static bool IsRunningWorker(string thread)
    {
        try
        {
            // The file begins with the thread's id, name and state.
            Span<byte> start = stackalloc byte[64];
            using var file = File.OpenHandle(Path.Combine(thread, "stat"));
            return start[..RandomAccess.Read(file, start, fileOffset: 0)].IndexOf("(.NET TP Worker) R"u8) >= 0;
        }
        catch (IOException)
        {
            // The thread has exited.
            return false;
        }
    }
}
