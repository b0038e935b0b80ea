using System.Text.Json;

namespace Membership.Benchmarks.Infrastructure;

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
        _commands[word] = argument => act(JsonSerializer.Deserialize<TArgument>(argument, CommandJson.ForBuild)!);
        return this;
    }

    /// <summary>Reports that the process is ready, and runs commands until the input ends.</summary>
    public async Task RunAsync(object ready)
    {
        Say(Answer, ready);
        while (await ReadLineAsync() is { } line)
        {
            var blank = line.IndexOf(' ', StringComparison.Ordinal);
            try
            {
                Say(Answer, await _commands[line[..blank]](line[(blank + 1)..]));
            }
            catch (Exception e)
            {
                Say(Failure, e.ToString());
            }
        }
    }

    // Uses its own thread, because reading the standard input blocks, and the thread pool has only as many threads as cores.
    private static Task<string?> ReadLineAsync() =>
        Task.Factory.StartNew(Console.In.ReadLine, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);

    private static void Say(string mark, object answer)
    {
        Console.Out.WriteLine(mark + JsonSerializer.Serialize(answer, CommandJson.ForBuild));
        Console.Out.Flush();
    }
}
