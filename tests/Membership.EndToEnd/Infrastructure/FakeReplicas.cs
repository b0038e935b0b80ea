using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;
using System.Text;
using System.Text.Json;

namespace Membership.EndToEnd.Infrastructure;

/// <summary>Accepts connections and requests, but never answers.</summary>
internal sealed class SilentReplica : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly List<TcpClient> _clients = [];
    private readonly TaskCompletionSource _asked = new();
    private readonly Task _accepting;

    public SilentReplica()
    {
        _listener.Start();
        _accepting = AcceptAsync();
    }

    public EndPoint EndPoint => _listener.LocalEndpoint;

    /// <summary>Completes when the first request arrives.</summary>
    public Task Asked => _asked.Task;

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _accepting;
        _clients.ForEach(client => client.Dispose());
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                var client = await _listener.AcceptTcpClientAsync();
                _clients.Add(client);
                if (await client.GetStream().ReadAsync(new byte[1]) > 0) _asked.TrySetResult();
            }
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException)
        {
            // The listener is stopped.
        }
    }
}

/// <summary>Ignores the first request for its status, as a busy replica does, and answers the second one.</summary>
internal sealed class BusyReplica : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _serving;

    public BusyReplica()
    {
        _listener.Start();
        _serving = ServeAsync();
    }

    public EndPoint EndPoint => _listener.LocalEndpoint;

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _serving;
    }

    private async Task ServeAsync()
    {
        try
        {
            using var client = await _listener.AcceptTcpClientAsync();
            await using var stream = client.GetStream();
            await ReadCallAsync(stream);
            var call = await ReadCallAsync(stream);
            var answer = Encoding.UTF8.GetBytes(
                $$"""{"type":"status_ok","revision":1,"cluster":"busy","replica":"late","leader":"late","term":1,"commit":1,"applied":1,"digest":"","lag":0,"version":1,"call":{{call}}}""");
            var length = new byte[4];
            BinaryPrimitives.WriteInt32BigEndian(length, answer.Length);
            await stream.WriteAsync((byte[])[.. length, .. answer]);
            await stream.CopyToAsync(Stream.Null);
        }
        catch (Exception e) when (e is SocketException or IOException or ObjectDisposedException)
        {
            // The test has ended.
        }
    }

    private static async Task<ulong> ReadCallAsync(NetworkStream stream)
    {
        var length = new byte[4];
        await stream.ReadExactlyAsync(length);
        var request = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
        await stream.ReadExactlyAsync(request);
        using var json = JsonDocument.Parse(request);
        return json.RootElement.GetProperty("call").GetUInt64();
    }
}

/// <summary>Relays one connection to a replica. It misspells a field of the requests, so the replica rejects that field as an earlier release would.</summary>
internal sealed class FormerReplica : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly Task _serving;

    public FormerReplica(IPEndPoint replica, string unknownField)
    {
        _listener.Start();
        _serving = RelayAsync(replica, unknownField);
    }

    public EndPoint EndPoint => _listener.LocalEndpoint;

    public async ValueTask DisposeAsync()
    {
        _listener.Stop();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task RelayAsync(IPEndPoint replica, string field)
    {
        using var client = await _listener.AcceptTcpClientAsync();
        using var server = new TcpClient();
        await server.ConnectAsync(replica);
        _ = server.GetStream().CopyToAsync(client.GetStream());
        var length = new byte[4];
        while (await client.GetStream().ReadAtLeastAsync(length, length.Length, throwOnEndOfStream: false) == length.Length)
        {
            var request = new byte[BinaryPrimitives.ReadInt32BigEndian(length)];
            await client.GetStream().ReadExactlyAsync(request);
            if (request.AsSpan().IndexOf(Encoding.UTF8.GetBytes(field)) is >= 0 and var at) request.AsSpan(at, field.Length).Fill((byte)'x');
            await server.GetStream().WriteAsync((byte[])[.. length, .. request]);
        }
    }
}
