using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Sets, moves or removes the expiry of a membership. Allowed for the network's owner and registry admins.</summary>
    /// <remarks>The network's admins may do so for plain members.</remarks>
    /// <returns>Rejected: <c>network_not_found</c>, <c>not_a_member</c>, <c>role_required</c>, <c>expiry_invalid</c>.</returns>
    public Task<ClientOutcome<MemberExpiry>> SetMemberExpiryAsync(NetworkId network, NodeId target, Expiry expiry, CancellationToken cancel = default) =>
        MutateAsync(MemberCommands.SetMemberExpiry.With((network, target, expiry)), cancel);

    /// <summary>Sets, moves or removes the fixed expiry of a node. A renewal does not move this expiry. Registry admins only.</summary>
    /// <returns>Rejected: <c>admin_required</c>, <c>expiry_invalid</c>, <c>node_not_found</c>.</returns>
    public Task<ClientOutcome<NodeExpiry>> SetNodeExpiryAsync(NodeId node, Expiry expiry, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeExpiry.With((node, expiry)), cancel);

    /// <summary>Lets a node expire unless it renews itself within each lifetime. Allowed for the node itself and registry admins.</summary>
    /// <remarks>The lifetime is 30 s or more. Null makes the node permanent.</remarks>
    /// <returns>Rejected: <c>not_authorized</c>, <c>expiry_invalid</c>, <c>node_not_found</c>.</returns>
    public Task<ClientOutcome<NodeExpiry>> SetNodeEphemeralAsync(NodeId node, TimeSpan? lifetime, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.SetNodeEphemeral.With((node, Seconds(lifetime))), cancel);

    /// <summary>Keeps an ephemeral node for another lifetime. Allowed for the node itself and registry admins.</summary>
    /// <remarks>Call the method after each third of the lifetime. A renewal yields no event, and changes nothing for other nodes.</remarks>
    /// <returns>Rejected: <c>not_authorized</c>, <c>node_not_found</c>.</returns>
    public Task<ClientOutcome<NodeExpiry>> RenewNodeAsync(NodeId node, CancellationToken cancel = default) =>
        MutateAsync(NodeCommands.RenewNode.With(node), cancel);
}
