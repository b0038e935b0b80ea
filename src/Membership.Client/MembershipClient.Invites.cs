using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Invites a node to a network whose join rule is <see cref="JoinRule.Invite"/> or <see cref="JoinRule.Approval"/>.</summary>
    /// <param name="network">The network.</param>
    /// <param name="inviter">The sender, which must be the network's owner or one of its admins.</param>
    /// <param name="target">The invited node.</param>
    /// <param name="cancel">Cancels waiting for the response.</param>
    /// <returns><include file="Commands.xml" path="commands/invite_to_network/*"/></returns>
    public Task<ClientOutcome<SentInvite>> InviteToNetworkAsync(NetworkId network, NodeId inviter, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.InviteToNetwork.With((network, inviter, target)), cancel);

    /// <summary>Accepts or declines an invite.</summary>
    /// <remarks>A node that accepts a guest's invite inherits the guest's expiry, reported in <see cref="Admission.ExpiresAt"/>.</remarks>
    /// <returns>
    /// If the request fails with <c>network_full</c>, the invite stays pending.
    /// <include file="Commands.xml" path="commands/respond_invite/*"/>
    /// </returns>
    public Task<ClientOutcome<InviteResponse>> RespondInviteAsync(NodeId node, NetworkId network, bool accept, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.RespondInvite.With((node, network, accept)), cancel);

    /// <summary>Revokes an invite.</summary>
    /// <returns><include file="Commands.xml" path="commands/revoke_invite/*"/></returns>
    public Task<ClientOutcome<TargetOfNetwork>> RevokeInviteAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.RevokeInvite.With((network, target)), cancel);

    /// <summary>Lists a node's pending invites, oldest first, without consuming them.</summary>
    /// <returns><include file="Commands.xml" path="commands/poll_invites/*"/></returns>
    public Task<ClientOutcome<ListPage<ReceivedInvite>>> PollInvitesAsync(
        NodeId node, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(InviteCommands.PollInvites.With(node), options, cancel);

    /// <summary>Enumerates a node's pending invites.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<ReceivedInvite> EnumerateReceivedInvitesAsync(
        NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await PollInvitesAsync(node, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Lists a network's pending invites.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_invites/*"/></returns>
    public Task<ClientOutcome<ListPage<NetworkInvite>>> ListInvitesAsync(
        NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(InviteCommands.ListInvites.With(network), options, cancel);

    /// <summary>Enumerates a network's pending invites.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<NetworkInvite> EnumerateInvitesAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListInvitesAsync(network, page, stop).ConfigureAwait(false)).Require(), options, cancel);
}
