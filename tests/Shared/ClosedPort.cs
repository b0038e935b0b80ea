using System.Net;
using System.Net.Sockets;

namespace Membership.TestSupport;

/// <summary>A loopback port that refuses connections. It stays bound until it is disposed, so no other program can listen there.</summary>
internal sealed class ClosedPort : IDisposable
{
    private readonly Socket _socket = new(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);

    public ClosedPort() => _socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));

    public IPEndPoint EndPoint => (IPEndPoint)_socket.LocalEndPoint!;

    public override string ToString() => $"{EndPoint}";

    public void Dispose() => _socket.Dispose();
}
