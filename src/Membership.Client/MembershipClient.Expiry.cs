using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Sets, moves or removes the expiry of a membership.</summary>
    /// <remarks>
    /// The network's admins may do so for plain members. A member whose expiry another caller has set is a guest. It cannot give access beyond that time, and
    /// the tokens that it has set end when it expires. The join keys that have admitted the guest then refuse it, but the join rule may still admit it.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/set_member_expiry/*"/></returns>
    public Task<ClientOutcome<MemberExpiry>> SetMemberExpiryAsync(NetworkId network, NodeId target, Expiry expiry, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.SetMemberExpiry.With((network, target, expiry)), cancel);

    /// <summary>Sets, moves or removes the fixed expiry of a node. A renewal does not move this expiry.</summary>
    /// <remarks>Until the expiry passes, the node keeps all its rights. The tokens that it has set then end, and its join keys refuse the machine.</remarks>
    /// <returns><include file="Commands.xml" path="commands/set_node_expiry/*"/></returns>
    public Task<ClientOutcome<NodeExpiry>> SetNodeExpiryAsync(NodeId node, Expiry expiry, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeExpiry.With((node, expiry)), cancel);

    /// <summary>Makes a node ephemeral: it gets a lease, and expires unless it renews the lease in time.</summary>
    /// <remarks>
    /// The lifetime is the TTL of the lease, 30 s or more. Null removes the lease. A node cannot remove or lengthen a lifetime that an admin or a join key
    /// has set. A lease restricts nothing else, and a machine whose lease has lapsed can enrol again. An ephemeral node has at most 100 memberships.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/set_node_ephemeral/*"/></returns>
    public Task<ClientOutcome<NodeExpiry>> SetNodeEphemeralAsync(NodeId node, TimeSpan? lifetime, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeEphemeral.With((node, Seconds(lifetime))), cancel);

    /// <summary>Extends the lease of an ephemeral node to one lifetime from now.</summary>
    /// <remarks>
    /// Renew three times in each lifetime, so that one lost renewal does no harm. A renewal yields no event. For a node without a lease, the call succeeds and
    /// changes nothing.
    /// </remarks>
    /// <returns><include file="Commands.xml" path="commands/renew_node/*"/></returns>
    public Task<ClientOutcome<NodeExpiry>> RenewNodeAsync(NodeId node, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.RenewNode.With(node), cancel);
}
