using System.ComponentModel;
using System.Diagnostics;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>Lets a process receive signals.</summary>
/// <remarks>
/// Background processes of a shell ignore interrupts, and under <c>nohup</c> they also ignore hang-ups. Child processes inherit this. So a test must start
/// a process with <see cref="Restore"/> before it can send these signals to the process.
/// </remarks>
internal static class Signals
{
    /// <summary>The start of a command line that restores the signals, before the program; empty when the system does not support this.</summary>
    public static IReadOnlyList<string> Restore { get; } = CanRestore() ? ["env", "--default-signal=INT,HUP"] : [];

    private static bool CanRestore()
    {
        if (OperatingSystem.IsWindows()) return false;
        try
        {
            using var process = Process.Start(new ProcessStartInfo("env", ["--default-signal=INT,HUP", "true"]) { RedirectStandardError = true })!;
            process.WaitForExit();
            return process.ExitCode == 0;
        }
        catch (Win32Exception)
        {
            return false;
        }
    }
}
