using System.Text.Json;
using System.Text.Json.Nodes;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>Starts this program in a hidden mode, and sends commands to its <see cref="CommandLoop"/>.</summary>
internal static class HiddenMode
{
    private static string Assembly => typeof(HiddenMode).Assembly.Location;

    /// <summary>Starts a process without waiting until it is ready.</summary>
    public static ChildProcess Start(string mode, object plan) => Start(ArgumentsOf(mode, plan), runtimeConfig: null);

    /// <summary>Starts a process without waiting until it is ready.</summary>
    /// <param name="arguments">The result of <see cref="ArgumentsOf"/>.</param>
    /// <param name="runtimeConfig">A file from <see cref="WriteRuntimeDefaults"/>; null for the settings of this program.</param>
    public static ChildProcess Start(string[] arguments, string? runtimeConfig)
    {
        string[] program = runtimeConfig is null ? [Environment.ProcessPath!] : ["dotnet", "exec", "--runtimeconfig", runtimeConfig, Assembly];
        return ChildProcess.Start([.. program, .. arguments], endsWithInput: true, showsErrors: true);
    }

    public static string[] ArgumentsOf(string mode, object plan) => [mode, JsonSerializer.Serialize(plan)];

    /// <summary>Writes this program's configuration of the runtime without its settings into a folder, and returns the file.</summary>
    public static string WriteRuntimeDefaults(string folder)
    {
        var config = JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(Assembly, "runtimeconfig.json")))!;
        var file = Path.Combine(folder, "defaults.runtimeconfig.json");
        config["runtimeOptions"]!.AsObject().Remove("configProperties");
        File.WriteAllText(file, config.ToJsonString());
        return file;
    }

    /// <summary>Waits until the process reports that it is ready.</summary>
    public static Task<T> ReadyAsync<T>(this ChildProcess process) => ReadAsync<T>(process, command: null);

    /// <summary>Sends a command and returns its answer. Concurrent calls wait for one another.</summary>
    public static Task<T> AskAsync<T>(this ChildProcess process, string word, object? argument = null) =>
        ReadAsync<T>(process, $"{word} {JsonSerializer.Serialize(argument)}");

    /// <summary>Returns the resources that the process has used so far.</summary>
    public static ProcessUsage Usage(this ChildProcess process) => ProcessUsage.Of(process.Id);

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
