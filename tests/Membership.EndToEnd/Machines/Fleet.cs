using Membership.Cli.Errors;
using Membership.EndToEnd.Infrastructure;
using Xunit;

namespace Membership.EndToEnd.Machines;

/// <summary>Processes of <c>membership-server</c> with the routes for machines, and the agents that connect to them.</summary>
internal sealed class Fleet : ProcessCluster
{
    public const string ClusterId = "fleet";

    private readonly Dictionary<string, int> _http;
    private readonly List<ChildProcess> _agents = [];

    public Fleet(params string[] ids)
        : base(ids)
    {
        _http = ids.ToDictionary(id => id, _ => LoopbackPorts.Take(1)[0].Port);
        var variables = new Dictionary<string, string> { ["HOME"] = Home };
        Launcher = launch => (launch with { Variables = variables }).Run(OtherBuild ?? ChildProcess.Built("membership-server"));
        Directory.CreateDirectory(Home);
        if (ids.Length == 1) Settings.Remove("--election-ms");
    }

    /// <summary>The home folder of the servers.</summary>
    public string Home => Path.Combine(Folder, "home");

    public string AllLogs => string.Join('\n', _agents.Select(agent => $"Agent {agent.Id}:\n{agent.Log}").Append(Logs));

    public string UrlOf(string id) => $"http://127.0.0.1:{_http[id]}/";

    public async Task StartAsync(params string[] settings)
    {
        foreach (var id in Ids) Start(id, ClusterId, Ids, ["--bootstrap", "--http", $"{_http[id]}", .. settings]);
        await AgreeAsync();
        foreach (var id in Ids) await LoggedAsync(id, "Machines can connect");
    }

    public ChildProcess StartAgent(string program, string name, string joinKey)
    {
        var agent = ReadmeAgents.Start(program, Directory.CreateDirectory(DataOf(name)).FullName, joinKey, Ids.Select(UrlOf));
        _agents.Add(agent);
        return agent;
    }

    /// <summary>Runs the CLI, and retries after an election.</summary>
    public async Task<ToolRun> CliAsync(string words)
    {
        var run = await Tool.RunUntilDecidedAsync(() => this.RunAsync(words.Split(' ')));
        Assert.True(run.ExitCode == ExitCode.Ok, $"{run}");
        return run;
    }

    /// <summary>Starts an action, and kills the leader while it is under way. A single server keeps running.</summary>
    public async Task<T> DuringFailoverAsync<T>(Func<Task<T>> act)
    {
        if (Ids.Count == 1) return await act();
        var leader = $"{(await AgreeAsync())[0].Leader}";
        var action = act();
        await Task.Delay(Random.Shared.Next(40));
        await KillAsync(leader);
        var result = await action;
        Restart(leader);
        return result;
    }

    /// <summary>Waits for the next line of an agent that contains a text.</summary>
    public async Task<string> ReadAsync(ChildProcess agent, string text, string? command = null)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        var line = agent.AskAsync(command, line => line.Contains(text, StringComparison.Ordinal), limit.Token);
        await ((Task)line).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return (line.IsCanceled ? null : await line) ?? throw new TimeoutException($"Agent {agent.Id} has not printed '{text}'.\n{AllLogs}");
    }

    /// <summary>Runs a command in <see cref="ReadmeAgents.WithCommands"/>, and returns the line that it prints.</summary>
    public async Task<string> AskAsync(ChildProcess agent, string command) => (await ReadAsync(agent, "> ", command))[2..];

    /// <summary>Waits until the state of <see cref="ReadmeAgents.WithCommands"/> contains a text.</summary>
    public Task<string> ShowsAsync(ChildProcess agent, string text) =>
        Wait.ForAsync(() => AskAsync(agent, "show"), state => state.Contains(text, StringComparison.Ordinal), text, () => AllLogs);

    public override async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_agents.Select(agent => agent.KillAsync()));
        await base.DisposeAsync();
    }
}
