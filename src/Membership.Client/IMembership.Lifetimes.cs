using System.Collections.Immutable;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.Client;

// These members have a body, so that an implementation which was written for an earlier release still compiles.
public partial interface IMembership
{
    /// <inheritdoc cref="MembershipClient.WithAuditReason"/>
    IMembership WithAuditReason(string reason) => throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.OnBehalfOf"/>
    IMembership OnBehalfOf(string person) => throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.DeregisterNodeAsync(NodeId, bool, CancellationToken)"/>
    Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, bool allowReturn, CancellationToken cancel = default) =>
        allowReturn ? throw new NotSupportedException() : DeregisterNodeAsync(node, cancel);

    /// <inheritdoc cref="MembershipClient.SetMemberAsync"/>
    Task<ClientOutcome<MemberRole>> SetMemberAsync(NetworkId network, NodeId target, Role role, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.SetMemberExpiryAsync"/>
    Task<ClientOutcome<MemberExpiry>> SetMemberExpiryAsync(NetworkId network, NodeId target, Expiry expiry, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.SetNodeExpiryAsync"/>
    Task<ClientOutcome<NodeExpiry>> SetNodeExpiryAsync(NodeId node, Expiry expiry, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.SetNodeEphemeralAsync"/>
    Task<ClientOutcome<NodeExpiry>> SetNodeEphemeralAsync(NodeId node, TimeSpan? lifetime, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.RenewNodeAsync"/>
    Task<ClientOutcome<NodeExpiry>> RenewNodeAsync(NodeId node, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.CreateJoinKeyAsync"/>
    Task<ClientOutcome<CreatedJoinKey>> CreateJoinKeyAsync(NetworkId network, NewJoinKey key, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.RevokeJoinKeyAsync"/>
    Task<ClientOutcome<uint>> RevokeJoinKeyAsync(NetworkId network, uint keyId, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.JoinWithKeyAsync"/>
    Task<ClientOutcome<Admission>> JoinWithKeyAsync(NodeId node, string key, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.EnrolNodeAsync"/>
    Task<ClientOutcome<EnrolledNode>> EnrolNodeAsync(NodeKey key, string joinKey, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.LiftRemovalAsync"/>
    Task<ClientOutcome<LiftedRemoval>> LiftRemovalAsync(NetworkId network, PublicKey publicKey, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.RequestJoinAsync"/>
    Task<ClientOutcome<SentJoinRequest>> RequestJoinAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.DecideJoinRequestAsync"/>
    Task<ClientOutcome<MemberRole>> DecideJoinRequestAsync(NetworkId network, NodeId target, bool approve, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.WithdrawJoinRequestAsync"/>
    Task<ClientOutcome<NetworkId>> WithdrawJoinRequestAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.RotateSigningKeyAsync"/>
    Task<ClientOutcome<uint>> RotateSigningKeyAsync(bool revoke = false, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.ListJoinKeysAsync"/>
    Task<ClientOutcome<ImmutableArray<JoinKeyInfo>>> ListJoinKeysAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.ListRemovalsAsync"/>
    Task<ClientOutcome<ListPage<RemovalInfo>>> ListRemovalsAsync(
        NetworkId network, PublicKey? publicKey = null, ListOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.EnumerateRemovalsAsync"/>
    IAsyncEnumerable<RemovalInfo> EnumerateRemovalsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.ListJoinRequestsAsync"/>
    Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListJoinRequestsAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.ListSentJoinRequestsAsync"/>
    Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListSentJoinRequestsAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.GetCertificateAsync"/>
    Task<ClientOutcome<IssuedCertificate>> GetCertificateAsync(NetworkId network, NodeId node, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.GetCertificateKeysAsync"/>
    Task<ClientOutcome<ImmutableArray<CertificateKey>>> GetCertificateKeysAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.SetPeerRulesAsync"/>
    Task<ClientOutcome<NetworkPeerRules>> SetPeerRulesAsync(NetworkId network, PeerRules rules, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.SetMemberSuspendedAsync"/>
    Task<ClientOutcome<MemberSuspension>> SetMemberSuspendedAsync(NetworkId network, NodeId target, bool suspended, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.SetNodeSuspendedAsync"/>
    Task<ClientOutcome<NodeSuspension>> SetNodeSuspendedAsync(NodeId node, bool suspended, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.AllocateValueAsync"/>
    Task<ClientOutcome<AllocatedValue>> AllocateValueAsync(Scope scope, string name, uint first, uint last, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.GetPeersAsync"/>
    Task<ClientOutcome<ImmutableArray<Peer>>> GetPeersAsync(PeerSelection selection, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.ListPeersAsync"/>
    Task<ClientOutcome<ListPage<Peer>>> ListPeersAsync(PeerSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.ArePeersAsync"/>
    Task<ClientOutcome<bool>> ArePeersAsync(NodeId node, NodeId other, QueryOptions? options = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.WatchPeersAsync"/>
    IAsyncEnumerable<PeerUpdate> WatchPeersAsync(PeerSelection selection, string? cursor = null, CancellationToken cancel = default) =>
        throw new NotSupportedException();

    /// <inheritdoc cref="MembershipClient.GetStatusAsync"/>
    Task<ClientOutcome<Protocol.Answers.StatusAnswer>> GetStatusAsync(CancellationToken cancel = default) => throw new NotSupportedException();
}
