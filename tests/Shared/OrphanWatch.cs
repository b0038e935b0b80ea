using System.Runtime.InteropServices;
using Membership.TestSupport;
using Xunit;

[assembly: AssemblyFixture(typeof(OrphanWatch))]

namespace Membership.TestSupport;

/// <summary>
/// Exits when the parent process is gone. The tests run in a child of the test host, and <c>--blame-hang-timeout</c> kills only the host, so a hung
/// test would otherwise keep running during the later CI steps.
/// </summary>
public sealed class OrphanWatch
{
    public OrphanWatch()
    {
        if (!OperatingSystem.IsWindows()) new Thread(Watch) { IsBackground = true }.Start();
    }

    private static void Watch()
    {
        var parent = GetParentId();
        while (GetParentId() == parent) Thread.Sleep(TimeSpan.FromSeconds(1));
        Environment.Exit(1);
    }

    [DllImport("libc", EntryPoint = "getppid")]
    private static extern int GetParentId();
}
