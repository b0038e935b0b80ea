using System.Net;

namespace Membership.Harness;

/// <summary>The addresses of a replica.</summary>
/// <param name="Raft">The address for Raft.</param>
/// <param name="Peer">The address for the peer channel. It may be the same.</param>
/// <param name="Wire">The address for clients.</param>
public sealed record ReplicaPorts(IPEndPoint Raft, IPEndPoint Peer, IPEndPoint Wire)
{
    /// <summary>Returns three free ports on loopback.</summary>
    public static ReplicaPorts Take()
    {
        var ports = LoopbackPorts.Take(3);
        return new(ports[0], ports[1], ports[2]);
    }

    /// <summary>Returns the replica's entry in <c>--replicas</c>.</summary>
    public string EntryOf(string id) => Raft.Equals(Peer) ? $"{id}={Raft}" : $"{id}={Raft}/{Peer}";
}
