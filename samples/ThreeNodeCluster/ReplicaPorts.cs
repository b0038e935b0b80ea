using System.Net;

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
