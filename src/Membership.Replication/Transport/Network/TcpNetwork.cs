using System.Net;
using System.Net.Sockets;

namespace Membership.Replication.Transport;

/// <summary>Connects replicas by TCP.</summary>
internal sealed class TcpNetwork : IReplicaNetwork
{
    // A connection without traffic is closed after 5 s of silence and three unanswered probes.
    private const int KeepAliveSeconds = 5;
    private const int KeepAliveIntervalSeconds = 2;
    private const int KeepAliveProbes = 3;

    // Linux sends no probes while sent data is unacknowledged, and would repeat that data for a quarter of an hour. This limit closes such a connection
    // earlier.
    private const int UnacknowledgedMsMax = 15_000;
    private const int TcpLevel = 6;
    private const int TcpUserTimeout = 18;

    private TcpNetwork()
    {
    }

    /// <summary>The only instance.</summary>
    public static TcpNetwork Instance { get; } = new();

    /// <summary>Makes a socket send without delay, and close when the other end has vanished.</summary>
    public static void Configure(Socket socket)
    {
        socket.NoDelay = true;
        socket.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveTime, KeepAliveSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveInterval, KeepAliveIntervalSeconds);
        socket.SetSocketOption(SocketOptionLevel.Tcp, SocketOptionName.TcpKeepAliveRetryCount, KeepAliveProbes);
        if (OperatingSystem.IsLinux()) socket.SetRawSocketOption(TcpLevel, TcpUserTimeout, BitConverter.GetBytes(UnacknowledgedMsMax));
    }

    /// <inheritdoc/>
    /// <remarks>At the IPv6 any-address, the listener also accepts IPv4 connections.</remarks>
    public INetworkListener Listen(IPEndPoint endPoint)
    {
        var socket = new Socket(endPoint.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any)) socket.DualMode = true;
            socket.Bind(endPoint);
            socket.Listen();
            return new Listener(socket);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<INetworkConnection> ConnectAsync(EndPoint to, CancellationToken token)
    {
        var (host, port) = to is DnsEndPoint named ? (named.Host, named.Port) : ($"{((IPEndPoint)to).Address}", ((IPEndPoint)to).Port);
        var socket = await HostConnector.Shared.ConnectAsync(host, port, token).ConfigureAwait(false);
        try
        {
            Configure(socket);
            return new TcpConnection(socket, isAccepted: false);
        }
        catch
        {
            socket.Dispose();
            throw;
        }
    }

    private sealed class Listener(Socket socket) : INetworkListener
    {
        public IPEndPoint EndPoint { get; } = (IPEndPoint)socket.LocalEndPoint!;

        public async ValueTask<INetworkConnection> AcceptAsync(CancellationToken token) =>
            new TcpConnection(await socket.AcceptAsync(token).ConfigureAwait(false), isAccepted: true);

        public void Dispose() => socket.Dispose();
    }
}
