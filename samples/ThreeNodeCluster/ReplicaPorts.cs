using System.Net;
using System.Net.Sockets;

namespace ThreeNodeCluster;

/// <summary>The loopback ports of a replica.</summary>
/// <param name="Raft">The port for Raft.</param>
/// <param name="Peer">The port for the peer channel.</param>
/// <param name="Wire">The port for clients.</param>
internal sealed record ReplicaPorts(IPEndPoint Raft, IPEndPoint Peer, IPEndPoint Wire)
{
    /// <summary>Returns ports for the given number of replicas.</summary>
    public static IReadOnlyList<ReplicaPorts> Free(int replicas) =>
        [.. LoopbackPorts.Take(replicas * 3).Chunk(3).Select(three => new ReplicaPorts(three[0], three[1], three[2]))];

    /// <summary>Returns the value of <c>--replicas</c>: <c>ID=RAFT/PEER,…</c>.</summary>
    public static string List(IEnumerable<KeyValuePair<string, ReplicaPorts>> replicas) =>
        string.Join(',', replicas.Select(replica => $"{replica.Key}={replica.Value.Raft}/{replica.Value.Peer}"));
}

/// <summary>Free ports of the loopback interface. The system gives them to no outgoing connection, so a stopped replica can use its port again.</summary>
internal static class LoopbackPorts
{
    // Systems use higher ports for outgoing connections.
    private const int Lowest = 12_000;
    private const int Ranges = 5;
    private const int RangeLength = 4_000;

    // A port is unused until its replica starts, so another process could take it, too. Each process therefore claims a range by listening at the first port
    // of this range. When all ranges are claimed, the process shares the first one.
    private static readonly TcpListener? Claim =
        Enumerable.Range(0, Ranges).Select(i => TryListen(Lowest + i * RangeLength)).FirstOrDefault(c => c is not null);

    private static int _last = Random.Shared.Next(RangeLength);

    /// <summary>Returns the given number of different ports.</summary>
    public static IPEndPoint[] Take(int count) => [.. Enumerable.Range(0, count).Select(_ => Next())];

    private static IPEndPoint Next()
    {
        var first = (Claim?.LocalEndpoint as IPEndPoint)?.Port ?? Lowest;
        while (true)
        {
            using var probe = TryListen(first + Interlocked.Increment(ref _last) % RangeLength);
            if (probe is not null) return (IPEndPoint)probe.LocalEndpoint;
        }
    }

    // Returns null when the port is in use.
    private static TcpListener? TryListen(int port)
    {
        var listener = new TcpListener(IPAddress.Loopback, port);
        try
        {
            listener.Start();
            return listener;
        }
        catch (SocketException)
        {
            listener.Dispose();
            return null;
        }
    }
}
