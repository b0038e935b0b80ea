using Membership.Protocol.Commands;
using static Membership.Protocol.Commands.Arguments;

namespace Membership.Client;

public sealed partial class MembershipClient
{
    /// <summary>Invites a node to a network whose join rule is <see cref="JoinRule.Invite"/> or <see cref="JoinRule.Approval"/>.</summary>
    /// <param name="network">The network.</param>
    /// <param name="inviter">The node that sends the invite: the owner or an admin of the network.</param>
    /// <param name="target">The invited node.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns><include file="Commands.xml" path="commands/invite_to_network/*"/></returns>
    public Task<ClientOutcome<SentInvite>> InviteToNetworkAsync(NetworkId network, NodeId inviter, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.InviteToNetwork.With((network, inviter, target)), cancel);

    /// <summary>Accepts or declines an invite.</summary>
    /// <remarks>A node that accepts the invite of a guest inherits the guest's expiry, which <see cref="Admission.ExpiresAt"/> shows.</remarks>
    /// <returns>
    /// After <c>network_full</c>, the invite stays pending.
    /// <include file="Commands.xml" path="commands/respond_invite/*"/>
    /// </returns>
    public Task<ClientOutcome<InviteResponse>> RespondInviteAsync(NodeId node, NetworkId network, bool accept, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.RespondInvite.With((node, network, accept)), cancel);

    /// <summary>Revokes an invite.</summary>
    /// <returns><include file="Commands.xml" path="commands/revoke_invite/*"/></returns>
    public Task<ClientOutcome<TargetOfNetwork>> RevokeInviteAsync(NetworkId network, NodeId target, CancellationToken cancel = default) =>
        MutateAsync(InviteCommands.RevokeInvite.With((network, target)), cancel);

    /// <summary>Lists the pending invites of a node, oldest first. They stay pending.</summary>
    /// <returns><include file="Commands.xml" path="commands/poll_invites/*"/></returns>
    public Task<ClientOutcome<ListPage<ReceivedInvite>>> PollInvitesAsync(
        NodeId node, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(InviteCommands.PollInvites.With(node), options, cancel);

    /// <summary>Enumerates the pending invites of a node.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<ReceivedInvite> EnumerateReceivedInvitesAsync(
        NodeId node, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await PollInvitesAsync(node, page, stop).ConfigureAwait(false)).Require(), options, cancel);

    /// <summary>Lists the pending invites of a network.</summary>
    /// <returns><include file="Commands.xml" path="commands/list_invites/*"/></returns>
    public Task<ClientOutcome<ListPage<NetworkInvite>>> ListInvitesAsync(
        NetworkId network, ListOptions? options = null, CancellationToken cancel = default) =>
        AskAsync(InviteCommands.ListInvites.With(network), options, cancel);

    /// <summary>Enumerates the pending invites of a network.</summary>
    /// <exception cref="MembershipRequestException">A request was rejected.</exception>
    public IAsyncEnumerable<NetworkInvite> EnumerateInvitesAsync(
        NetworkId network, QueryOptions? options = null, CancellationToken cancel = default) =>
        EnumerateAsync(async (page, stop) => (await ListInvitesAsync(network, page, stop).ConfigureAwait(false)).Require(), options, cancel);
}
