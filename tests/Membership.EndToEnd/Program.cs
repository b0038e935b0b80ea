using Membership.EndToEnd.FailedCalls;
using Xunit.Runner.InProc.SystemConsole;

namespace Membership.EndToEnd;

/// <summary>Runs the tests, unless the arguments select the child process of a test.</summary>
internal static class Program
{
    public static Task<int> Main(string[] args) => args switch
    {
        [TracedProgram.Server or TracedProgram.Tool or TracedProgram.AgentFiles, ..] => TracedProgram.RunInChildAsync(args),
        _ => ConsoleRunner.Run(args),
    };
}
