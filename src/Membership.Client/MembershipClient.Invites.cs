using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>
    /// Invites a node to a network whose join rule is <see cref="JoinRule.Invite"/> or <see cref="JoinRule.Approval"/>. Allowed for the inviter, the
    /// network's admin token, and registry admins.
    /// </summary>
    /// <param name="network">The network.</param>
    /// <param name="inviter">The node that sends the invite: the owner or an admin of the network.</param>
    /// <param name="target">The invited node.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>
    /// Rejected: <c>self_invite</c>, <c>not_authorized</c>, <c>node_not_found</c>, <c>network_not_found</c>, <c>enterprise_required</c>,
    /// <c>not_invite_network</c>, <c>not_a_member</c>, <c>role_required</c>, <c>already_member</c>, <c>inbox_full</c>,
    /// <c>too_many_invites</c>.
    /// </returns>
    public Task<ClientOutcome<SentInvite>> InviteToNetworkAsync(NetworkId network, NodeId inviter, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.InviteToNetwork.With((network, inviter, target)), cancel);

    /// <summary>Accepts or declines an invite. Allowed for the invited node only.</summary>
    /// <remarks>A node that accepts the invite of a guest inherits the guest's expiry, which <see cref="Admission.ExpiresAt"/> shows.</remarks>
    /// <returns>Rejected: <c>not_authorized</c>, <c>node_not_found</c>, <c>invite_not_found</c>, <c>network_full</c> (the invite stays pending).</returns>
    public Task<ClientOutcome<InviteResponse>> RespondInviteAsync(NodeId node, NetworkId network, bool accept, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.RespondInvite.With((node, network, accept)), cancel);

    /// <summary>Revokes an invite. Allowed for the network's owner and admins, and registry admins.</summary>
    /// <returns>Rejected: <c>network_not_found</c>, <c>not_a_member</c>, <c>role_required</c>, <c>invite_not_found</c>.</returns>
    public Task<ClientOutcome<TargetOfNetwork>> RevokeInviteAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.RevokeInvite.With((network, target)), cancel);

    /// <summary>Lists the pending invites of a node, oldest first. They stay pending. Allowed for the node itself and registry admins.</summary>
    /// <returns>Rejected: <c>not_authorized</c>, <c>node_not_found</c>.</returns>
    public Task<ClientOutcome<ListPage<ReceivedInvite>>> PollInvitesAsync(
        NodeId node, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(InviteCommands.PollInvites.With(node), options, cancel);

    /// <summary>Enumerates the pending invites of a node.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<ReceivedInvite> EnumerateReceivedInvitesAsync(
        NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await PollInvitesAsync(node, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Lists the pending invites of a network. Allowed for its owner and admins, its admin token, and registry admins.</summary>
    /// <returns>
    /// Rejected: <c>network_not_found</c>, <c>not_a_member</c>, <c>role_required</c>, <c>answer_too_large</c> (only if <see cref="ListOptions.Limit"/> is
    /// null).
    /// </returns>
    public Task<ClientOutcome<ListPage<NetworkInvite>>> ListInvitesAsync(
        NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(InviteCommands.ListInvites.With(network), options, cancel);

    /// <summary>Enumerates the pending invites of a network.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<NetworkInvite> EnumerateInvitesAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListInvitesAsync(network, page, stop).ConfigureAwait(false)).Require(), options, cancel);
}
