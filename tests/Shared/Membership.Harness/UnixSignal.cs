using System.Runtime.InteropServices;

namespace Membership.Harness;

/// <summary>Signals, with their numbers on Linux.</summary>
public enum UnixSignal
{
    HangUp = 1,
    Interrupt = 2,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

/// <summary>Sends signals without the program <c>kill</c>, which small systems do not have.</summary>
public static class UnixSignals
{
    /// <summary>Sends the signal. Does nothing when the process has ended.</summary>
    public static void SendTo(this UnixSignal signal, int processId) => _ = Kill(processId, signal switch
    {
        // macOS and the BSDs have other numbers for these two.
        UnixSignal.Continue when !OperatingSystem.IsLinux() => 19,
        UnixSignal.Stop when !OperatingSystem.IsLinux() => 17,
        _ => (int)signal,
    });

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int processId, int signal);
}
