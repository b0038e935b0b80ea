using System.Collections.Immutable;
using Membership.Protocol.Commands;
using Membership.Protocol.Signing;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Creates a join key, a secret that admits nodes to a network regardless of its join rule.</summary>
    /// <remarks>Store the returned secret. It cannot be queried later, and only a retry of this request returns it again.</remarks>
    /// <returns><include file="Commands.xml" path="commands/create_join_key/*"/></returns>
    public Task<ClientOutcome<CreatedJoinKey>> CreateJoinKeyAsync(NetworkId network, NewJoinKey key, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.CreateJoinKey.With((network, Copy(key))), cancel);

    /// <summary>Revokes a join key. Members that already joined with it keep their membership.</summary>
    /// <returns><include file="Commands.xml" path="commands/revoke_join_key/*"/></returns>
    public Task<ClientOutcome<uint>> RevokeJoinKeyAsync(NetworkId network, uint keyId, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.RevokeJoinKey.With((network, keyId)), cancel);

    /// <summary>Adds a node to the network that a join key belongs to.</summary>
    /// <remarks>
    /// Fails with <c>join_token_invalid</c> if the key is wrong, expired, used up or revoked, or if a removal blocks the machine from using it (see
    /// <see cref="ListRemovalsAsync"/>). An existing member gets <c>already_member</c> with any key.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/join_with_key/*"/></returns>
    public Task<ClientOutcome<Admission>> JoinWithKeyAsync(NodeId node, string key, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.JoinWithKey.With((node, Required(key))), cancel);

    /// <summary>
    /// Registers a machine and adds it to a join key's network. The machine's key pair signs the request, so the client needs no credential of its own.
    /// </summary>
    /// <remarks>
    /// An enrolled member can call this again, even if the join key no longer exists. Doing so renews an ephemeral node's lease without consuming a use. A
    /// removed machine is rejected by the keys that previously admitted it (see <see cref="ListRemovalsAsync"/>). A new join key replaces the tags, expiry and
    /// lifetime that came from an earlier key, except that a key without tags leaves the tags alone. Settings made by a caller are kept, and
    /// <see cref="EnrolledNode.KeyNotApplied"/> reports any difference. A suspended machine renews its lease, and is rejected with <c>suspended</c>. To
    /// combine enrolment with other writes in your host, use <see cref="Transaction.EnrolNode"/>.
    /// </remarks>
    /// <param name="key">The machine's key pair.</param>
    /// <param name="joinKey">A join key that was created with <see cref="NewJoinKey.Enrols"/>.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/enrol_node/*"/></returns>
    public Task<ClientOutcome<EnrolledNode>> EnrolNodeAsync(NodeKey key, string joinKey, CancellationToken cancel = default) =>
        As(ClientIdentity.NewKey(key)).MutateAsync(JoinCommands.EnrolNode.With((key.PublicKey, Required(joinKey), null, null)), cancel);

    /// <summary>Clears a key pair's removal, so that the join keys that previously admitted it accept it again.</summary>
    /// <remarks>
    /// The machine still has to rejoin or re-enrol. It keeps any future expiry that an admin had set, unless the removal's cause was
    /// <see cref="RemovalCause.Expired"/>. Any admission, such as <see cref="SetMemberAsync"/>, also clears the removal, but a machine that was suspended then
    /// returns as a suspended member.
    /// </remarks>
    /// <returns>
    /// Succeeds even if the key pair has no removal.
    /// <include file="Commands.xml" path="commands/lift_removal/*"/>
    /// </returns>
    public Task<ClientOutcome<LiftedRemoval>> LiftRemovalAsync(NetworkId network, PublicKey publicKey, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.LiftRemoval.With((network, publicKey)), cancel);

    /// <summary>Requests to join a network whose join rule is <see cref="JoinRule.Approval"/>.</summary>
    /// <returns><include file="Commands.xml" path="commands/request_join/*"/></returns>
    public Task<ClientOutcome<SentJoinRequest>> RequestJoinAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.RequestJoin.With((node, network)), cancel);

    /// <summary>Approves or declines a join request.</summary>
    /// <remarks>
    /// Declining returns the role <see cref="Role.None"/>. A member approved by a guest inherits the guest's expiry, reported in
    /// <see cref="MemberRole.ExpiresAt"/>.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/decide_join_request/*"/></returns>
    public Task<ClientOutcome<MemberRole>> DecideJoinRequestAsync(NetworkId network, NodeId target, bool approve, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.DecideJoinRequest.With((network, target, approve)), cancel);

    /// <summary>Withdraws a node's pending join request.</summary>
    /// <returns><include file="Commands.xml" path="commands/withdraw_join_request/*"/></returns>
    public Task<ClientOutcome<NetworkId>> WithdrawJoinRequestAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.WithdrawJoinRequest.With((node, network)), cancel);

    /// <summary>Lists a network's valid join keys, oldest first.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_join_keys/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<JoinKeyInfo>>> ListJoinKeysAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListJoinKeys.With(network), options, cancel);

    /// <summary>Lists a network's removals, ordered by public key. A removal blocks a machine from reusing the join keys that admitted it.</summary>
    /// <remarks>
    /// A machine that used a join key can get a removal when it is kicked, is deregistered by an admin, expires or leaves. A lapsed lease alone does not create
    /// one, but any departure of a suspended member does.
    /// </remarks>
    /// <param name="network">The network.</param>
    /// <param name="publicKey">The public key to filter by, or null for all removals.</param>
    /// <param name="options">Pagination and read consistency options.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/list_removals/*"/></returns>
    public Task<ClientOutcome<ListPage<RemovalInfo>>> ListRemovalsAsync(
        NetworkId network, PublicKey? publicKey = null, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListRemovals.With((network, publicKey)), options, cancel);

    /// <summary>Enumerates a network's removals.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<RemovalInfo> EnumerateRemovalsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListRemovalsAsync(network, null, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Lists a network's pending join requests, oldest first.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_join_requests/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListJoinRequestsAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListJoinRequests.With((network, null)), options, cancel);

    /// <summary>Lists the pending join requests sent by a node, oldest first.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_join_requests/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListSentJoinRequestsAsync(
        NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListJoinRequests.With((null, node)), options, cancel);
}
