using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.Transport;

/// <summary>Connections by host name, with a scripted name server.</summary>
public sealed class HostConnectorTests : IDisposable
{
    private const string Host = "r1.example";

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<string> _problems = [];
    private readonly HostConnector _connector;
    private Func<IPAddress[]> _lookUp = () => [IPAddress.Loopback];

    public HostConnectorTests()
    {
        _listener.Start();
        _connector = new(_ => Volatile.Read(ref _lookUp)());
        _connector.Troubled += (host, _) => _problems.Enqueue(host);
    }

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task Every_address_of_a_name_is_tried()
    {
        _lookUp = () => [IPAddress.IPv6Loopback, IPAddress.Loopback];
        await ConnectAsync();
    }

    [Fact]
    public async Task The_last_known_address_is_used_while_the_name_server_fails()
    {
        await ConnectAsync();
        _lookUp = () => throw new SocketException((int)SocketError.TryAgain);
        await ConnectAsync();
        await Wait.UntilAsync(() => _problems.Contains(Host), "the report");
    }

    [Fact]
    public async Task A_silent_name_server_delays_no_connection()
    {
        await ConnectAsync();
        var answer = new TaskCompletionSource<IPAddress[]>();
        _lookUp = () => answer.Task.Result;
        for (var i = 0; i < 3; i++) await ConnectAsync();
        answer.SetResult([IPAddress.Loopback]);
    }

    [Fact]
    public async Task An_unknown_name_is_named_in_the_error()
    {
        _lookUp = () => throw new SocketException((int)SocketError.HostNotFound);
        Assert.Contains(Host, (await Assert.ThrowsAsync<SocketException>(ConnectAsync)).Message, StringComparison.Ordinal);
    }

    private async Task ConnectAsync()
    {
        using var socket = await _connector.ConnectAsync(Host, ((IPEndPoint)_listener.LocalEndpoint).Port, default).WaitAsync(Wait.Limit);
        using var accepted = await _listener.AcceptSocketAsync();
        Assert.Equal(((IPEndPoint)socket.LocalEndPoint!).Port, ((IPEndPoint)accepted.RemoteEndPoint!).Port);
    }
}
