using Membership.Protocol.Commands;
using Membership.Protocol.Signing;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Registers a node by its public key. A client that registers its own key has the identity <see cref="ClientIdentity.NewKey"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="externalId">Up to 256 UTF-8 bytes, for registry admins only; null for none.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The new node, or the existing node with this key.
    /// <include file="Commands.xml" path="commands/register_node/*"/>
    /// </returns>
    public Task<ClientOutcome<NodeRegistration>> RegisterNodeAsync(PublicKey key, string? externalId = null, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.RegisterNode.With((key, externalId, false)), cancel);

    /// <summary>Deletes a node and removes it from every network. Another member takes over each network that it owned.</summary>
    /// <remarks>
    /// After a registry admin's request, the join keys that have admitted the machine refuse it, until <see cref="LiftRemovalAsync"/> or an admission lifts the
    /// removal. The tokens that the node has set stay valid.
    /// </remarks>
    /// <returns>
    /// The request succeeds even if the node does not exist. If the node itself repeats a successful request, the outcome is unknown, because its key is no
    /// longer valid.
    /// <include file="Commands.xml" path="commands/deregister_node/*"/>
    /// </returns>
    public Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, CancellationToken cancel = default) =>
        DeregisterNodeAsync(node, allowReturn: false, cancel);

    /// <summary>Deletes a node, and chooses whether its machine may return.</summary>
    /// <param name="node">The node.</param>
    /// <param name="allowReturn">
    /// True for a cleanup: the node ends as if its lease had lapsed, so its join keys admit the machine again. An earlier kick, and an expiry that a caller has
    /// set, still count. It needs state version 12.
    /// </param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// The request succeeds even if the node does not exist. If the node itself repeats a successful request, the outcome is unknown, because its key is no
    /// longer valid.
    /// <include file="Commands.xml" path="commands/deregister_node/*"/>
    /// </returns>
    public Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, bool allowReturn, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.DeregisterNode.With((node, allowReturn)), cancel);

    /// <summary>Replaces a node's key.</summary>
    /// <param name="node">The node.</param>
    /// <param name="newKey">The new key. The request also contains a signature by this key. Use the new key for all later requests of the node.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/rotate_node_key/*"/></returns>
    public Task<ClientOutcome<RotatedKey>> RotateNodeKeyAsync(NodeId node, NodeKey newKey, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.RotateNodeKey.With(NodeCommands.NewKey(node, Required(newKey), _options.Cluster)), cancel);

    /// <summary>Sets a node's external id, and gives the node the roles that are pre-assigned to this id.</summary>
    /// <returns><include file="Commands.xml" path="commands/set_external_id/*"/></returns>
    public Task<ClientOutcome<NodeExternalId>> SetExternalIdAsync(NodeId node, string externalId, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetExternalId.With((node, Required(externalId))), cancel);

    /// <summary>Sets a node's task-exec flag, which tells whether the node executes tasks.</summary>
    /// <returns><include file="Commands.xml" path="commands/set_task_exec/*"/></returns>
    public Task<ClientOutcome<NodeTaskExec>> SetTaskExecAsync(NodeId node, bool enabled, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetTaskExec.With((node, enabled)), cancel);

    /// <summary>Suspends a node in all its networks, or resumes it. A suspended node can only renew its lease.</summary>
    /// <remarks>The suspensions of single memberships stay as they are. See <see cref="SetMemberSuspendedAsync"/>.</remarks>
    /// <returns><include file="Commands.xml" path="commands/set_node_suspended/*"/></returns>
    public Task<ClientOutcome<NodeSuspension>> SetNodeSuspendedAsync(NodeId node, bool suspended, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeSuspended.With((node, suspended)), cancel);

    /// <summary>Reads a node.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_node/*"/></returns>
    public Task<ClientOutcome<NodeInfo>> GetNodeAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(NodeCommands.GetNode.With(node), options, cancel);
}
