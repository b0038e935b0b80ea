namespace Membership.Replication.Transport;

/// <summary>Answers the calls of other replicas.</summary>
/// <remarks>
/// All members must be thread-safe. An exception does not close the connection. The peer receives only the name of the exception's type. For
/// <see cref="ForwardAsync"/>, an exception means <see cref="ForwardVerdict.Unknown"/>.
/// </remarks>
internal interface IPeerService
{
    /// <summary>The current term of this replica; 0 while it does not take part in the cluster. Peers request it thousands of times a second.</summary>
    long Term { get; }

    /// <summary>The handlers of the calls.</summary>
    PeerHandlers Handlers { get; }

    /// <summary>Called whenever bytes of a replica's calls arrive, also in the middle of a large call.</summary>
    /// <param name="replicaId">The caller.</param>
    /// <param name="announced">The length of a call that begins; otherwise 0.</param>
    void OnBytes(string replicaId, int announced);

    /// <summary>Returns true when a replica is a member of the cluster. <see cref="PeerCalls"/> declares what other replicas may do.</summary>
    bool IsMember(string replicaId);

    /// <summary>Returns true when the cluster lists a replica as a reader.</summary>
    bool IsReader(string replicaId);

    /// <summary>
    /// Returns true when a replica that is not a member may change the cluster. It must send the token of an admin. If this replica serves no clients, it
    /// cannot check tokens. In that case a certificate of the cluster's authority is sufficient, unless the replicas share a key.
    /// </summary>
    ValueTask<bool> MayChangeClusterAsync(string? adminToken, CancellationToken cancellationToken);

    /// <summary>
    /// Proposes a batch from a peer. A replica that does not lead returns <see cref="ForwardResult.NotLeader"/> and never forwards the batch again.
    /// </summary>
    /// <param name="proposals">1 to 256 proposals, each encoded by <see cref="Proposal.Encode"/>. The method may keep their memory.</param>
    /// <param name="groups">
    /// The lengths of the groups in the batch, each at least 1. The proposals of a group keep their order, and all belong to the network of the first proposal.
    /// The groups themselves may be proposed in any order.
    /// </param>
    /// <param name="deadline">The time that the peer waits for the answer.</param>
    /// <param name="cancellationToken">Cancelled when the server stops, but not when the peer disconnects.</param>
    /// <returns>One outcome per proposal in the same order, or the reason why there are none.</returns>
    ValueTask<ForwardResult> ForwardAsync(
        IReadOnlyList<ReadOnlyMemory<byte>> proposals, IReadOnlyList<int> groups, TimeSpan deadline, CancellationToken cancellationToken);
}
