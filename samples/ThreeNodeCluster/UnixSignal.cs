using System.Runtime.InteropServices;

namespace ThreeNodeCluster;

/// <summary>Signals with the same number on all Unix systems.</summary>
internal enum UnixSignal
{
    HangUp = 1,
    Interrupt = 2,
    Terminate = 15,
}

/// <summary>Sends signals without the program <c>kill</c>, which small systems do not have.</summary>
internal static class UnixSignals
{
    /// <summary>Sends the signal. Does nothing when the process has ended.</summary>
    public static void SendTo(this UnixSignal signal, int processId) => _ = Kill(processId, (int)signal);

    [DllImport("libc", EntryPoint = "kill")]
    private static extern int Kill(int processId, int signal);
}
