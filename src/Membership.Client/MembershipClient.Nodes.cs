using Membership.Protocol.Commands;
using Membership.Protocol.Signing;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Registers a node by its public key. To self-register, use a client with the <see cref="ClientIdentity.NewKey"/> identity.</summary>
    /// <param name="key">The node's public key.</param>
    /// <param name="externalId">An optional external id of up to 256 UTF-8 bytes. Only registry admins can set it.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// The new node, or the existing node with this key. If you pass an external id that the existing node does not have, the call fails.
    /// <include file="Commands.xml" path="commands/register_node/*"/>
    /// </returns>
    public Task<ClientOutcome<NodeRegistration>> RegisterNodeAsync(PublicKey key, string? externalId = null, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.RegisterNode.With((key, externalId, false)), cancel);

    /// <summary>Deletes a node and removes it from every network. An admin or the registry takes over each network that it owned.</summary>
    /// <remarks>
    /// If a registry admin makes the call, the join keys that admitted the machine reject it until <see cref="LiftRemovalAsync"/> or another admission clears
    /// the removal. The tokens that the node set are revoked.
    /// </remarks>
    /// <returns>
    /// Succeeds even if the node does not exist. If a node deregisters itself and then retries, the outcome is unknown because its key is no longer valid.
    /// <include file="Commands.xml" path="commands/deregister_node/*"/>
    /// </returns>
    public Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, CancellationToken cancel = default) =>
        DeregisterNodeAsync(node, allowReturn: false, cancel);

    /// <summary>Deletes a node, optionally allowing its machine to re-enrol.</summary>
    /// <param name="node">The node.</param>
    /// <param name="allowReturn">
    /// True to treat the deletion like a lapsed lease, so that the machine can reuse its join keys. Use this for cleanup jobs. An earlier kick, a suspension or
    /// an expiry set by a caller still applies.
    /// </param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns>
    /// Succeeds even if the node does not exist. If a node deregisters itself and then retries, the outcome is unknown because its key is no longer valid.
    /// <include file="Commands.xml" path="commands/deregister_node/*"/>
    /// </returns>
    public Task<ClientOutcome<NodeRegistration>> DeregisterNodeAsync(NodeId node, bool allowReturn, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.DeregisterNode.With((node, allowReturn)), cancel);

    /// <summary>Rotates a node's key.</summary>
    /// <param name="node">The node.</param>
    /// <param name="newKey">The new key pair, which also signs this request. The node must use it for all later requests.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/rotate_node_key/*"/></returns>
    public Task<ClientOutcome<RotatedKey>> RotateNodeKeyAsync(NodeId node, NodeKey newKey, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.RotateNodeKey.With(NodeCommands.NewKey(node, Required(newKey), _options.Cluster)), cancel);

    /// <summary>Sets a node's external id and applies any roles pre-assigned to that id.</summary>
    /// <returns><include file="Commands.xml" path="commands/set_external_id/*"/></returns>
    public Task<ClientOutcome<NodeExternalId>> SetExternalIdAsync(NodeId node, string externalId, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetExternalId.With((node, Required(externalId))), cancel);

    /// <summary>Sets a node's task-exec flag, which indicates whether it executes tasks.</summary>
    /// <returns><include file="Commands.xml" path="commands/set_task_exec/*"/></returns>
    public Task<ClientOutcome<NodeTaskExec>> SetTaskExecAsync(NodeId node, bool enabled, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetTaskExec.With((node, enabled)), cancel);

    /// <summary>Suspends or resumes a node in all its networks. A suspended node can only renew its lease.</summary>
    /// <remarks>Does not affect per-membership suspensions made with <see cref="SetMemberSuspendedAsync"/>.</remarks>
    /// <returns><include file="Commands.xml" path="commands/set_node_suspended/*"/></returns>
    public Task<ClientOutcome<NodeSuspension>> SetNodeSuspendedAsync(NodeId node, bool suspended, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeSuspended.With((node, suspended)), cancel);

    /// <summary>Gets a node by id.</summary>
    /// <returns><include file="Commands.xml" path="commands/get_node/*"/></returns>
    public Task<ClientOutcome<NodeInfo>> GetNodeAsync(NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(NodeCommands.GetNode.With(node), options, cancel);
}
