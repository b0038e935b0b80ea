using System.Text.Json;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>Starts this program in a hidden mode, and sends commands to its <see cref="CommandLoop"/>.</summary>
internal static class HiddenMode
{
    /// <summary>Starts a process without waiting until it is ready.</summary>
    public static ChildProcess Start(string mode, object plan) =>
        ChildProcess.Start([Environment.ProcessPath!, .. ArgumentsOf(mode, plan)], endsWithInput: true, showsErrors: true);

    public static string[] ArgumentsOf(string mode, object plan) => [mode, JsonSerializer.Serialize(plan)];

    /// <summary>Waits until the process reports that it is ready.</summary>
    public static Task<T> ReadyAsync<T>(this ChildProcess process) => ReadAsync<T>(process, command: null);

    /// <summary>Sends a command and returns its answer. Concurrent calls wait for one another.</summary>
    public static Task<T> AskAsync<T>(this ChildProcess process, string word, object? argument = null) =>
        ReadAsync<T>(process, $"{word} {JsonSerializer.Serialize(argument)}");

    /// <summary>Returns the processor time that the process has used so far.</summary>
    public static double CpuSeconds(this ChildProcess process) => ProcessUsage.CpuSecondsOf(process.Id);

    private static async Task<T> ReadAsync<T>(ChildProcess process, string? command)
    {
        var answer = await process.AskAsync(command, IsAnswer) ?? throw new InvalidOperationException($"Process {process.Id} has ended.");
        return JsonSerializer.Deserialize<T>(answer[CommandLoop.Answer.Length..])!;

        bool IsAnswer(string line)
        {
            if (line.StartsWith(CommandLoop.Answer, StringComparison.Ordinal)) return true;
            if (line.StartsWith(CommandLoop.Failure, StringComparison.Ordinal))
                throw new InvalidOperationException($"Process {process.Id}: {JsonSerializer.Deserialize<string>(line[CommandLoop.Failure.Length..])}");
            Console.Error.WriteLine($"Process {process.Id}: {line}");
            return false;
        }
    }
}
