using System.Buffers.Binary;
using System.Net;
using System.Net.Sockets;

namespace Membership.Registry.Tests.Limiting;

/// <summary>A host's own TCP endpoint on loopback. It uses only the public handlers, and has no limit of its own.</summary>
internal sealed class OwnEndpoint : IDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly RegistryHandlers _handlers;

    public OwnEndpoint(RegistryHandlers handlers)
    {
        _handlers = handlers;
        _listener.Start();
        _ = Task.Run(() => IgnoreEndAsync(AcceptAsync()));
    }

    public IPEndPoint EndPoint => (IPEndPoint)_listener.LocalEndpoint;

    public void Dispose() => _listener.Dispose();

    private static async Task IgnoreEndAsync(Task serving)
    {
        try
        {
            await serving;
        }
        catch (Exception e) when (e is IOException or SocketException or InvalidOperationException)
        {
            // The client has disconnected, or the listener is disposed.
        }
    }

    private async Task AcceptAsync()
    {
        while (true) _ = IgnoreEndAsync(ServeAsync(await _listener.AcceptSocketAsync()));
    }

    private async Task ServeAsync(Socket socket)
    {
        await using var stream = new NetworkStream(socket, ownsSocket: true);
        socket.NoDelay = true;
        var source = new RequestSource(((IPEndPoint)socket.RemoteEndPoint!).Address, IsEncrypted: false);
        var head = new byte[4];
        while (await stream.ReadAtLeastAsync(head, head.Length, throwOnEndOfStream: false) == head.Length)
        {
            var message = new byte[BinaryPrimitives.ReadInt32BigEndian(head)];
            await stream.ReadExactlyAsync(message);
            var answer = await _handlers.HandleAsync(message, source);
            BinaryPrimitives.WriteInt32BigEndian(head, answer.Content.Length);
            await stream.WriteAsync((byte[])[.. head, .. answer.Content.Span]);
            if (answer.CloseAfter) return;
        }
    }
}
