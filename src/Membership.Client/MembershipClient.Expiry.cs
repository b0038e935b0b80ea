using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Sets, changes or clears a membership's expiry.</summary>
    /// <remarks>
    /// Network admins can call this for plain members. An expiry set by another caller makes the member a guest, which cannot grant access that outlasts its
    /// own. When a guest expires, the tokens it set are revoked and the join keys that admitted it reject it, but it may still be able to rejoin under the
    /// network's join rule.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/set_member_expiry/*"/></returns>
    public Task<ClientOutcome<MemberExpiry>> SetMemberExpiryAsync(NetworkId network, NodeId target, Expiry expiry, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.SetMemberExpiry.With((network, target, expiry)), cancel);

    /// <summary>Sets, changes or clears a node's fixed expiry, which lease renewals do not extend.</summary>
    /// <remarks>The node keeps all its permissions until it expires. After that, the tokens it set are revoked and its join keys reject the machine.</remarks>
    /// <returns><include file="Commands.xml" path="commands/set_node_expiry/*"/></returns>
    public Task<ClientOutcome<NodeExpiry>> SetNodeExpiryAsync(NodeId node, Expiry expiry, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeExpiry.With((node, expiry)), cancel);

    /// <summary>Makes a node ephemeral, so that it expires unless it keeps renewing its lease.</summary>
    /// <remarks>
    /// The lifetime is the lease TTL, and must be at least 30 seconds. Pass null to remove the lease. A node cannot remove or increase a lifetime set by an
    /// admin or a join key. An ephemeral node can have at most 100 memberships but is otherwise unrestricted, and its machine can re-enrol after the lease
    /// lapses.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/set_node_ephemeral/*"/></returns>
    public Task<ClientOutcome<NodeExpiry>> SetNodeEphemeralAsync(NodeId node, TimeSpan? lifetime, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeEphemeral.With((node, Seconds(lifetime))), cancel);

    /// <summary>Extends an ephemeral node's lease to one lifetime from now.</summary>
    /// <remarks>
    /// Renew three times per lifetime so that one lost renewal is harmless. A renewal emits no event of its own. If the node has no lease, the call succeeds
    /// with no effect.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/renew_node/*"/></returns>
    public Task<ClientOutcome<NodeExpiry>> RenewNodeAsync(NodeId node, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.RenewNode.With(node), cancel);
}
