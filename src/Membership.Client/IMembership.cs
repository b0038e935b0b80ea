using System.Collections.Immutable;
using System.Net;
using Membership.Audit;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.Client;

/// <summary>The registry's commands and queries, with one API for both in-process and remote replicas.</summary>
/// <remarks>
/// <para>
/// <c>AddMembership</c> registers an instance that calls the in-process replica as a registry admin. Use <see cref="As"/> to act with a node's permissions
/// instead. Concurrent in-process calls can be applied in any order. For remote replicas, use <see cref="MembershipClient"/>, which documents the exceptions
/// for both implementations. All methods are thread-safe.
/// </para>
/// <para>
/// Each call returns an outcome: <see cref="Done{T}"/>, <see cref="Rejected{T}"/> or <see cref="Unknown{T}"/>. Ignoring it is the compile error <c>MEMB001</c>.
/// Use <see cref="ClientOutcome{T}.Require"/> to get the result or throw on failure. Methods that return no outcome, such as enumerations, throw
/// <see cref="MembershipRequestException"/> instead. Queries are linearizable unless their <see cref="QueryOptions"/> allow stale reads. To create outcomes in
/// a test double, use <see cref="ClientOutcome"/>.
/// </para>
/// </remarks>
public interface IMembership
{
    /// <inheritdoc cref="MembershipClient.As"/>
    IMembership As(ClientIdentity identity);

    /// <inheritdoc cref="MembershipClient.Within"/>
    IMembership Within(TimeSpan limit);

    /// <inheritdoc cref="MembershipClient.WithIdempotencyKey"/>
    IMembership WithIdempotencyKey(string key);

