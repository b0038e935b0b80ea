using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Queries;
using static Membership.Protocol.Commands.AnswerParts;

namespace Membership.Protocol.Commands;

/// <summary>The commands for invites.</summary>
internal static class InviteCommands
{
    private const string AlreadyInvited = "already_invited";

    // The number of invites that fit into a frame if each takes 32 bytes.
    private const int InvitesMax = 131_072;

    private static readonly Field<NodeId> Inviter = Field.InviterId.As(FieldTypes.Node);
    private static readonly Field<NodeId> AfterNode = Field.After.As(FieldTypes.AnyNode);
    private static readonly Field<InboxCursor> AfterInvite = Field.After.As(
        new PositionType<InboxCursor>(revision => new(NetworkId.Backbone, revision), ushort.MaxValue, id => new(new((ushort)id))));

    private static readonly Shape<InboxAnswer, ReceivedInvite> Received = new(
        "ReceivedInvite", a => new(a.Network(i => i.Network), a.Take(Field.InviterId, i => i.Inviter), a.Time(Field.Timestamp, i => i.CreatedAt)));

    private static readonly Shape<InviteAnswer, NetworkInvite> Sent = new(
        "SentInvite", a => new(a.Take(Field.Target, i => i.Target), a.Take(Field.InviterId, i => i.Inviter), a.Time(Field.Timestamp, i => i.CreatedAt)));

    public static readonly Change<(NetworkRef Network, NodeId Inviter, NodeId Target), InviteToNetwork, SentInvite> InviteToNetwork = new(
        "invite_to_network", "Invites a node to a network.", Credential.Any, CommandOrder.Pipelined,
        request: f => new InviteToNetwork(f.MutatedNetwork(i => i.Network), f.Take(Inviter, i => i.Inviter), f.Target(i => i.Target)),
        answer: a => new(
            a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target),
            a.Maybe(Field.Status, x => x.Results.Existed ? AlreadyInvited : null) == AlreadyInvited))
    {
        Challenge = m => LegacyChallenge.ForRole(m.Inviter, inviter => SignedText.Invite(inviter, m.Network, m.Target)),
    };

    public static readonly Change<(NodeId Node, NetworkRef Network, bool Accept), RespondInvite, InviteResponse> RespondInvite = new(
        "respond_invite", "Accepts or declines an invite.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RespondInvite(f.Node(i => i.Node), f.MutatedNetwork(i => i.Network), f.Take(Field.Accept, i => i.Accept)),
        answer: a =>
        {
            var network = a.Network(x => x.Mutation.Network);
            var admission = a.Group(Field.Address, x => x.Mutation.Accept ? new Admitted(new(x.Mutation.Network, x.Mutation.Node), x.Effects) : null, m => m.Admission(network));
            a.Give(Field.Accepted, x => x.Mutation.Accept);
            return new(network, admission);
        })
    {
        NeedsNetwork = m => m.Accept,
        Challenge = m => new(m.Node, SignedText.RespondInvite(m.Node, m.Network)),
    };

    public static readonly Change<(NetworkRef Network, NodeId Target), RevokeInvite, TargetOfNetwork> RevokeInvite = new(
        "revoke_invite", "Revokes an invite.", Credential.Any, CommandOrder.Pipelined,
        request: f => new RevokeInvite(f.MutatedNetwork(i => i.Network), f.Target(i => i.Target), f.ActingNode()),
        answer: a => new(a.Network(x => x.Mutation.Network), a.Take(Field.Target, x => x.Mutation.Target)));

    public static readonly Question<NodeId, PollInvites, Page<InboxAnswer, InboxCursor>, ListPage<ReceivedInvite>> PollInvites = new(
        "poll_invites", "Lists a node's pending invites.",
        request: f => new(f.Take(Field.NodeId, node => node), f.Limit(), f.After(AfterInvite)),
        find: (q, s) => s.State.PollInvites(q.Node, q.Limit, q.After),
        answer: a => new(a.List(Field.Invites, Received, x => x.Value.Items), a.Maybe(Field.Next, x => RevisionCursor(x.Value.Next?.Arrival))));

    public static readonly Question<NetworkId, ListInvites, Page<InviteAnswer, NodeId>, ListPage<NetworkInvite>> ListInvites = new(
        "list_invites", "Lists a network's pending invites.",
        request: f => new(f.Take(Field.NetworkId, network => network), f.Limit(), f.After(AfterNode)),
        find: (q, s) => Whole(s.State.ListInvites(q.Id, q.Limit ?? InvitesMax, q.After), q.Limit),
        answer: a =>
        {
            a.Give(Field.NetworkId, x => x.Network);
            return new(a.List(Field.Invites, Sent, x => x.Value.Items), a.Maybe(Field.Next, x => Cursor(x.Value.Next?.Value)));
        });
}
