using System.Collections.Immutable;
using Membership.Protocol.Commands;
using Membership.Protocol.Signing;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Generates a key that admits nodes, under any join rule.</summary>
    /// <remarks>Store the text of the key, because no query shows it. Only a repetition of this request returns it again.</remarks>
    /// <returns><include file="Commands.xml" path="commands/create_join_key/*"/></returns>
    public Task<ClientOutcome<CreatedJoinKey>> CreateJoinKeyAsync(NetworkId network, NewJoinKey key, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.CreateJoinKey.With((network, Copy(key))), cancel);

    /// <summary>Removes a join key. The members that it has admitted stay.</summary>
    /// <returns><include file="Commands.xml" path="commands/revoke_join_key/*"/></returns>
    public Task<ClientOutcome<uint>> RevokeJoinKeyAsync(NetworkId network, uint keyId, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.RevokeJoinKey.With((network, keyId)), cancel);

    /// <summary>Adds a node to the network of a join key.</summary>
    /// <remarks>
    /// A key that is wrong, expired, used up or revoked gives <c>join_token_invalid</c>. So does a key that refuses a removed machine: see
    /// <see cref="ListRemovalsAsync"/>. A member gets <c>already_member</c> with any key.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/join_with_key/*"/></returns>
    public Task<ClientOutcome<Admission>> JoinWithKeyAsync(NodeId node, string key, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.JoinWithKey.With((node, Required(key))), cancel);

    /// <summary>Registers a machine, and adds it to the network of a join key. The key pair signs the request, so the client needs no credential.</summary>
    /// <remarks>
    /// An enrolled member can repeat the call, even when the join key no longer exists. This renews the lease of an ephemeral node, and does not count as a
    /// use. A join key refuses a machine that it has admitted and that has a removal: see <see cref="ListRemovalsAsync"/>. A new join key replaces the tags,
    /// the expiry and the lifetime that a key has given. A caller's settings stay, and the answer then has <see cref="EnrolledNode.KeyNotApplied"/>.
    /// <see cref="Transaction.EnrolNode"/> lets a host enrol a machine together with other changes.
    /// </remarks>
    /// <param name="key">The key pair of the machine.</param>
    /// <param name="joinKey">The text of a join key with <see cref="NewJoinKey.Enrols"/>.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/enrol_node/*"/></returns>
    public Task<ClientOutcome<EnrolledNode>> EnrolNodeAsync(NodeKey key, string joinKey, CancellationToken cancel = default) =>
        As(ClientIdentity.NewKey(key)).MutateAsync(JoinCommands.EnrolNode.With((key.PublicKey, Required(joinKey), null)), cancel);

    /// <summary>Lifts the removal of a key pair, so that the join keys that have admitted it admit it again.</summary>
    /// <remarks>
    /// The machine must then join or enrol again. It keeps a future expiry that an admin had set, unless the cause was <see cref="RemovalCause.Expired"/>. Each
    /// admission, such as <see cref="SetMemberAsync"/>, lifts a removal, too.
    /// </remarks>
    /// <returns>
    /// The request succeeds even if the pair has no removal. It needs state version 12.
    /// <include file="Commands.xml" path="commands/lift_removal/*"/>
    /// </returns>
    public Task<ClientOutcome<LiftedRemoval>> LiftRemovalAsync(NetworkId network, PublicKey publicKey, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.LiftRemoval.With((network, publicKey)), cancel);

    /// <summary>Asks to join a network with the rule <see cref="JoinRule.Approval"/>.</summary>
    /// <returns><include file="Commands.xml" path="commands/request_join/*"/></returns>
    public Task<ClientOutcome<SentJoinRequest>> RequestJoinAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.RequestJoin.With((node, network)), cancel);

    /// <summary>Approves or declines a join request.</summary>
    /// <remarks>
    /// The answer to a declined request has the role <see cref="Role.None"/>. A member that a guest approves inherits the guest's expiry, which
    /// <see cref="MemberRole.ExpiresAt"/> shows.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/decide_join_request/*"/></returns>
    public Task<ClientOutcome<MemberRole>> DecideJoinRequestAsync(NetworkId network, NodeId target, bool approve, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.DecideJoinRequest.With((network, target, approve)), cancel);

    /// <summary>Removes the join request of a node.</summary>
    /// <returns><include file="Commands.xml" path="commands/withdraw_join_request/*"/></returns>
    public Task<ClientOutcome<NetworkId>> WithdrawJoinRequestAsync(NodeId node, NetworkId network, CancellationToken cancel = default) =>
        MutateAsync(JoinCommands.WithdrawJoinRequest.With((node, network)), cancel);

    /// <summary>Lists the valid join keys of a network, the oldest first.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_join_keys/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<JoinKeyInfo>>> ListJoinKeysAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListJoinKeys.With(network), options, cancel);

    /// <summary>Lists the removals of a network, ordered by public key.</summary>
    /// <remarks>
    /// A machine that has used a join key gets a removal when it is kicked, is deregistered by an admin, expires or leaves. A lapsed lease makes none. The list
    /// is empty before state version 12.
    /// </remarks>
    /// <param name="network">The network.</param>
    /// <param name="publicKey">Selects the removal of one key pair; null for all.</param>
    /// <param name="options">The page, and the required consistency.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/list_removals/*"/></returns>
    public Task<ClientOutcome<ListPage<RemovalInfo>>> ListRemovalsAsync(
        NetworkId network, PublicKey? publicKey = null, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListRemovals.With((network, publicKey)), options, cancel);

    /// <summary>Enumerates the removals of a network.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<RemovalInfo> EnumerateRemovalsAsync(NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListRemovalsAsync(network, null, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Lists the join requests to a network, the oldest first.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_join_requests/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListJoinRequestsAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListJoinRequests.With((network, null)), options, cancel);

    /// <summary>Lists the join requests of a node, the oldest first.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_join_requests/*"/></returns>
    public Task<ClientOutcome<ImmutableArray<JoinRequest>>> ListSentJoinRequestsAsync(
        NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(JoinCommands.ListJoinRequests.With((null, node)), options, cancel);
}
