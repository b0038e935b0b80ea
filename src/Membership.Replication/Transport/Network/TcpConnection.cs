using System.Net;
using System.Net.Sockets;

namespace Membership.Replication.Transport;

/// <summary>A connection of <see cref="TcpNetwork"/>.</summary>
internal sealed class TcpConnection(Socket socket, bool isAccepted) : INetworkConnection
{
    public Socket Socket => socket;

    public IPEndPoint? RemoteEndPoint { get; } = RemoteOf(socket);

    public bool IsClosed => socket.Poll(TimeSpan.Zero, SelectMode.SelectRead) && socket.Available == 0;

    public Stream OpenStream()
    {
        if (isAccepted) TcpNetwork.Configure(socket);
        return new NetworkStream(socket, ownsSocket: true);
    }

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
