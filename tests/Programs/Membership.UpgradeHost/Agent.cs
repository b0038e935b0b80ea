using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.UpgradeHost;

/// <summary>One machine, whose key follows from its name. It keeps publishing <c>ROUND/COUNT</c>, and prints a JSON line when its view changes.</summary>
internal sealed class Agent : IAsyncDisposable
{
    private static readonly TimeSpan PublicationInterval = TimeSpan.FromSeconds(2);

    private readonly string _stateFile;
    private readonly NodeKey _key;
    private readonly MachineClient _client;
    private readonly Task _reporting;
    private int _publications;

    private Agent(string name, string joinKey, string folder, Uri[] hosts)
    {
        _stateFile = Path.Combine(folder, $"{name}.json");
        _key = NodeKey.FromSeed(SHA256.HashData(Encoding.UTF8.GetBytes(name)));
        var saved = File.Exists(_stateFile) ? MachineState.FromJson(File.ReadAllText(_stateFile)) : null;
        _client = new(_key, new() { Hosts = hosts, JoinKey = joinKey, SavedState = saved, RenewalIntervalMax = TimeSpan.FromSeconds(5) });
        _reporting = ReportAsync(name);
    }

    /// <summary>Obeys the input lines <c>start NAME JOIN_KEY</c> and <c>round NUMBER</c>. At the end of the input, the machines save their states.</summary>
    public static async Task<int> RunAllAsync(string folder, Uri[] hosts)
    {
        List<Agent> agents = [];
        var round = "0";
        var input = Task.Run(Console.ReadLine);
        while (true)
        {
            foreach (var agent in agents) agent.Publish(round);
            if (await Task.WhenAny(input, Task.Delay(PublicationInterval)) != input) continue;
            if (await input is not { } line) break;
            var words = line.Split(' ');

            // Each machine prefers another host, so that every restart interrupts some streams.
            var first = agents.Count % hosts.Length;
            if (words is ["start", var name, var joinKey]) agents.Add(new(name, joinKey, folder, [.. hosts[first..], .. hosts[..first]]));
            else round = words[1];
            input = Task.Run(Console.ReadLine);
        }

        foreach (var agent in agents) await agent.DisposeAsync();
        return 0;
    }

    public async ValueTask DisposeAsync()
    {
        await _client.DisposeAsync();
        await _reporting;
        await File.WriteAllTextAsync(_stateFile, _client.Current.ToJson());
        _key.Dispose();
    }

    private static int RoundOf(JsonElement peer) =>
        peer.GetProperty(MachineHost.Endpoint).GetString() is { } value ? int.Parse(value.Split('/')[0], CultureInfo.InvariantCulture) : 0;

    private void Publish(string round) => _client.Publish("me/endpoint", $"{round}/{++_publications}");

    private async Task ReportAsync(string name)
    {
        var last = "";
        await foreach (var state in _client.ReadChangesAsync())
        {
            var line = JsonSerializer.Serialize(new
            {
                Name = name,
                Node = state.Node?.Value,
                state.IsCurrent,
                Failure = state.Failure?.Message,
                Round = state.Peers.Values.Select(RoundOf).DefaultIfEmpty().Min(),
                Peers = state.Peers.Keys.Select(peer => peer.Value),
            });
            if (line != last) Console.WriteLine(line);
            last = line;
        }
    }
}
