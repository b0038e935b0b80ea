using System.Diagnostics;
using System.Text.Json;
using Membership.Benchmarks.Infrastructure;
using Membership.Benchmarks.Reporting;

namespace Membership.Benchmarks.Connected;

/// <summary>The clients of one system, in processes of their own.</summary>
internal sealed class ConnectedFleet(string system, IConnectedServers servers, CertificateFolder tls) : IAsyncDisposable
{
    public static readonly TimeSpan RecoveryMax = TimeSpan.FromMinutes(10);

    // A client can have a connection to each server.
    private const int GroupsPerProcess = 300;
    private const int StartingMax = 200;

    private static readonly TimeSpan PollPause = TimeSpan.FromSeconds(1);

    // The clients trade memory for CPU time, so that the servers set the pace.
    private static readonly Dictionary<string, string> RareCollections = new()
    {
        ["DOTNET_GCgen0size"] = "0x20000000", ["DOTNET_gcConcurrent"] = "0", ["DOTNET_TieredPGO"] = "0",
    };

    private readonly List<ChildProcess> _processes = [];

    public int Groups { get; private set; }

    public double ServerSeconds => servers.ProcessIds.Sum(ProcessUsage.CpuSecondsOf);

    public long ServerBytes => servers.ProcessIds.Sum(ProcessUsage.ResidentBytesOf);

    /// <summary>Starts the clients as fast as they become current.</summary>
    public async Task StartAsync(int clients)
    {
        for (; Groups < clients / ConnectedClient.GroupSize; Groups++)
        {
            if (Groups % GroupsPerProcess == 0) await AddProcessAsync();
            var waiting = await _processes[^1].AskAsync<int>("start", new ClientsProcess.NewGroup(Groups, await servers.AddGroupAsync()));
            if (waiting > StartingMax) await Wait.ForAsync(() => _processes[^1].AskAsync<int>("waiting"), count => count <= StartingMax, "new clients");
        }

        await WaitUntilCurrentAsync();
    }

    /// <summary>Returns the milliseconds from the call that removes a member until all clients of its group know.</summary>
    public async Task<double> TimeRemovalAsync(int group)
    {
        var process = _processes[group / GroupsPerProcess];
        var remove = await servers.AddMemberAsync(group);
        await process.AskAsync<long>("peers", new ClientsProcess.Expected(group, ConnectedClient.GroupSize));
        await Task.Delay(Random.Shared.Next(100, 300));
        var start = Stopwatch.GetTimestamp();
        await remove();
        var end = await process.AskAsync<long>("peers", new ClientsProcess.Expected(group, ConnectedClient.GroupSize - 1));
        return Stopwatch.GetElapsedTime(start, end).TotalMilliseconds;
    }

    /// <summary>Causes a fault, and waits until every client is current again.</summary>
    /// <param name="name">The fault, for the report.</param>
    /// <param name="fault">Returns the timestamp from which the recovery is counted.</param>
    /// <exception cref="TimeoutException">The fleet did not recover.</exception>
    public async Task<Recovery> RecoverAsync(string name, Func<Task<long>> fault)
    {
        await ReportFailuresAsync();
        var (before, clientSeconds) = (await ReadStatesAsync(), ClientSeconds());
        var start = await fault();
        await WaitUntilCurrentAsync();
        var recovery = new Recovery(before, await ReadStatesAsync(), start);
        var times = recovery.Seconds;
        Console.WriteLine($"{system}, {name}: 99 % back after {times.Percentile(99):0.0} s, all after {times.Max:0.0} s, "
            + $"with {recovery.Connections:0.00} connections and {recovery.Handshakes(_ => true):0.00} handshakes per client, "
            + $"and {ClientSeconds() - clientSeconds:0} s of the clients' CPU");
        await ReportFailuresAsync();
        return recovery;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var process in _processes) await process.KillAsync();
    }

    private double ClientSeconds() => _processes.Sum(process => process.CpuSeconds());

    private async Task AddProcessAsync()
    {
        var plan = JsonSerializer.Serialize(new ClientsProcess.Plan(servers is EtcdServers, servers.ClientPorts, tls));
        string[] command = [.. Cores.OfClients, Environment.ProcessPath!, ClientsProcess.Mode, plan];
        _processes.Add(ChildProcess.Start(command, RareCollections, endsWithInput: true, showsErrors: true));
        await _processes[^1].ReadyAsync<bool>();
    }

    // A client needs a moment to notice a fault, so one quiet poll is not enough.
    private async Task WaitUntilCurrentAsync()
    {
        var clock = Stopwatch.StartNew();
        for (var quietPolls = 0; quietPolls < 5; await Task.Delay(PollPause))
        {
            var waiting = (await AskAllAsync<int>("waiting")).Sum();
            quietPolls = waiting == 0 ? quietPolls + 1 : 0;
            if (clock.Elapsed < RecoveryMax) continue;
            await ReportFailuresAsync();
            throw new TimeoutException($"{waiting} clients are not current after {RecoveryMax.TotalMinutes} minutes.");
        }
    }

    private async Task ReportFailuresAsync()
    {
        var failures = (await AskAllAsync<Dictionary<string, int>>("failures")).SelectMany(counts => counts);
        var totals = failures.AggregateBy(failure => failure.Key, 0, (sum, failure) => sum + failure.Value);
        foreach (var (text, count) in totals.OrderByDescending(total => total.Value).Take(8)) Console.Error.WriteLine($"  {count} times: {text}");
    }

    private async Task<ClientState[]> ReadStatesAsync() => [.. (await AskAllAsync<ClientState[]>("states")).SelectMany(states => states)];

    private Task<T[]> AskAllAsync<T>(string word) => Task.WhenAll(_processes.Select(process => process.AskAsync<T>(word)));
}

/// <summary>The clients before a fault and after their recovery.</summary>
internal sealed record Recovery(ClientState[] Before, ClientState[] After, long Start)
{
    public Spread Seconds => new(After.Select(client => client.SecondsAfter(Start)));

    public double Connections => Select(_ => true).Average(client => client.After.Connections - client.Before.Connections);

    /// <summary>Returns the mean number of handshakes of the clients that were selected before the fault.</summary>
    public double Handshakes(Func<ClientState, bool> selects) => Select(selects).Average(client => client.After.Handshakes - client.Before.Handshakes);

    /// <summary>Counts the clients that lost their watch at a server other than this one. A machine can return to that just before its crash.</summary>
    public int InterruptedBeside(int port) =>
        Select(client => client.Port != port).Count(client => client.After.CurrentAt != client.Before.CurrentAt && client.After.LostPort != port);

    private IEnumerable<(ClientState Before, ClientState After)> Select(Func<ClientState, bool> selects) =>
        Before.Zip(After).Where(client => selects(client.First));
}
