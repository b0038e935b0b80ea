using Membership.Tests.State;
using Xunit.Runner.InProc.SystemConsole;

namespace Membership.Tests;

/// <summary>Runs the tests, unless the arguments select the child process of a test.</summary>
internal static class Program
{
    public static Task<int> Main(string[] args) => args switch
    {
        [OtherProcessTests.Argument] => OtherProcessTests.PrintFingerprintAsync(),
        _ => ConsoleRunner.Run(args),
    };
}
