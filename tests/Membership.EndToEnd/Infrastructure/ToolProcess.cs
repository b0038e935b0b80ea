using System.Diagnostics;
using System.Text;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>Runs the tool as a process: the one that was built with the tests, or the program in <c>MEMBERSHIP_TOOL</c>.</summary>
internal static class ToolProcess
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(2);

    private static readonly string? Other = Environment.GetEnvironmentVariable("MEMBERSHIP_TOOL") is { Length: > 0 } other ? other : null;

    private static readonly string[] Program = Other is null
        ? [Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet", typeof(CommandLine).Assembly.Location]
        : [Other];

    /// <summary>True when <c>MEMBERSHIP_TOOL</c> names the program.</summary>
    public static bool IsOtherBuild => Other is not null;

    public static async Task<ToolRun> RunAsync(IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        using var process = Start(environment, Program, arguments);
        return await EndAsync(process, arguments);
    }

    /// <summary>Starts the tool so that it receives interrupts.</summary>
    public static Process Start(params string[] arguments) => Start(new Dictionary<string, string>(), [.. Signals.Restore, .. Program], arguments);

    /// <summary>Starts the tool by a line of a shell. In the line, <c>"$@"</c> is the tool with its arguments.</summary>
    public static Process StartInShell(string line, params string[] arguments) =>
        Start(new Dictionary<string, string>(), ["sh", "-c", line, "sh", .. Program], arguments);

    /// <summary>Runs the tool at a terminal, and types an answer when it asks a question.</summary>
    /// <returns>The exit code, and the text on the terminal.</returns>
    public static Task<(int ExitCode, string Shown)> AnswerAsync(string question, string answer, params string[] arguments) =>
        AnswerInShellAsync("TOOL", question, answer, arguments);

    /// <summary>Runs a line of a shell at a terminal, and types an answer. In the line, <c>TOOL</c> is the tool with its arguments.</summary>
    public static async Task<(int ExitCode, string Shown)> AnswerInShellAsync(string line, string question, string answer, params string[] arguments)
    {
        var command = line.Replace("TOOL", string.Join(' ', Program.Concat(arguments).Select(word => $"'{word}'")), StringComparison.Ordinal);
        string[] terminal = [.. Signals.Restore, "script", "-qefc", command, "/dev/null"];
        using var process = Process.Start(new ProcessStartInfo(terminal[0], terminal[1..]) { RedirectStandardInput = true, RedirectStandardOutput = true })!;
        using var limit = new CancellationTokenSource(Limit);
        try
        {
            var (shown, part) = (new StringBuilder(), new char[1024]);
            for (var isAnswered = false; await process.StandardOutput.ReadAsync(part, limit.Token) is > 0 and var length;)
            {
                shown.Append(part, 0, length);
                if (isAnswered || !shown.ToString().Contains(question, StringComparison.Ordinal)) continue;
                await process.StandardInput.WriteAsync(answer.AsMemory(), limit.Token);
                await process.StandardInput.FlushAsync(limit.Token);
                isAnswered = true;
            }

            await process.WaitForExitAsync(limit.Token);
            return (process.ExitCode, shown.ToString());
        }
        finally
        {
            if (!process.HasExited) process.Kill();
        }
    }

    /// <summary>Waits until the tool has ended.</summary>
    public static async Task<ToolRun> EndAsync(Process process, params string[] arguments)
    {
        using var limit = new CancellationTokenSource(Limit);
        var (output, error) = (process.StandardOutput.ReadToEndAsync(limit.Token), process.StandardError.ReadToEndAsync(limit.Token));
        try
        {
            await process.WaitForExitAsync(limit.Token);
            return new(string.Join(' ', arguments), (ExitCode)process.ExitCode, await output, await error);
        }
        finally
        {
            if (!process.HasExited) process.Kill();
        }
    }

    private static Process Start(IReadOnlyDictionary<string, string> environment, string[] program, string[] arguments)
    {
        var start = new ProcessStartInfo(program[0], [.. program[1..], .. arguments])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        };
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("MEMBERSHIP_", StringComparison.Ordinal)).ToList())
            start.Environment.Remove(name);
        foreach (var (name, value) in environment) start.Environment[name] = value;
        var process = Process.Start(start)!;
        process.StandardInput.Close();
        return process;
    }
}
