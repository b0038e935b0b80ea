using System.Net;
using System.Net.Sockets;

namespace ThreeNodeCluster;

/// <summary>The loopback ports of a replica.</summary>
/// <param name="Raft">The port for Raft.</param>
/// <param name="Peer">The port for the peer channel.</param>
/// <param name="Wire">The port for clients.</param>
/// <param name="Http">The port for the host's own routes.</param>
internal sealed record ReplicaPorts(IPEndPoint Raft, IPEndPoint Peer, IPEndPoint Wire, IPEndPoint Http)
{
    // The tests of this repository use higher ports, and so do outgoing connections. So a restarted replica finds its ports free.
    private const int Lowest = 11_000;
    private const int End = 12_000;

    // A replica's ports are unused until it starts. This process listens at the port before them, which keeps other runs of the demo away.
    private static readonly List<Socket> Claims = [];

    /// <summary>Returns free ports for one replica.</summary>
    /// <exception cref="IOException">All ports are in use.</exception>
    public static ReplicaPorts Take()
    {
        for (var first = Lowest; first < End; first += 5)
        {
            if (TryOpen(first, listens: true) is not { } claim) continue;
            Claims.Add(claim);
            if (Enumerable.Range(first + 1, 4).All(IsFree)) return new(At(first + 1), At(first + 2), At(first + 3), At(first + 4));
        }

        throw new IOException($"The loopback ports from {Lowest} to {End} are in use. Stop other runs of the demo.");
    }

    private static IPEndPoint At(int port) => new(IPAddress.Loopback, port);

    private static bool IsFree(int port)
    {
        using var probe = TryOpen(port, listens: false);
        return probe is not null;
    }

    // Returns null when the port is in use.
    private static Socket? TryOpen(int port, bool listens)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        try
        {
            socket.Bind(At(port));
            if (listens) socket.Listen();
            return socket;
        }
        catch (SocketException)
        {
            socket.Dispose();
            return null;
        }
    }
}
