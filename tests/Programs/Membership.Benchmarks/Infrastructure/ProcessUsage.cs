using System.Diagnostics;
using System.Globalization;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>The resources that a process has used since its start.</summary>
/// <param name="CpuSeconds">The processor time of all threads in user and kernel mode.</param>
/// <param name="BytesToDisk">The bytes written to storage, in whole pages; 0 where the system does not report them.</param>
internal readonly record struct ProcessUsage(double CpuSeconds, long BytesToDisk)
{
    private const string WriteBytes = "write_bytes: ";

    public static ProcessUsage Of(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return new(process.TotalProcessorTime.TotalSeconds, ReadBytesToDisk($"/proc/{processId}/io"));
    }

    /// <summary>Returns the resident memory of a process in bytes, with the pages of its program files.</summary>
    public static long ResidentBytesOf(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.WorkingSet64;
    }

    public static ProcessUsage operator -(ProcessUsage after, ProcessUsage before) =>
        new(after.CpuSeconds - before.CpuSeconds, after.BytesToDisk - before.BytesToDisk);

    private static long ReadBytesToDisk(string file)
    {
        if (!File.Exists(file)) return 0;
        var line = File.ReadLines(file).FirstOrDefault(l => l.StartsWith(WriteBytes, StringComparison.Ordinal));
        return line is null ? 0 : long.Parse(line.AsSpan(WriteBytes.Length), CultureInfo.InvariantCulture);
    }
}

/// <summary>The machine that runs a benchmark.</summary>
internal static class HostMachine
{
    /// <summary>Returns the number of cores and their model, as Linux reports them.</summary>
    public static string Describe()
    {
        const string cpus = "/proc/cpuinfo";
        var model = File.Exists(cpus)
            ? File.ReadLines(cpus).FirstOrDefault(line => line.StartsWith("model name", StringComparison.Ordinal))?.Split(':', 2)[1].Trim()
            : null;
        return $"{Environment.ProcessorCount} cores{(model is null ? "" : $", {model}")}";
    }
}
