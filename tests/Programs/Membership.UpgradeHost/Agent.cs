using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.UpgradeHost;

/// <summary>One machine, with a folder or a key from its name. It keeps publishing <c>ROUND/COUNT</c>, and prints a JSON line when its view changes.</summary>
internal sealed class Agent : IAsyncDisposable
{
    private static readonly TimeSpan PublicationInterval = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan RenewalInterval = TimeSpan.FromSeconds(5);

    private readonly Lock _gate = new();
    private readonly string _name;
    private readonly string _stateFile;
    private readonly NodeKey _key;
    private readonly MachineClient _client;
    private readonly Task _reporting;
    private MachineState? _reportedState;
    private string? _reportedLine;
    private int _publications;

    private Agent(string name, string joinKey, string folder, Uri[] hosts)
    {
        _name = name;
        _stateFile = Path.Combine(folder, $"{name}.json");
        _key = NodeKey.FromSeed(SHA256.HashData(Encoding.UTF8.GetBytes(name)));
        var saved = File.Exists(_stateFile) ? MachineState.FromJson(File.ReadAllText(_stateFile)) : null;
        if (name[^1] is '3' or '7') hosts = [.. hosts.Select(host => new Uri(host, MachineHost.CustomRoutes))];
        var options = new MachineClientOptions { Hosts = hosts, JoinKey = joinKey, RenewalIntervalMax = RenewalInterval, IdOfPeer = ReadId };
        var hasFolder = name[^1] % 2 == 0;
        if (!hasFolder) options.SavedState = saved;
        lock (_gate) _client = hasFolder ? new(Path.Combine(folder, name), options) : new(_key, options);
        _reporting = ReportChangesAsync();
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
            await ((Task)input).WaitAsync(PublicationInterval).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (!input.IsCompleted) continue;
            if (await input is not { } line) break;
            var words = line.Split(' ');
            if (words is ["start", var name, var joinKey]) agents.Add(new(name, joinKey, folder, hosts));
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

    // The custom route sends no networks.
    private static IEnumerable<string?> AddressesOf(JsonElement peer) => peer.TryGetProperty("networks", out var networks)
        ? networks.EnumerateArray().Where(shared => shared.TryGetProperty("address", out _)).Select(shared => shared.GetProperty("address").GetString())
        : [];

    private void Publish(string round) => _client.Publish("me/endpoint", $"{round}/{++_publications}");

    // ReadChangesAsync can skip a state. A dropped peer cannot return without this call, so no drop goes unreported.
    private NodeId ReadId(JsonElement peer)
    {
        Report();
        return new(peer.GetProperty("node").GetUInt32());
    }

    private async Task ReportChangesAsync()
    {
        await foreach (var _ in _client.ReadChangesAsync()) Report();
    }

    private void Report()
    {
        lock (_gate)
        {
            var state = _client.Current;
            if (ReferenceEquals(state, _reportedState)) return;
            var line = JsonSerializer.Serialize(new
            {
                Name = _name,
                Node = state.Node?.Value,
                Addresses = state.Networks.Where(own => own.Address is not null).ToDictionary(own => own.Network.Value, own => $"{own.Address}"),
                state.IsCurrent,
                Failure = state.Failure?.Message,
                Round = state.Peers.Values.Select(RoundOf).DefaultIfEmpty().Min(),
                Peers = state.Peers.Keys.Select(peer => peer.Value),
                PeerAddresses = state.Peers.Values.SelectMany(AddressesOf),
            });
            if (line != _reportedLine) Console.WriteLine(line);
            (_reportedState, _reportedLine) = (state, line);
        }
    }
}
