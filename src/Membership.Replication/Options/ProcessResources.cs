namespace Membership.Replication;

/// <summary>The memory and the open files that this process may use. Default limits follow them.</summary>
/// <param name="HeapBytes">The largest size of the managed heap. In a container it is three quarters of the memory.</param>
/// <param name="OpenFiles">The largest number of open files and sockets.</param>
internal sealed record ProcessResources(long HeapBytes, long OpenFiles)
{
    /// <summary>The resources of this process.</summary>
    public static ProcessResources Own { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes, ReadOpenFiles());

    /// <summary>The size at which the leader's queue takes no further proposal.</summary>
    public static long QueueBytesMax => Own.BufferBytes;

    /// <summary>A twelfth of the heap, for one kind of buffer. Requests are copied several times on their way, and the state needs room, too.</summary>
    public long BufferBytes => Math.Max(HeapBytes / 12, 12L << 20);

    /// <summary>A 48th of the heap in whole MiB, but at least 4 MiB. A burst of large changes keeps several files of the log in memory.</summary>
    public long LogFileBytes => Math.Max(HeapBytes / 48 >> 20 << 20, 4L << 20);

    /// <summary>A fifth of the heap, in whole MiB. A backup or a snapshot install needs a second state, and each state has its reserve and its trails.</summary>
    public long StateBytes => Math.Clamp(HeapBytes / 5 >> 20 << 20, 1L << 20, StateLimit.Highest);

    // Only Linux reports the limit in a file. Windows has no such limit.
    private static long ReadOpenFiles()
    {
        const string label = "Max open files";
        try
        {
            var line = OperatingSystem.IsLinux() ? File.ReadLines("/proc/self/limits").FirstOrDefault(l => l.StartsWith(label, StringComparison.Ordinal)) : null;
            return long.TryParse(line?[label.Length..].TrimStart().Split(' ')[0], out var files) ? files : long.MaxValue;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            return long.MaxValue;
        }
    }
}
