using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Browser.Tests;

/// <summary>The machines of one test, each with a running <see cref="MachineClient"/>.</summary>
internal sealed class Agents(Uri host, TimeProvider? time = null) : IAsyncDisposable
{
    private readonly List<MachineClient> _clients = [];
    private readonly List<NodeKey> _keys = [];

    /// <summary>Starts a machine, and waits until it has the status.</summary>
    public Task<Agent> StartAsync(string hostName, string joinKey, MachineStatus status = MachineStatus.Member)
    {
        _keys.Add(NodeKey.Create(new byte[32]));
        return StartAsync(_keys[^1], hostName, joinKey, status);
    }

    /// <summary>Starts a stopped machine again, with its key pair.</summary>
    public Task<Agent> RestartAsync(Agent stopped, string hostName, string joinKey, MachineStatus status) => StartAsync(stopped.Key, hostName, joinKey, status);

    public async ValueTask DisposeAsync()
    {
        foreach (var client in _clients) await client.DisposeAsync();
        foreach (var key in _keys) key.Dispose();
    }

    private async Task<Agent> StartAsync(NodeKey key, string hostName, string joinKey, MachineStatus status)
    {
        var client = new MachineClient(key, new() { Hosts = [host], JoinKey = joinKey, HostName = hostName, TimeProvider = time ?? TimeProvider.System });
        _clients.Add(client);
        await Wait.UntilAsync(() => client.Current is { Node: not null, Networks: [_, ..] } state && state.Status == status, $"{hostName} to be {status}");
        return new(client, key, client.Current.Node!.Value, $"{client.Current.Networks[0].Address}");
    }
}

/// <summary>A machine, with the IP address that it had in its first network when it started.</summary>
internal sealed record Agent(MachineClient Client, NodeKey Key, NodeId Node, string Address);
