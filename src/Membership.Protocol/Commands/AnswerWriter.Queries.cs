using Membership.Events;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Protocol.Answers;

// The row of each command declares its answer. A new query needs no method here.
public sealed partial class AnswerWriter
{
    /// <summary>Writes the response to <c>list_networks</c>.</summary>
    public void WriteNetworks(Request request, ulong revision, Page<NetworkAnswer, NetworkId> page) =>
        NetworkCommands.ListNetworks.Write(this, request, revision, new(Arguments.Required(page)));

    /// <summary>Writes the response to <c>get_network</c>.</summary>
    public void WriteNetwork(Request request, ulong revision, NetworkAnswer network) =>
        NetworkCommands.GetNetwork.Write(this, request, revision, new(Arguments.Required(network)));

    /// <summary>Writes the response to <c>list_nodes</c>. The field <c>next</c> is a node id for the backbone, and a string for any other network.</summary>
    public void WriteMembers(Request request, ulong revision, NetworkId network, Page<MemberAnswer, MemberCursor> page) =>
        MemberCommands.ListNodes.Write(this, request, revision, new(Arguments.Required(page)), network);

    /// <summary>Writes the response to <c>get_network_policy</c>.</summary>
    public void WritePolicy(Request request, ulong revision, NetworkId network, NetworkPolicy policy) =>
        NetworkCommands.GetNetworkPolicy.Write(this, request, revision, new(Arguments.Required(policy)), network);

    /// <summary>Writes the response to <c>get_expr_policy</c>. It contains the document byte for byte, if the network has one.</summary>
    public void WriteExprPolicy(Request request, ulong revision, NetworkId network, ExprPolicyAnswer policy) =>
        NetworkCommands.GetExprPolicy.Write(this, request, revision, new(Arguments.Required(policy)), network);

    /// <summary>Writes the response to <c>get_rbac_preassignments</c>.</summary>
    public void WritePreAssignments(Request request, ulong revision, NetworkId network, PreAssignmentsAnswer answer) =>
        NetworkCommands.GetRbacPreassignments.Write(this, request, revision, new(Arguments.Required(answer)), network);

    /// <summary>Writes the response to <c>get_node</c>.</summary>
    public void WriteNode(Request request, ulong revision, NodeAnswer node) =>
        NodeCommands.GetNode.Write(this, request, revision, new(Arguments.Required(node)));

    /// <summary>Writes the response to <c>get_member_role</c>.</summary>
    public void WriteRole(Request request, ulong revision, RoleAnswer answer) =>
        MemberCommands.GetMemberRole.Write(this, request, revision, new(Arguments.Required(answer)));

    /// <summary>Writes the response to <c>get_member_tags</c> for one member.</summary>
    public void WriteTags(Request request, ulong revision, NetworkId network, TagsAnswer answer) =>
        MemberCommands.GetMemberTags.Write(this, request, revision, new(new(Arguments.Required(answer), All: null)), network);

    /// <summary>Writes the response to <c>get_member_tags</c> for all members. It has an object that maps each node id to a list of tags.</summary>
    public void WriteAllTags(Request request, ulong revision, NetworkId network, Page<TagsAnswer, MemberCursor> page) =>
        MemberCommands.GetMemberTags.Write(this, request, revision, new(new(One: null, Arguments.Required(page))), network);

    /// <summary>Writes the response to <c>poll_invites</c>. The field <c>next</c> is a string.</summary>
    public void WriteInbox(Request request, ulong revision, Page<InboxAnswer, InboxCursor> page) =>
        InviteCommands.PollInvites.Write(this, request, revision, new(Arguments.Required(page)));

    /// <summary>Writes the response to <c>list_invites</c>.</summary>
    public void WriteInvites(Request request, ulong revision, NetworkId network, Page<InviteAnswer, NodeId> page) =>
        InviteCommands.ListInvites.Write(this, request, revision, new(Arguments.Required(page)), network);

    /// <summary>Writes the response to <c>get_audit</c>. The attributes of a record keep their order, because the hashes depend on it.</summary>
    public void WriteAudit(Request request, ulong revision, AuditAnswer answer) =>
        HistoryCommands.GetAudit.Write(this, request, revision, new(Arguments.Required(answer)));

    /// <summary>Writes the response to <c>status</c>.</summary>
    public void WriteStatus(Request request, StatusAnswer status) =>
        ClusterCommands.Status.Write(this, request, Arguments.Required(status).Revision, new(status));

    /// <summary>Writes the response to <c>cluster_status</c>.</summary>
    public void WriteCluster(Request request, ulong revision, IReadOnlyList<ReplicaAnswer> replicas) =>
        ClusterCommands.ClusterStatus.Write(this, request, revision, new(Arguments.Required(replicas)));

    /// <summary>Writes the response to <c>snapshot_read</c>.</summary>
    public void WriteSnapshotPiece(Request request, ulong revision, SnapshotPieceAnswer piece) =>
        ClusterCommands.SnapshotRead.Write(this, request, revision, new(Arguments.Required(piece)));

    /// <summary>Writes a success without further fields, for a change of the cluster.</summary>
    public void WriteDone(Request request, ulong revision) => ClusterCommands.Remove.Write(this, request, revision, new(request));

    /// <summary>Writes the response to <c>watch</c>. The field <c>time</c> of an event is in Unix ms.</summary>
    /// <returns>False when the response was too large for a frame and was replaced by the error <see cref="Code.AnswerTooLarge"/>.</returns>
    public bool WriteEvents(Request request, ulong revision, WatchAnswer answer) => WriteEvents(request, revision, Arguments.Required(answer), eventsJson: default);

    /// <summary>Writes the answer to <c>watch</c> with the JSON from <see cref="ToText"/>.</summary>
    internal bool WriteEvents(Request request, ulong revision, WatchAnswer answer, ReadOnlyMemory<byte> eventsJson) =>
        HistoryCommands.Watch.Write(this, request, revision, new(new(answer, Cluster, eventsJson)));

    /// <summary>Returns one object as JSON, which many answers can share.</summary>
    internal static byte[] ToText<TFrom, TTo>(Shape<TFrom, TTo> shape, TFrom item)
    {
        using var writer = new AnswerWriter();
        writer.Text.WriteStartObject();
        shape.Form(new(writer.Form, item));
        writer.Text.WriteEndObject();
        writer.Text.Flush();
        return writer.Json.ToArray();
    }

    /// <summary>Returns events as a JSON list, which the answers of many watchers can share.</summary>
    internal static byte[] ToText(IEnumerable<AppliedEvent> events)
    {
        using var writer = new AnswerWriter();
        writer.Text.WriteStartArray();
        foreach (var applied in events)
        {
            writer.Text.WriteStartObject();
            HistoryCommands.Event.Form(new(writer.Form, applied));
            writer.Text.WriteEndObject();
        }

        writer.Text.WriteEndArray();
        writer.Text.Flush();
        return writer.Json.ToArray();
    }
}
