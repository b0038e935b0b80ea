using System.Collections.Concurrent;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Transport;

/// <summary>Keeps replicas whose release is too old out of the cluster. They count as unreachable, and get no Raft requests through in either direction.</summary>
/// <remarks>
/// A handshake does not tell the release, so the verdict comes from the peer's reports. It lasts as long as their connection, which an upgrade of the peer
/// closes. Thread-safe.
/// </remarks>
/// <param name="versionMin">The state version that a peer must allow.</param>
/// <param name="logger">Reports each refused connection.</param>
internal sealed class ReleaseCheck(uint versionMin, ILogger logger)
{
    /// <summary>The state version of release 2.0.0, which is the oldest release that can share a cluster with this one.</summary>
    public const uint OldestStateVersion = 14;

    private readonly ConcurrentDictionary<string, PeerConnection> _refused = [];

    /// <summary>Returns why a replica is refused, and what to do.</summary>
    public static string Explain(string replicaId) =>
        $"'{replicaId}' runs a release before 2.0.0, or holds a state version below {OldestStateVersion}: upgrade through 2.0.0 and remove the hold first";

    /// <summary>Returns true when the replica is known to be too old.</summary>
    public bool Refuses(string replicaId) => _refused.TryGetValue(replicaId, out var connection) && connection.IsOpen;

    /// <summary>Checks a status that has arrived on a connection. A hold that came after the state version had risen has no effect.</summary>
    /// <exception cref="PeerUnavailableException">The peer is too old.</exception>
    public void Check(PeerConnection connection, PeerStatus status)
    {
        if (!status.IsClosed && uint.Max(status.NewestStateVersion, status.StateVersion) < versionMin) throw Refuse(connection);
    }

    /// <summary>Refuses the peer of a connection, and returns the exception for the caller.</summary>
    public PeerUnavailableException Refuse(PeerConnection connection)
    {
        var id = connection.Peer.ReplicaId;
        var isNew = !Refuses(id);
        _refused[id] = connection;
        if (isNew) logger.ReleaseTooOld(Explain(id));
        return new(Explain(id));
    }
}
