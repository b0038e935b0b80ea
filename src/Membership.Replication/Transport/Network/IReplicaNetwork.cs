using System.Net;
using System.Net.Sockets;

namespace Membership.Replication.Transport;

/// <summary>Carries all traffic between replicas. Replicas use <see cref="TcpNetwork"/>, and tests may use a network in memory.</summary>
internal interface IReplicaNetwork
{
    /// <summary>Starts listening at an address.</summary>
    /// <exception cref="SocketException">The port is in use, or the address does not belong to this machine.</exception>
    INetworkListener Listen(IPEndPoint endPoint);

    /// <summary>Opens a connection.</summary>
    /// <exception cref="SocketException">The connection was refused.</exception>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    ValueTask<INetworkConnection> ConnectAsync(EndPoint to, CancellationToken token);
}

/// <summary>Accepts connections until it is disposed.</summary>
internal interface INetworkListener : IDisposable
{
    /// <summary>The address of the listener, with the actual port.</summary>
    IPEndPoint EndPoint { get; }

    /// <summary>Returns the next connection.</summary>
    /// <exception cref="SocketException">A temporary error, such as a lack of file descriptors.</exception>
    /// <exception cref="ObjectDisposedException">The listener was disposed.</exception>
    ValueTask<INetworkConnection> AcceptAsync(CancellationToken token);
}

/// <summary>One end of a connection. Disposing it closes the connection at once, and ends a read or write in progress.</summary>
internal interface INetworkConnection : IDisposable
{
    /// <summary>The address of the other end; null when it is not known.</summary>
    IPEndPoint? RemoteEndPoint { get; }

    /// <summary>True when the other end has closed the connection. The value is reliable only while no read is in progress.</summary>
    bool IsClosed { get; }

    /// <summary>Returns the stream of the connection. Call it once. Disposing the stream closes the connection.</summary>
    Stream OpenStream();
}
