using System.Net;
using System.Net.Sockets;

namespace Membership.TestSupport;

/// <summary>A loopback port that refuses connections. It stays bound until it is disposed, so no other program can listen there.</summary>
internal sealed class ClosedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
    private readonly Socket? _peer;

    public ClosedPort()
    {
        _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        if (!OperatingSystem.IsMacOS()) return;

        // macOS silently drops connection attempts to a socket that is only bound. It refuses them once the socket is connected elsewhere.
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        _socket.Connect(listener.LocalEndpoint);
        _peer = listener.AcceptSocket();
    }

    public IPEndPoint EndPoint => (IPEndPoint)_socket.LocalEndPoint!;

    public override string ToString() => $"{EndPoint}";

    public void Dispose()
    {
        _peer?.Dispose();
        _socket.Dispose();
    }
}
