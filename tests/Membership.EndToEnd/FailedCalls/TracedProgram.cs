using System.Globalization;
using Membership.Cli.Commands;
using Membership.Cli.Infrastructure;
using Membership.Replication;
using Membership.Server.Hosting;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.EndToEnd.FailedCalls;

/// <summary>Runs the server or the tool as a process whose system calls the test answers.</summary>
internal static class TracedProgram
{
    public const string Server = "membership-server";
    public const string Tool = "membership";
    public const string AgentFiles = "agent-files";

    /// <summary>Runs the program that the first argument names. The first line of the output is the descriptor of the listener.</summary>
    public static async Task<int> RunInChildAsync(string[] args)
    {
        Console.WriteLine(Kernel.Intercept(Enum.GetValues<CallKind>().Cast<int>()));

        // The test must copy the descriptor before this process can end.
        Console.ReadLine();
        if (args[0] == AgentFiles) return AgentFlushTests.ChangeFiles(args[1]);
        if (args[0] == Tool) return (int)await new CommandLine(CommandList.All).RunAsync(args[1..]);
        return await ReplicaProgram.RunAsync(args[1..], services => services.Configure<MembershipReplicaOptions>(Shrink));
    }

    /// <summary>Runs a program until it ends or is stopped.</summary>
    /// <param name="command"><see cref="Server"/>, <see cref="Tool"/> or <see cref="AgentFiles"/>, and the arguments.</param>
    /// <param name="answer">Returns the error number for a call, or 0 to let the call run. Gets one call at a time.</param>
    /// <param name="started">Receives the process.</param>
    /// <param name="stop">Stops the process in an orderly way.</param>
    public static async Task<ChildProcess> RunAsync(string[] command, Func<SystemCall, int> answer, Action<ChildProcess> started, CancellationToken stop)
    {
        var host = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";
        var process = ChildProcess.Start([host, typeof(TracedProgram).Assembly.Location, .. command]);
        started(process);
        try
        {
            var line = await process.AskAsync(line: null, line => int.TryParse(line, out _), CancellationToken.None);
            var descriptor = int.Parse(line ?? throw new InvalidOperationException(process.Log), CultureInfo.InvariantCulture);
            using var listener = Kernel.CopyDescriptor(process.Id, descriptor);
            process.WriteLine("run");
            await using var stopper = stop.Register(() => process.DisposeAsync().AsTask());
            await Task.Factory.StartNew(AnswerAll, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
            await process.Exit;
            return process;

            void AnswerAll()
            {
                foreach (var call in Kernel.Listen(listener))
                {
                    try
                    {
                        Kernel.Answer(listener, call, answer(new(process.Id, call)));
                    }
                    catch (Exception e) when (e is IOException or UnauthorizedAccessException && !Kernel.IsWaiting(listener, call))
                    {
                        // The process has ended within the call.
                    }
                }
            }
        }
        finally
        {
            await process.KillAsync();
        }
    }

    // A few changes fill such a log file, so a short run creates, closes and deletes some.
    private static void Shrink(MembershipReplicaOptions options)
    {
        options.SegmentBytes = 128 << 10;
        options.FoundingPauseMs = 0;
    }
}
