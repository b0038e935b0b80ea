using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using System.Text.Json;
using System.Text.Json.Nodes;

namespace Membership.Benchmarks.Infrastructure;

/// <summary>A process of a benchmark: this program in a hidden mode, controlled by a <see cref="CommandLoop"/>.</summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromSeconds(10);

    private readonly string _name;
    private readonly Process _process;
    private readonly SemaphoreSlim _turn = new(1);

    private ChildProcess(string name, Process process)
    {
        _name = name;
        _process = process;
    }

    public int Id => _process.Id;

    private static string Assembly => typeof(ChildProcess).Assembly.Location;

    /// <summary>Starts the process without waiting until it is ready.</summary>
    /// <param name="name">The name in messages.</param>
    /// <param name="mode">The hidden mode.</param>
    /// <param name="plan">The argument, sent as JSON.</param>
    /// <param name="runtimeConfig">A file from <see cref="WriteRuntimeDefaults"/>; null for the settings of this program.</param>
    public static ChildProcess Start(string name, string mode, object plan, string? runtimeConfig = null)
    {
        string[] arguments = [mode, JsonSerializer.Serialize(plan)];
        var start = runtimeConfig is null
            ? new ProcessStartInfo(Environment.ProcessPath!, arguments)
            : new ProcessStartInfo("dotnet", ["exec", "--runtimeconfig", runtimeConfig, Assembly, .. arguments]);
        (start.RedirectStandardInput, start.RedirectStandardOutput) = (true, true);
        return new(name, Process.Start(start)!);
    }

    /// <summary>Writes this program's configuration of the runtime without its settings into a folder, and returns the file.</summary>
    public static string WriteRuntimeDefaults(string folder)
    {
        var (config, file) = (JsonNode.Parse(File.ReadAllText(Path.ChangeExtension(Assembly, "runtimeconfig.json")))!, Path.Combine(folder, "defaults.runtimeconfig.json"));
        config["runtimeOptions"]!.AsObject().Remove("configProperties");
        File.WriteAllText(file, config.ToJsonString());
        return file;
    }

    /// <summary>Waits until the process reports that it is ready.</summary>
    public Task<T> ReadyAsync<T>() => ReadAsync<T>();

    /// <summary>Sends a command and returns its answer. Concurrent calls wait for one another.</summary>
    public async Task<T> AskAsync<T>(string word, object? argument = null)
    {
        await _turn.WaitAsync();
        try
        {
            await _process.StandardInput.WriteLineAsync($"{word} {JsonSerializer.Serialize(argument)}");
            await _process.StandardInput.FlushAsync();
            return await ReadAsync<T>();
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Returns the resources that the process has used so far.</summary>
    public ProcessUsage Usage() => ProcessUsage.Of(_process.Id);

    /// <summary>Kills the process with SIGKILL.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await _process.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (!_process.HasExited)
        {
            _process.StandardInput.Close();
            using var limit = new CancellationTokenSource(StopLimit);
            await _process.WaitForExitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!_process.HasExited) await KillAsync();
        }

        _process.Dispose();
        _turn.Dispose();
    }

    private async Task<T> ReadAsync<T>()
    {
        while (await _process.StandardOutput.ReadLineAsync() is { } line)
        {
            if (line.StartsWith(CommandLoop.Answer, StringComparison.Ordinal))
                return JsonSerializer.Deserialize<T>(line[CommandLoop.Answer.Length..])!;
            if (line.StartsWith(CommandLoop.Failure, StringComparison.Ordinal))
                throw new InvalidOperationException($"{_name}: {JsonSerializer.Deserialize<string>(line[CommandLoop.Failure.Length..])}");
            Console.Error.WriteLine($"{_name}: {line}");
        }

        throw new InvalidOperationException($"{_name} ended.");
    }
}

/// <summary>
/// Reads commands for a benchmark process. Each command is a line with a word and a JSON argument, and its answer is a line of JSON. The process ends
/// with its input, so it never outlives the process that started it.
/// </summary>
internal sealed class CommandLoop
{
    /// <summary>The prefix of an answer.</summary>
    public const string Answer = "= ";

    /// <summary>The prefix of a failure.</summary>
    public const string Failure = "! ";

    private readonly Dictionary<string, Func<string, Task<object>>> _commands = new(StringComparer.Ordinal);

    /// <summary>Adds a command.</summary>
    public CommandLoop On<TArgument>(string word, Func<TArgument, Task<object>> act)
    {
        _commands[word] = argument => act(JsonSerializer.Deserialize<TArgument>(argument)!);
        return this;
    }

    /// <summary>Reports that the process is ready, and runs commands until the input ends.</summary>
    public async Task RunAsync(object ready)
    {
        Say(Answer, JsonSerializer.Serialize(ready));
        while (await ReadLineAsync() is { } line)
        {
            var blank = line.IndexOf(' ', StringComparison.Ordinal);
            try
            {
                Say(Answer, JsonSerializer.Serialize(await _commands[line[..blank]](line[(blank + 1)..])));
            }
            catch (Exception e)
            {
                Say(Failure, JsonSerializer.Serialize(e.ToString()));
            }
        }
    }

    // Uses its own thread, because reading the standard input blocks, and the thread pool has only as many threads as cores.
    private static Task<string?> ReadLineAsync() =>
        Task.Factory.StartNew(Console.In.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static void Say(string mark, string text)
    {
        Console.Out.WriteLine(mark + text);
        Console.Out.Flush();
    }
}

/// <summary>Returns loopback ports that are free at the moment.</summary>
internal static class FreePorts
{
    public static int[] Take(int count)
    {
        var listeners = Enumerable.Range(0, count).Select(_ => new TcpListener(IPAddress.Loopback, 0)).ToArray();
        foreach (var listener in listeners) listener.Start();
        var ports = listeners.Select(listener => ((IPEndPoint)listener.LocalEndpoint).Port).ToArray();
        foreach (var listener in listeners) listener.Stop();
        return ports;
    }
}
