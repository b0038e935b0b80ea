using System.Collections.Immutable;
using System.Net;
using Membership.Audit;
using Membership.Protocol.Signing;
using Membership.Queries;

namespace Membership.Client;

/// <summary>The base of a decorator. It passes every call to another instance, also the calls that later releases add.</summary>
/// <param name="inner">The instance that receives the calls.</param>
public abstract class ForwardingMembership(IMembership inner) : IMembership
{
    /// <summary>The instance that receives the calls.</summary>
    protected IMembership Inner { get; } = inner ?? throw new ArgumentNullException(nameof(inner));

    /// <inheritdoc/>
    public virtual IMembership As(ClientIdentity identity) => Wrap(Inner.As(identity));

    /// <inheritdoc/>
    public virtual IMembership Within(TimeSpan limit) => Wrap(Inner.Within(limit));

    /// <inheritdoc/>
    public virtual IMembership WithIdempotencyKey(string key) => Wrap(Inner.WithIdempotencyKey(key));

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<T>> RepeatAsync<T>(ClientOutcome<T> outcome, CancellationToken cancel = default) => Inner.RepeatAsync(outcome, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeRegistration>> RegisterNodeAsync(PublicKey key, string? externalId = null, CancellationToken cancel = default) =>
        Inner.RegisterNodeAsync(key, externalId, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, CancellationToken cancel = default) =>
        Inner.DeregisterNodeAsync(node, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, bool allowReturn, CancellationToken cancel = default) =>
        Inner.DeregisterNodeAsync(node, allowReturn, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<RotatedKey>> RotateNodeKeyAsync(NodeId node, NodeKey newKey, CancellationToken cancel = default) =>
        Inner.RotateNodeKeyAsync(node, newKey, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeExternalId>> SetExternalIdAsync(NodeId node, string externalId, CancellationToken cancel = default) =>
        Inner.SetExternalIdAsync(node, externalId, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeTaskExec>> SetTaskExecAsync(NodeId node, bool enabled, CancellationToken cancel = default) =>
        Inner.SetTaskExecAsync(node, enabled, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeInfo>> GetNodeAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetNodeAsync(node, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<CreatedNetwork>> CreateNetworkAsync(NewNetwork network, CancellationToken cancel = default) =>
        Inner.CreateNetworkAsync(network, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkId>> DeleteNetworkAsync(NetworkId network, CancellationToken cancel = default) =>
        Inner.DeleteNetworkAsync(network, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkName>> RenameNetworkAsync(NetworkId network, string name, CancellationToken cancel = default) =>
        Inner.RenameNetworkAsync(network, name, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkEnterprise>> SetNetworkEnterpriseAsync(NetworkId network, bool enterprise, CancellationToken cancel = default) =>
        Inner.SetNetworkEnterpriseAsync(network, enterprise, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkJoinRule>> SetJoinRuleAsync(NetworkId network, JoinRule rule, string? token = null, CancellationToken cancel = default) =>
        Inner.SetJoinRuleAsync(network, rule, token, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkId>> SetNetworkAdminTokenAsync(NetworkId network, string? token, CancellationToken cancel = default) =>
        Inner.SetNetworkAdminTokenAsync(network, token, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<PolicyOfNetwork>> SetNetworkPolicyAsync(NetworkId network, PolicyChange change, CancellationToken cancel = default) =>
        Inner.SetNetworkPolicyAsync(network, change, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ExprPolicyChange>> SetExprPolicyAsync(NetworkId network, string? document, CancellationToken cancel = default) =>
        Inner.SetExprPolicyAsync(network, document, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<PreAssignmentCount>> SetRbacPreassignmentsAsync(
        NetworkId network, IReadOnlyList<PreAssignment> roles, CancellationToken cancel = default) => Inner.SetRbacPreassignmentsAsync(network, roles, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<NetworkInfo>>> ListNetworksAsync(ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListNetworksAsync(options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<NetworkInfo> EnumerateNetworksAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateNetworksAsync(options, cancel);

    /// <inheritdoc/>
    public virtual Task<NetworkInfo?> FindNetworkAsync(string name, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.FindNetworkAsync(name, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkInfo>> GetNetworkAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetNetworkAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<PolicyOfNetwork>> GetNetworkPolicyAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetNetworkPolicyAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkExprPolicy>> GetExprPolicyAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetExprPolicyAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<PreAssignment>>> GetRbacPreassignmentsAsync(
        NetworkId network, ListOptions? options = null, CancellationToken cancel = default) => Inner.GetRbacPreassignmentsAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<PreAssignment> EnumerateRbacPreassignmentsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateRbacPreassignmentsAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<Admission>> JoinNetworkAsync(NodeId node, NetworkId network, string? token = null, CancellationToken cancel = default) =>
        Inner.JoinNetworkAsync(node, network, token, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkId>> LeaveNetworkAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        Inner.LeaveNetworkAsync(node, network, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<TargetOfNetwork>> KickMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        Inner.KickMemberAsync(network, target, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberRole>> PromoteMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        Inner.PromoteMemberAsync(network, target, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberRole>> DemoteMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        Inner.DemoteMemberAsync(network, target, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<OwnershipTransfer>> TransferOwnershipAsync(NetworkId network, NodeId newOwner, CancellationToken cancel = default) =>
        Inner.TransferOwnershipAsync(network, newOwner, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<OwnershipTransfer>> TransferOwnershipToRegistryAsync(NetworkId network, CancellationToken cancel = default) =>
        Inner.TransferOwnershipToRegistryAsync(network, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberTags>> SetMemberTagsAsync(NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default) =>
        Inner.SetMemberTagsAsync(network, target, tags, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<TargetOfNetwork>> AddMemberTagsAsync(NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default) =>
        Inner.AddMemberTagsAsync(network, target, tags, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<TargetOfNetwork>> RemoveMemberTagsAsync(
        NetworkId network, NodeId target, IReadOnlyList<string> tags, CancellationToken cancel = default) => Inner.RemoveMemberTagsAsync(network, target, tags, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<MemberInfo>>> ListNodesAsync(NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListNodesAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<MemberInfo> EnumerateNodesAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateNodesAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<MemberInfo> EnumerateNodesAsync(NodeSelection selection, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateNodesAsync(selection, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberRole>> GetMemberRoleAsync(NetworkId network, NodeId target, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetMemberRoleAsync(network, target, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberTags>> GetMemberTagsAsync(NetworkId network, NodeId target, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetMemberTagsAsync(network, target, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<MemberTags>>> ListMemberTagsAsync(NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListMemberTagsAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<MemberTags> EnumerateMemberTagsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateMemberTagsAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<SentInvite>> InviteToNetworkAsync(NetworkId network, NodeId inviter, NodeId target, CancellationToken cancel = default) =>
        Inner.InviteToNetworkAsync(network, inviter, target, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<InviteResponse>> RespondInviteAsync(NodeId node, NetworkId network, bool accept, CancellationToken cancel = default) =>
        Inner.RespondInviteAsync(node, network, accept, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<TargetOfNetwork>> RevokeInviteAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        Inner.RevokeInviteAsync(network, target, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<ReceivedInvite>>> PollInvitesAsync(NodeId node, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.PollInvitesAsync(node, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<ReceivedInvite> EnumerateReceivedInvitesAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateReceivedInvitesAsync(node, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<NetworkInvite>>> ListInvitesAsync(NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListInvitesAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<NetworkInvite> EnumerateInvitesAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateInvitesAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ValueDeclaration>> DeclareValueAsync(ValueDeclaration declaration, CancellationToken cancel = default) =>
        Inner.DeclareValueAsync(declaration, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ValueChange>> SetValueAsync(Scope scope, string name, ValueContent content, CancellationToken cancel = default) =>
        Inner.SetValueAsync(scope, name, content, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ValueChange>> RemoveValueAsync(Scope scope, string name, CancellationToken cancel = default) =>
        Inner.RemoveValueAsync(scope, name, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<StoredValue>> GetValueAsync(Scope scope, string name, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetValueAsync(scope, name, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<StoredValue>> FindValueAsync(
        string name, ValueContent content, NetworkId? network = null, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.FindValueAsync(name, content, network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<StoredValue>>> ListValuesAsync(ValueSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListValuesAsync(selection, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<StoredValue> EnumerateValuesAsync(ValueSelection selection, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateValuesAsync(selection, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ImmutableArray<ValueDeclaration>>> ListValueDeclarationsAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListValueDeclarationsAsync(options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<TransactionResult>> RunTransactionAsync(Transaction transaction, CancellationToken cancel = default) =>
        Inner.RunTransactionAsync(transaction, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<DryRunResult>> DryRunAsync(Transaction transaction, CancellationToken cancel = default) =>
        Inner.DryRunAsync(transaction, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkPeerRules>> SetPeerRulesAsync(NetworkId network, PeerRules rules, CancellationToken cancel = default) =>
        Inner.SetPeerRulesAsync(network, rules, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberSuspension>> SetMemberSuspendedAsync(
        NetworkId network, NodeId target, bool suspended, CancellationToken cancel = default) =>
        Inner.SetMemberSuspendedAsync(network, target, suspended, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<TargetOfNetwork>> ApproveMemberAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        Inner.ApproveMemberAsync(network, target, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<TargetOfNetwork>> RenameMemberAsync(NetworkId network, NodeId target, string name, CancellationToken cancel = default) =>
        Inner.RenameMemberAsync(network, target, name, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<uint>> SetAddressRangeAsync(IPNetwork? range, string? valueName = null, CancellationToken cancel = default) =>
        Inner.SetAddressRangeAsync(range, valueName, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<AddressRangeInfo>> GetAddressRangeAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetAddressRangeAsync(options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeSuspension>> SetNodeSuspendedAsync(NodeId node, bool suspended, CancellationToken cancel = default) =>
        Inner.SetNodeSuspendedAsync(node, suspended, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<AllocatedValue>> AllocateValueAsync(
        Scope scope, string name, uint first, uint last, CancellationToken cancel = default) => Inner.AllocateValueAsync(scope, name, first, last, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ImmutableArray<Peer>>> GetPeersAsync(PeerSelection selection, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetPeersAsync(selection, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<Peer>>> ListPeersAsync(PeerSelection selection, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListPeersAsync(selection, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<bool>> ArePeersAsync(NodeId node, NodeId other, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.ArePeersAsync(node, other, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<PeerUpdate> WatchPeersAsync(PeerSelection selection, string? cursor = null, CancellationToken cancel = default) =>
        Inner.WatchPeersAsync(selection, cursor, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<WatchItem> WatchAsync(ulong fromRevision, WatchFilter? filter = null, CancellationToken cancel = default) =>
        Inner.WatchAsync(fromRevision, filter, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<AuditPage>> GetAuditAsync(AuditFilter? filter = null, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetAuditAsync(filter, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<AuditEntry> EnumerateAuditAsync(AuditFilter? filter = null, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateAuditAsync(filter, options, cancel);

    /// <inheritdoc/>
    public virtual IMembership WithAuditReason(string reason) => Wrap(Inner.WithAuditReason(reason));

    /// <inheritdoc/>
    public virtual IMembership OnBehalfOf(string person) => Wrap(Inner.OnBehalfOf(person));

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberRole>> SetMemberAsync(NetworkId network, NodeId target, Role role, CancellationToken cancel = default) =>
        Inner.SetMemberAsync(network, target, role, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberExpiry>> SetMemberExpiryAsync(NetworkId network, NodeId target, Expiry expiry, CancellationToken cancel = default) =>
        Inner.SetMemberExpiryAsync(network, target, expiry, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeExpiry>> SetNodeExpiryAsync(NodeId node, Expiry expiry, CancellationToken cancel = default) =>
        Inner.SetNodeExpiryAsync(node, expiry, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeExpiry>> SetNodeEphemeralAsync(NodeId node, TimeSpan? lifetime, CancellationToken cancel = default) =>
        Inner.SetNodeEphemeralAsync(node, lifetime, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NodeExpiry>> RenewNodeAsync(NodeId node, CancellationToken cancel = default) => Inner.RenewNodeAsync(node, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<CreatedJoinKey>> CreateJoinKeyAsync(NetworkId network, NewJoinKey key, CancellationToken cancel = default) =>
        Inner.CreateJoinKeyAsync(network, key, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<uint>> RevokeJoinKeyAsync(NetworkId network, uint keyId, CancellationToken cancel = default) =>
        Inner.RevokeJoinKeyAsync(network, keyId, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<Admission>> JoinWithKeyAsync(NodeId node, string key, CancellationToken cancel = default) =>
        Inner.JoinWithKeyAsync(node, key, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<EnrolledNode>> EnrolNodeAsync(NodeKey key, string joinKey, CancellationToken cancel = default) =>
        Inner.EnrolNodeAsync(key, joinKey, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<SentJoinRequest>> RequestJoinAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        Inner.RequestJoinAsync(node, network, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<MemberRole>> DecideJoinRequestAsync(NetworkId network, NodeId target, bool approve, CancellationToken cancel = default) =>
        Inner.DecideJoinRequestAsync(network, target, approve, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<NetworkId>> WithdrawJoinRequestAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        Inner.WithdrawJoinRequestAsync(node, network, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<uint>> RotateSigningKeyAsync(bool revoke = false, CancellationToken cancel = default) =>
        Inner.RotateSigningKeyAsync(revoke, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ImmutableArray<JoinKeyInfo>>> ListJoinKeysAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListJoinKeysAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<LiftedRemoval>> LiftRemovalAsync(NetworkId network, PublicKey publicKey, CancellationToken cancel = default) =>
        Inner.LiftRemovalAsync(network, publicKey, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ListPage<RemovalInfo>>> ListRemovalsAsync(
        NetworkId network, PublicKey? publicKey = null, ListOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListRemovalsAsync(network, publicKey, options, cancel);

    /// <inheritdoc/>
    public virtual IAsyncEnumerable<RemovalInfo> EnumerateRemovalsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.EnumerateRemovalsAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListJoinRequestsAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) => Inner.ListJoinRequestsAsync(network, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListSentJoinRequestsAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.ListSentJoinRequestsAsync(node, options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<IssuedCertificate>> GetCertificateAsync(NetworkId network, NodeId node, CancellationToken cancel = default) =>
        Inner.GetCertificateAsync(network, node, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<ImmutableArray<CertificateKey>>> GetCertificateKeysAsync(QueryOptions? options = null, CancellationToken cancel = default) =>
        Inner.GetCertificateKeysAsync(options, cancel);

    /// <inheritdoc/>
    public virtual Task<ClientOutcome<Protocol.Answers.StatusAnswer>> GetStatusAsync(CancellationToken cancel = default) => Inner.GetStatusAsync(cancel);

    /// <summary>Returns a decorator like this one for another instance. <see cref="As"/> and similar methods call it, so that their results stay decorated.</summary>
    protected abstract IMembership Wrap(IMembership other);
}