    /// <inheritdoc cref="MembershipClient.RepeatAsync{T}"/>
    Task<ClientOutcome<T>> RepeatAsync<T>(ClientOutcome<T> outcome, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RegisterNodeAsync"/>
    Task<ClientOutcome<NodeRegistration>> RegisterNodeAsync(PublicKey key, string? externalId = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.DeregisterNodeAsync(NodeId, CancellationToken)"/>
    Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RotateNodeKeyAsync"/>
    Task<ClientOutcome<RotatedKey>> RotateNodeKeyAsync(NodeId node, NodeKey newKey, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetExternalIdAsync"/>
    Task<ClientOutcome<NodeExternalId>> SetExternalIdAsync(NodeId node, string externalId, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetTaskExecAsync"/>
    Task<ClientOutcome<NodeTaskExec>> SetTaskExecAsync(NodeId node, bool enabled, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetNodeAsync"/>
    Task<ClientOutcome<NodeInfo>> GetNodeAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.CreateNetworkAsync"/>
    Task<ClientOutcome<CreatedNetwork>> CreateNetworkAsync(NewNetwork network, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.DeleteNetworkAsync"/>
    Task<ClientOutcome<NetworkId>> DeleteNetworkAsync(NetworkId network, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RenameNetworkAsync"/>
    Task<ClientOutcome<NetworkName>> RenameNetworkAsync(NetworkId network, string name, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetNetworkEnterpriseAsync"/>
    Task<ClientOutcome<NetworkEnterprise>> SetNetworkEnterpriseAsync(NetworkId network, bool enterprise, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetJoinRuleAsync"/>
    Task<ClientOutcome<NetworkJoinRule>> SetJoinRuleAsync(NetworkId network, JoinRule rule, string? token = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetNetworkAdminTokenAsync"/>
    Task<ClientOutcome<NetworkId>> SetNetworkAdminTokenAsync(NetworkId network, string? token, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetNetworkPolicyAsync"/>
    Task<ClientOutcome<PolicyOfNetwork>> SetNetworkPolicyAsync(NetworkId network, PolicyChange change, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetExprPolicyAsync"/>
    Task<ClientOutcome<ExprPolicyChange>> SetExprPolicyAsync(NetworkId network, string? document, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetRbacPreassignmentsAsync"/>
    Task<ClientOutcome<PreAssignmentCount>> SetRbacPreassignmentsAsync(
        NetworkId network, IReadOnlyList<PreAssignment> roles, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListNetworksAsync(ListOptions, CancellationToken)"/>
    Task<ClientOutcome<ListPage<NetworkInfo>>> ListNetworksAsync(ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateNetworksAsync"/>
    IAsyncEnumerable<NetworkInfo> EnumerateNetworksAsync(QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.FindNetworkAsync"/>
    Task<NetworkInfo?> FindNetworkAsync(string name, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetNetworkAsync"/>
    Task<ClientOutcome<NetworkInfo>> GetNetworkAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetNetworkPolicyAsync"/>
    Task<ClientOutcome<PolicyOfNetwork>> GetNetworkPolicyAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetExprPolicyAsync"/>
    Task<ClientOutcome<NetworkExprPolicy>> GetExprPolicyAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetRbacPreassignmentsAsync"/>
    Task<ClientOutcome<ListPage<PreAssignment>>> GetRbacPreassignmentsAsync(NetworkId network, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateRbacPreassignmentsAsync"/>
    IAsyncEnumerable<PreAssignment> EnumerateRbacPreassignmentsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.JoinNetworkAsync"/>
    Task<ClientOutcome<Admission>> JoinNetworkAsync(NodeId node, NetworkId network, string? token = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.LeaveNetworkAsync"/>
    Task<ClientOutcome<NetworkId>> LeaveNetworkAsync(NodeId node, NetworkId network, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.KickMemberAsync"/>
    Task<ClientOutcome<TargetOfNetwork>> KickMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.PromoteMemberAsync"/>
    Task<ClientOutcome<MemberRole>> PromoteMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.DemoteMemberAsync"/>
    Task<ClientOutcome<MemberRole>> DemoteMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.TransferOwnershipAsync"/>
    Task<ClientOutcome<OwnershipTransfer>> TransferOwnershipAsync(NetworkId network, NodeId newOwner, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.TransferOwnershipToRegistryAsync"/>
    Task<ClientOutcome<OwnershipTransfer>> TransferOwnershipToRegistryAsync(NetworkId network, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetMemberTagsAsync"/>
    Task<ClientOutcome<MemberTags>> SetMemberTagsAsync(NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.AddMemberTagsAsync"/>
    Task<ClientOutcome<TargetOfNetwork>> AddMemberTagsAsync(NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RemoveMemberTagsAsync"/>
    Task<ClientOutcome<TargetOfNetwork>> RemoveMemberTagsAsync(
        NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListNodesAsync(NetworkId, ListOptions, CancellationToken)"/>
    Task<ClientOutcome<ListPage<MemberInfo>>> ListNodesAsync(NetworkId network, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateNodesAsync(NetworkId, QueryOptions, CancellationToken)"/>
    IAsyncEnumerable<MemberInfo> EnumerateNodesAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateNodesAsync(NodeSelection, QueryOptions, CancellationToken)"/>
    IAsyncEnumerable<MemberInfo> EnumerateNodesAsync(NodeSelection selection, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetMemberRoleAsync"/>
    Task<ClientOutcome<MemberRole>> GetMemberRoleAsync(NetworkId network, NodeId target, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetMemberTagsAsync"/>
    Task<ClientOutcome<MemberTags>> GetMemberTagsAsync(NetworkId network, NodeId target, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListMemberTagsAsync"/>
    Task<ClientOutcome<ListPage<MemberTags>>> ListMemberTagsAsync(NetworkId network, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateMemberTagsAsync"/>
    IAsyncEnumerable<MemberTags> EnumerateMemberTagsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.InviteToNetworkAsync"/>
    Task<ClientOutcome<SentInvite>> InviteToNetworkAsync(NetworkId network, NodeId inviter, NodeId target, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RespondInviteAsync"/>
    Task<ClientOutcome<InviteResponse>> RespondInviteAsync(NodeId node, NetworkId network, bool accept, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RevokeInviteAsync"/>
    Task<ClientOutcome<TargetOfNetwork>> RevokeInviteAsync(NetworkId network, NodeId target, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.PollInvitesAsync"/>
    Task<ClientOutcome<ListPage<ReceivedInvite>>> PollInvitesAsync(NodeId node, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateReceivedInvitesAsync"/>
    IAsyncEnumerable<ReceivedInvite> EnumerateReceivedInvitesAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListInvitesAsync"/>
    Task<ClientOutcome<ListPage<NetworkInvite>>> ListInvitesAsync(NetworkId network, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateInvitesAsync"/>
    IAsyncEnumerable<NetworkInvite> EnumerateInvitesAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.DeclareValueAsync"/>
    Task<ClientOutcome<ValueDeclaration>> DeclareValueAsync(ValueDeclaration declaration, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetValueAsync"/>
    Task<ClientOutcome<ValueChange>> SetValueAsync(Scope scope, string name, ValueContent content, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RemoveValueAsync"/>
    Task<ClientOutcome<ValueChange>> RemoveValueAsync(Scope scope, string name, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetValueAsync"/>
    Task<ClientOutcome<StoredValue>> GetValueAsync(Scope scope, string name, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.FindValueAsync"/>
    Task<ClientOutcome<StoredValue>> FindValueAsync(
        string name, ValueContent content, NetworkId? network = null, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListValuesAsync"/>
    Task<ClientOutcome<ListPage<StoredValue>>> ListValuesAsync(ValueSelection selection, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateValuesAsync"/>
    IAsyncEnumerable<StoredValue> EnumerateValuesAsync(ValueSelection selection, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListValueDeclarationsAsync"/>
    Task<ClientOutcome<ImmutableArray<ValueDeclaration>>> ListValueDeclarationsAsync(QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RunTransactionAsync"/>
    Task<ClientOutcome<TransactionResult>> RunTransactionAsync(Transaction transaction, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.DryRunAsync(Transaction, CancellationToken)"/>
    Task<ClientOutcome<DryRunResult>> DryRunAsync(Transaction transaction, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.WatchAsync"/>
    IAsyncEnumerable<WatchItem> WatchAsync(ulong fromRevision, WatchFilter? filter = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetAuditAsync"/>
    Task<ClientOutcome<AuditPage>> GetAuditAsync(AuditFilter? filter = null, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateAuditAsync"/>
    IAsyncEnumerable<AuditEntry> EnumerateAuditAsync(AuditFilter? filter = null, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.WithAuditReason"/>
    IMembership WithAuditReason(string reason);

    /// <inheritdoc cref="MembershipClient.OnBehalfOf"/>
    IMembership OnBehalfOf(string person);

    /// <inheritdoc cref="MembershipClient.DeregisterNodeAsync(NodeId, bool, CancellationToken)"/>
    Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, bool allowReturn, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetMemberAsync"/>
    Task<ClientOutcome<MemberRole>> SetMemberAsync(NetworkId network, NodeId target, Role role, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetMemberExpiryAsync"/>
    Task<ClientOutcome<MemberExpiry>> SetMemberExpiryAsync(NetworkId network, NodeId target, Expiry expiry, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetNodeExpiryAsync"/>
    Task<ClientOutcome<NodeExpiry>> SetNodeExpiryAsync(NodeId node, Expiry expiry, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetNodeEphemeralAsync"/>
    Task<ClientOutcome<NodeExpiry>> SetNodeEphemeralAsync(NodeId node, TimeSpan? lifetime, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RenewNodeAsync"/>
    Task<ClientOutcome<NodeExpiry>> RenewNodeAsync(NodeId node, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.CreateJoinKeyAsync"/>
    Task<ClientOutcome<CreatedJoinKey>> CreateJoinKeyAsync(NetworkId network, NewJoinKey key, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RevokeJoinKeyAsync"/>
    Task<ClientOutcome<uint>> RevokeJoinKeyAsync(NetworkId network, uint keyId, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.JoinWithKeyAsync"/>
    Task<ClientOutcome<Admission>> JoinWithKeyAsync(NodeId node, string key, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnrolNodeAsync"/>
    Task<ClientOutcome<EnrolledNode>> EnrolNodeAsync(NodeKey key, string joinKey, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.LiftRemovalAsync"/>
    Task<ClientOutcome<LiftedRemoval>> LiftRemovalAsync(NetworkId network, PublicKey publicKey, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RequestJoinAsync"/>
    Task<ClientOutcome<SentJoinRequest>> RequestJoinAsync(NodeId node, NetworkId network, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.DecideJoinRequestAsync"/>
    Task<ClientOutcome<MemberRole>> DecideJoinRequestAsync(NetworkId network, NodeId target, bool approve, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.WithdrawJoinRequestAsync"/>
    Task<ClientOutcome<NetworkId>> WithdrawJoinRequestAsync(NodeId node, NetworkId network, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RotateSigningKeyAsync"/>
    Task<ClientOutcome<uint>> RotateSigningKeyAsync(bool revoke = false, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListJoinKeysAsync"/>
    Task<ClientOutcome<ImmutableArray<JoinKeyInfo>>> ListJoinKeysAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListRemovalsAsync"/>
    Task<ClientOutcome<ListPage<RemovalInfo>>> ListRemovalsAsync(
        NetworkId network, PublicKey? publicKey = null, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.EnumerateRemovalsAsync"/>
    IAsyncEnumerable<RemovalInfo> EnumerateRemovalsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListJoinRequestsAsync"/>
    Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListJoinRequestsAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListSentJoinRequestsAsync"/>
    Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListSentJoinRequestsAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetCertificateAsync"/>
    Task<ClientOutcome<IssuedCertificate>> GetCertificateAsync(NetworkId network, NodeId node, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetCertificateKeysAsync"/>
    Task<ClientOutcome<ImmutableArray<CertificateKey>>> GetCertificateKeysAsync(QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetPeerRulesAsync"/>
    Task<ClientOutcome<NetworkPeerRules>> SetPeerRulesAsync(NetworkId network, PeerRules rules, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetMemberSuspendedAsync"/>
    Task<ClientOutcome<MemberSuspension>> SetMemberSuspendedAsync(NetworkId network, NodeId target, bool suspended, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ApproveMemberAsync"/>
    Task<ClientOutcome<TargetOfNetwork>> ApproveMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.RenameMemberAsync"/>
    Task<ClientOutcome<TargetOfNetwork>> RenameMemberAsync(NetworkId network, NodeId target, string name, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetAddressRangeAsync"/>
    Task<ClientOutcome<uint>> SetAddressRangeAsync(IPNetwork? range, string? valueName = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetAddressRangeAsync"/>
    Task<ClientOutcome<AddressRangeInfo>> GetAddressRangeAsync(QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.SetNodeSuspendedAsync"/>
    Task<ClientOutcome<NodeSuspension>> SetNodeSuspendedAsync(NodeId node, bool suspended, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.AllocateValueAsync"/>
    Task<ClientOutcome<AllocatedValue>> AllocateValueAsync(Scope scope, string name, uint first, uint last, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetPeersAsync"/>
    Task<ClientOutcome<ImmutableArray<Peer>>> GetPeersAsync(PeerSelection selection, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ListPeersAsync"/>
    Task<ClientOutcome<ListPage<Peer>>> ListPeersAsync(PeerSelection selection, ListOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.ArePeersAsync"/>
    Task<ClientOutcome<bool>> ArePeersAsync(NodeId node, NodeId other, QueryOptions? options = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.WatchPeersAsync"/>
    IAsyncEnumerable<PeerUpdate> WatchPeersAsync(PeerSelection selection, string? cursor = null, CancellationToken cancel = default);

    /// <inheritdoc cref="MembershipClient.GetStatusAsync"/>
    Task<ClientOutcome<Protocol.Answers.StatusAnswer>> GetStatusAsync(CancellationToken cancel = default);
}
