using Membership.Cluster.Tests.Faults;
using Membership.Cluster.Tests.Support;
using Xunit.Runner.InProc.SystemConsole;

namespace Membership.Cluster.Tests;

/// <summary>Runs the tests, unless the arguments select the fault harness or the child process of a test.</summary>
internal static class Program
{
    public static Task<int> Main(string[] args) => args switch
    {
        [NightlyRun.Argument, .. var rest] => NightlyRun.RunAsync(rest),
        [OwnProcess.Argument, var type, var method] => OwnProcess.CallAsync(type, method),
        _ => ConsoleRunner.Run(args),
    };
}
