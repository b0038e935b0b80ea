using System.Net;
using System.Net.Sockets;
using System.Text;

namespace Membership.Registry.Tests.Manual;

/// <summary>Relays the connections of one machine to a server, until that machine loses power: the server's connections then stay open and silent.</summary>
internal sealed class SilentRelay : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly TaskCompletionSource _silence = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _disposed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly IPEndPoint _server;
    private volatile byte[]? _lastWords;

    public SilentRelay(IPEndPoint server)
    {
        _server = server;
        _listener.Start();
        EndPoint = (IPEndPoint)_listener.LocalEndpoint;
        _ = AcceptAsync();
    }

    public IPEndPoint EndPoint { get; }

    /// <summary>Returns when the machine has sent this text. The server gets the text, and nothing after it.</summary>
    public Task GoSilentAfterAsync(string text)
    {
        _lastWords = Encoding.UTF8.GetBytes(text);
        return _silence.Task.WaitAsync(Wait.Limit);
    }

    public void Dispose()
    {
        _listener.Dispose();
        _disposed.TrySetResult();
    }

    // The disposal of the listener ends the loop.
    private async Task AcceptAsync()
    {
        while (true) _ = RelayAsync(await _listener.AcceptSocketAsync());
    }

    private async Task RelayAsync(Socket accepted)
    {
        using var client = accepted;
        if (_silence.Task.IsCompleted) return;
        using var server = new Socket(_server.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        client.NoDelay = true;
        await server.ConnectAsync(_server);
        await Task.WhenAny(PassAsync(client, server), PassAsync(server, client), _disposed.Task);
        if (_silence.Task.IsCompleted) await _disposed.Task;
    }

    private async Task PassAsync(Socket from, Socket to)
    {
        var buffer = new byte[64 * 1024];
        while (await from.ReceiveAsync(buffer) is > 0 and var count && !_silence.Task.IsCompleted)
        {
            if (_lastWords is { } words && buffer.AsSpan(0, count).IndexOf(words) >= 0) _silence.TrySetResult();
            await to.SendAsync(buffer.AsMemory(0, count));
        }
    }
}
