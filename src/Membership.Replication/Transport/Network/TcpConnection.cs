using System.Net;
using System.Net.Sockets;

namespace Membership.Replication.Transport;

/// <summary>A connection of <see cref="TcpNetwork"/>. An accepted connection reads on a thread of its own, see <see cref="BlockingStream"/>.</summary>
internal sealed class TcpConnection(Socket socket, bool isAccepted) : INetworkConnection
{
    private Stream? _stream;

    public Socket Socket => socket;

    public IPEndPoint? RemoteEndPoint { get; } = RemoteOf(socket);

    public bool IsClosed => socket.Poll(TimeSpan.Zero, SelectMode.SelectRead) && socket.Available == 0;

    public Stream OpenStream()
    {
        if (!isAccepted) return _stream = new NetworkStream(socket, ownsSocket: true);
        TcpNetwork.Configure(socket);
        return _stream = new BlockingStream(socket);
    }

    public void ExpectConcurrentCalls() => (_stream as BlockingStream)?.ContinueAsynchronously();

    public void Dispose() => socket.Dispose();

    private static IPEndPoint? RemoteOf(Socket socket)
    {
        try
        {
            return socket.RemoteEndPoint as IPEndPoint;
        }
        catch (SocketException)
        {
            // The other end has closed the connection already.
            return null;
        }
    }
}
