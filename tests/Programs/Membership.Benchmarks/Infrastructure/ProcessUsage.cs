using System.Diagnostics;
using System.Globalization;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>Reads the resources that a process has used since its start, as Linux reports them.</summary>
internal static class ProcessUsage
{
    private const double TicksPerSecond = 100;
    private const string CompilerThread = "(.NET Tiered";

    // The places in a line of `stat`, counted from the field after the name.
    private const int ParentField = 1;
    private static readonly Range OwnTimes = 11..13;
    private static readonly Range TimesWithEndedChildren = 11..15;

    /// <summary>Returns the processor time of a process in user and kernel mode.</summary>
    public static double CpuSecondsOf(int processId) => SecondsIn(ReadStat($"/proc/{processId}"), OwnTimes);

    /// <summary>Returns the processor time of a process and its children, including those that have ended.</summary>
    public static double CpuSecondsOfTree(int processId)
    {
        var id = processId.ToString(CultureInfo.InvariantCulture);
        var children = Directory.EnumerateDirectories("/proc").Select(ReadStat).Where(line => line.Length > 0 && FieldsOf(line)[ParentField] == id);
        return children.Append(ReadStat($"/proc/{id}")).Sum(line => SecondsIn(line, TimesWithEndedChildren));
    }

    /// <summary>Returns the processor time of the thread in which .NET optimizes code. The thread ends when it has no work, and the result is then 0.</summary>
    public static double CompilerSecondsOf(int processId) => Directory.EnumerateDirectories($"/proc/{processId}/task")
        .Select(ReadStat)
        .Where(line => line.Contains(CompilerThread, StringComparison.Ordinal))
        .Sum(line => SecondsIn(line, OwnTimes));

    /// <summary>Returns the resident memory of a process in bytes, with the pages of its program files.</summary>
    public static long ResidentBytesOf(int processId)
    {
        using var process = Process.GetProcessById(processId);
        return process.WorkingSet64;
    }

    private static double SecondsIn(string line, Range fields) =>
        FieldsOf(line)[fields].Sum(ticks => long.Parse(ticks, CultureInfo.InvariantCulture)) / TicksPerSecond;

    private static string[] FieldsOf(string line) => line[(line.LastIndexOf(')') + 2)..].Split(' ');

    // Returns an empty text for a folder of something else than a running process or thread.
    private static string ReadStat(string folder)
    {
        try
        {
            return char.IsAsciiDigit(folder[^1]) ? File.ReadAllText($"{folder}/stat") : "";
        }
        catch (IOException)
        {
            return "";
        }
    }
}
