using System.Net;
using Membership.Replication.Peers;

namespace Membership.Replication.Transport;

/// <summary>
/// Verifies the replica at the other end before a request is read or sent. Without this check, a replica of another cluster on a reused address
/// could take part in elections.
/// </summary>
/// <param name="self">The identity of this replica.</param>
/// <param name="tls">Mutual TLS; null for none.</param>
/// <param name="replicaAt">Returns the replica that listens at an address.</param>
/// <param name="time">The clock.</param>
internal sealed class RaftHandshake(PeerIdentity self, ReplicaTls? tls, Func<EndPoint, string?> replicaAt, TimeProvider time)
{
    /// <summary>The longest time for each step of a handshake that this replica begins.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(2);

    /// <summary>Called for each replica that connects. It can throw an exception to refuse the replica.</summary>
    public Action? Called { get; set; }

    /// <summary>Returns whether a replica takes part in the cluster. Other replicas are refused.</summary>
    public Func<string, bool> IsMember { get; set; } = static _ => true;

    /// <summary>Returns true when the replica at an address is known to be too old.</summary>
    public bool IsTooOld(EndPoint at) => replicaAt(at) is { } id && self.Releases?.Refuses(id) is true;

    /// <summary>Verifies a replica that has connected and identified itself.</summary>
    /// <exception cref="IOException">The replica does not take part in this cluster.</exception>
    public void Verify(PeerIdentity caller)
    {
        if (caller.ReplicaId == self.ReplicaId) throw new PreambleException($"{caller} says that it is this replica");
        if (self.Releases?.Refuses(caller.ReplicaId) is true) throw new PreambleException(ReleaseCheck.Explain(caller.ReplicaId));
        Called?.Invoke();
        if (!IsMember(caller.ReplicaId)) throw new PreambleException($"{caller} takes no part in the cluster");
    }

    /// <summary>Sends the identity of this replica, and verifies the replica at the other end.</summary>
    /// <param name="connection">The new connection. The caller disposes it when this method throws.</param>
    /// <param name="to">The address.</param>
    /// <param name="token">Cancels the handshake.</param>
    /// <exception cref="IOException">The replica at this address is not the expected one, or belongs to another cluster.</exception>
    public async Task<RaftConnection> ConnectAsync(INetworkConnection connection, EndPoint to, CancellationToken token)
    {
        var expected = replicaAt(to) ?? throw new PreambleException($"the options do not say which replica is at {to}");
        var link = await PeerHandshake.ConnectAsync(connection.OpenStream(), PreambleProtocol.Raft, self, expected, tls, Limit, time, token).ConfigureAwait(false);
        return new(connection, link);
    }
}
