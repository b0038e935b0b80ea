using Membership.Cli.Commands;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>Runs the tool within this process. If <c>MEMBERSHIP_TOOL</c> names another build, runs that program instead.</summary>
internal static class Tool
{
    public static CommandLine CommandLine { get; } = new(CommandList.All);

    public static Task<ToolRun> RunAsync(params string[] arguments) => RunAsync(new Dictionary<string, string>(), arguments);

    /// <summary>Runs the tool with only these environment variables. <c>XDG_CONFIG_HOME</c> names the folder for settings on every system.</summary>
    public static async Task<ToolRun> RunAsync(IReadOnlyDictionary<string, string> environment, params string[] arguments)
    {
        // The default limit of a request is too short for a busy machine.
        if ((environment.Count > 0 || arguments.Contains("--endpoints")) && !arguments.Contains("--timeout")) arguments = [.. arguments, "--timeout", "1m"];
        return ToolProcess.IsOtherBuild ? await ToolProcess.RunAsync(environment, arguments) : await RunHereAsync(environment, arguments, answer: null);
    }

    /// <summary>Runs the tool as a registry admin at a terminal, who gives this answer to a confirmation.</summary>
    public static Task<ToolRun> AnswerAsync(this RunningCluster cluster, bool answer, string words) => cluster.AnswerAsync(_ => answer, words);

    /// <summary>Runs the tool as a registry admin at a terminal. The function receives each question, and answers it.</summary>
    public static Task<ToolRun> AnswerAsync(this RunningCluster cluster, Func<string, bool> answer, string words) =>
        cluster.Replicas.AnswerAsync(answer, words);

    /// <inheritdoc cref="AnswerAsync(RunningCluster, Func{string, bool}, string)"/>
    public static Task<ToolRun> AnswerAsync(this ProcessCluster replicas, Func<string, bool> answer, string words) => RunHereAsync(
        new Dictionary<string, string>(),
        [.. words.Split(' '), "--endpoints", replicas.EndPoints, "--token-file", replicas.TokenFile, "--timeout", "1m"],
        answer);

    private static async Task<ToolRun> RunHereAsync(IReadOnlyDictionary<string, string> environment, string[] arguments, Func<string, bool>? answer)
    {
        using var output = new StringWriter { NewLine = "\n" };
        using var error = new StringWriter { NewLine = "\n" };
        using var limit = new CancellationTokenSource(2 * Wait.Limit);
        var settings = new Settings(environment.GetValueOrDefault, environment.GetValueOrDefault("XDG_CONFIG_HOME", AppContext.BaseDirectory));
        var exitCode = await Task.Run(() => CommandLine.RunAsync(arguments, new(output, error) { Answer = answer }, settings, output, limit.Token));
        Assert.False(limit.IsCancellationRequested, $"membership {string.Join(' ', arguments)} did not end.\n{output}{error}");
        return new(string.Join(' ', arguments), exitCode, $"{output}", $"{error}");
    }

    /// <summary>Runs the tool as an admin of the registry.</summary>
    public static Task<ToolRun> RunAsync(this ProcessCluster replicas, params string[] arguments) =>
        RunAsync([.. arguments, "--endpoints", replicas.EndPoints, "--token-file", replicas.TokenFile]);

    /// <summary>Makes a replica a voter, as soon as it is ready.</summary>
    public static Task<ToolRun> AddAsync(this ProcessCluster replicas, string id, params string[] more) =>
        RunUntilOkAsync(() => replicas.RunAsync(["cluster", "add", id, $"{replicas.PortsOf(id).Raft}", $"{replicas.PortsOf(id).Peer}", .. more]));

    /// <summary>Repeats a command until it succeeds or is refused. An election can interrupt it.</summary>
    public static Task<ToolRun> RunUntilDecidedAsync(Func<Task<ToolRun>> run) =>
        Wait.ForAsync(run, result => result.ExitCode is not (ExitCode.Unavailable or ExitCode.OutcomeUnknown), "a leader to decide");

    /// <summary>Repeats a command until it succeeds. A replica can refuse it while it starts, or during an election.</summary>
    public static Task<ToolRun> RunUntilOkAsync(Func<Task<ToolRun>> run) => Wait.ForAsync(run, result => result.ExitCode == ExitCode.Ok, "a successful run");

    /// <summary>
    /// Runs a command that ends only by its time limit. The first limit is short. On a busy machine it can end before the tool has tried a replica, so the
    /// limit grows until the result is as expected.
    /// </summary>
    public static Task<ToolRun> RunUntilLimitAsync(string[] arguments, Func<ToolRun, bool> isExpected)
    {
        var limitMs = 100;
        return Wait.ForAsync(() => RunAsync([.. arguments, "--timeout", $"{limitMs *= 2}ms"]), isExpected, "the expected failure");
    }
}
