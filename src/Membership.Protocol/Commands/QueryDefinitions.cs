using System.Globalization;
using Membership.Audit;
using Membership.Protocol.Answers;
using Membership.Protocol.Requests;
using Membership.Queries;

namespace Membership.Protocol.Commands;

/// <summary>The queries and the commands for operators, one row per command.</summary>
/// <remarks>To add a query, add a record and a row. The record determines which credential the query requires.</remarks>
internal static class QueryDefinitions
{
    private const int WaitMsMax = 30_000;

    // The numbers of items that fit into a frame if a node takes 64 bytes, an invite 32 bytes, and the tags of a member 7 bytes. Without these limits, the
    // replica would build lists that are too large to send.
    private const int NodesMax = 65_536;
    private const int InvitesMax = 131_072;
    private const int TagsMax = 600_000;

    // The number of values on a page when the request sets no limit.
    private const int ValuesMax = 1_000;

    // The number of entries that stock clients expect when they set no limit.
    private const int AuditLogEntries = 100;

    public static IReadOnlyList<QueryDefinition> Rows { get; } =
    [
        new QueryDefinition<ListNetworks>("list_networks", CommandOrder.Concurrent,
            read: f => new(f.Limit(), f.OptionalNetwork("after"), Requester(f)) { Name = f.OptionalText(FieldNames.Name) },
            answer: (q, a) => a.Writer.WriteNetworks(
                a.Request, a.Viewer.Revision, q.Name is { } name ? a.Viewer.ListNetworks(name) : a.Viewer.ListNetworks(q.Limit, q.After))),
        new QueryDefinition<GetNetwork>("get_network", CommandOrder.Concurrent,
            read: f => new(f.Network()),
            answer: (q, a) => a.Write(a.Viewer.GetNetwork(q.Id), a.Writer.WriteNetwork)),
        new QueryDefinition<ListNodes>("list_nodes", CommandOrder.Concurrent,
            read: f => new(f.Network(), f.Limit(), AfterMember(f), Requester(f)) { Selection = Selection(f) },
            answer: WriteNodes),
        new QueryDefinition<GetMemberRole>("get_member_role", CommandOrder.Concurrent,
            read: f => new(f.Network(), f.AnyNode(FieldNames.Target)),
            answer: (q, a) => a.Write(a.Viewer.GetMemberRole(q.Id, q.Target), a.Writer.WriteRole)),
        new QueryDefinition<GetMemberTags>("get_member_tags", CommandOrder.Concurrent,
            read: f => new(f.Network(), f.OptionalNode(FieldNames.Target), f.Limit(), AfterMember(f)),
            answer: (q, a) =>
            {
                if (q.Target is { } target) a.Write(a.Viewer.GetMemberTags(q.Id, target), q.Id, a.Writer.WriteTags);
                else a.WritePage(q.Limit, a.Viewer.GetAllMemberTags(q.Id, q.Limit ?? TagsMax, q.After), q.Id, a.Writer.WriteAllTags);
            }),
        new QueryDefinition<GetNetworkPolicy>("get_network_policy", CommandOrder.Concurrent,
            read: f => new(f.Network()),
            answer: (q, a) => a.Write(a.Viewer.GetNetworkPolicy(q.Id), q.Id, a.Writer.WritePolicy)),
        new QueryDefinition<GetExprPolicy>("get_expr_policy", CommandOrder.Concurrent,
            read: f => new(f.Network()),
            answer: (q, a) => a.Write(a.Viewer.GetExprPolicy(q.Id), q.Id, a.Writer.WriteExprPolicy)),
        new QueryDefinition<GetNode>("get_node", CommandOrder.Concurrent,
            read: f => new(f.AnyNode()),
            answer: (q, a) => a.Write(a.Viewer.GetNode(q.Node), a.Writer.WriteNode)),
        new QueryDefinition<PollInvites>("poll_invites", CommandOrder.Concurrent,
            read: f => new(f.AnyNode(), f.Limit(), AfterInvite(f)),
            answer: (q, a) => a.Write(a.Viewer.PollInvites(q.Node, q.Limit, q.After), a.Writer.WriteInbox)),
        new QueryDefinition<ListInvites>("list_invites", CommandOrder.Concurrent,
            read: f => new(f.Network(), f.Limit(), f.OptionalAnyNode("after")),
            answer: (q, a) => a.WritePage(q.Limit, a.Viewer.ListInvites(q.Id, q.Limit ?? InvitesMax, q.After), q.Id, a.Writer.WriteInvites)),
        new QueryDefinition<ListJoinKeys>("list_join_keys", CommandOrder.Concurrent,
            read: f => new(f.Network()),
            answer: (q, a) => a.Write(a.Viewer.ListJoinKeys(q.Id), q.Id, a.Writer.WriteJoinKeys)),

        new QueryDefinition<ListJoinRequests>("list_join_requests", CommandOrder.Concurrent,
            read: LifetimeReaders.ReadListJoinRequests,
            answer: (q, a) => a.Write(q.Id is { } id ? a.Viewer.ListJoinRequests(id) : a.Viewer.ListJoinRequests(q.Node!.Value), a.Writer.WriteJoinRequests)),

        new QueryDefinition<GetCertificate>("get_certificate", CommandOrder.Concurrent,
            read: f => new(f.Network(), f.AnyNode()),
            answer: WriteCertificate),

        new QueryDefinition<GetCertificateKeys>("get_certificate_keys", CommandOrder.Concurrent,
            read: _ => new(),
            answer: (_, a) => a.Writer.WriteCertificateKeys(a.Request, a.Viewer.Revision, a.Viewer.ListSigningKeys())),

        new QueryDefinition<GetRbacPreassignments>("get_rbac_preassignments", CommandOrder.Concurrent,
            read: f => new(f.Network(), f.Limit(), f.OptionalText("after")),
            answer: (q, a) => a.Write(a.Viewer.GetRbacPreassignments(q.Id, q.Limit, q.After), q.Id, a.Writer.WritePreAssignments)),
        new QueryDefinition<GetAudit>("get_audit", CommandOrder.Concurrent,
            read: f => new(Filter(f), f.Limit(), f.OptionalNumber("after", ulong.MaxValue)),
            answer: WriteAudit),
        new QueryDefinition<GetValue>("get_value", CommandOrder.Concurrent,
            read: f => new(ValueReaders.ReadScope(f), f.Text(FieldNames.Name)),
            answer: (q, a) => a.Write(a.Viewer.GetValue(q.Scope, q.Name), a.Writer.WriteValue)),
        new QueryDefinition<FindValue>("find_value", CommandOrder.Concurrent,
            read: ValueReaders.ReadFindValue,
            answer: (q, a) => a.Write(a.Viewer.FindValue(q.Name, q.Content, q.Among), a.Writer.WriteValue)),
        new QueryDefinition<ListValues>("list_values", CommandOrder.Concurrent,
            read: ValueReaders.ReadListValues,
            answer: (q, a) => a.Write(a.Viewer.ListValues(q.Selection, q.Limit ?? ValuesMax, q.After), a.Writer.WriteValues)),
        new QueryDefinition<ListValueDeclarations>("list_value_declarations", CommandOrder.Concurrent,
            read: _ => new(),
            answer: (_, a) => a.Write(a.Viewer.ListValueDeclarations(), a.Writer.WriteDeclarations)),
        new QueryDefinition<GetStatus>("status", CommandOrder.Concurrent, read: _ => new(), answer: null),
        new QueryDefinition<Watch>("watch", CommandOrder.Waiting, read: ReadWatch, answer: null),
        new QueryDefinition<ClusterStatus>("cluster_status", CommandOrder.Exclusive, read: _ => new(), answer: null),
        new QueryDefinition<ClusterAdd>("cluster_add", CommandOrder.Exclusive,
            read: f => new(f.Text("replica"), f.Text("raft_address"), f.Text("peer_address")),
            answer: null),
        new QueryDefinition<ClusterAddReader>("cluster_add_reader", CommandOrder.Exclusive,
            read: f => new(f.Text("replica"), f.Text("peer_address")),
            answer: null),
        new QueryDefinition<ClusterRemove>("cluster_remove", CommandOrder.Exclusive, read: f => new(f.Text("replica")), answer: null),
        new QueryDefinition<ClusterTransfer>("cluster_transfer", CommandOrder.Exclusive,
            read: f => new(f.OptionalText("replica")),
            answer: null),
        new QueryDefinition<SnapshotRead>("snapshot_read", CommandOrder.Exclusive, read: ReadSnapshotRead, answer: null),
    ];

    /// <summary>The queries that only stock clients of the Pilot Protocol send.</summary>
    public static IReadOnlyList<QueryDefinition> StockRows { get; } =
    [
        new QueryDefinition<GetAudit>("get_audit_log", CommandOrder.Concurrent,
            read: f => new(new() { Network = f.OptionalNetwork() is { IsBackbone: false } network ? network : null }, f.Limit() ?? AuditLogEntries, null),
            answer: WriteAuditLog),
        new QueryDefinition<GetNode>("get_identity", CommandOrder.Concurrent, read: f => new(f.AnyNode()), answer: WriteIdentity),
    ];

    /// <summary>Writes the answer to a query that can be answered from the state alone.</summary>
    public static void WriteAnswer(AnswerWriter writer, Request request, Viewer viewer) =>
        ((QueryDefinition)request.Definition).WriteAnswer(writer, request, viewer);

    // For a legacy signature, stock clients send the id of the signing node in one of these two fields.
    private static NodeId? Requester(RequestFields f) => f.FirstNode("requester_id", FieldNames.NodeId);

    // A caller that selects one member and receives all of them would take each of them for a match.
    private static void WriteNodes(ListNodes q, QueryAnswer a)
    {
        var selector = q.Id.IsBackbone ? null : q.Selection switch { ({ }, _) => FieldNames.PublicKey, (_, { }) => FieldNames.ExternalId, _ => null };
        if (selector is null) a.WritePage(q.Limit, Find(q, a.Viewer), q.Id, a.Writer.WriteMembers);
        else a.Writer.WriteError(ErrorAnswer.From(RequestFault.Argument(selector) with { Problem = "selects nodes only in the backbone: set network_id to 0" }));
    }

    private static NodeSelection? Selection(RequestFields f)
    {
        var details = f.OptionalFlag("details");
        var key = f.OptionalText(FieldNames.PublicKey);
        var externalId = f.OptionalText(FieldNames.ExternalId);
        if (!details && key is null && externalId is null) return null;

        // A key that cannot be parsed becomes a key that no node can have.
        _ = PublicKey.TryParse(key, out var read);
        return new(key is null ? null : read, externalId);
    }

    private static QueryResult<Page<MemberAnswer, MemberCursor>> Find(ListNodes q, Viewer viewer) => q is { Id.IsBackbone: true, Selection: { } selection }
        ? viewer.ListAllNodes(selection, q.Limit ?? NodesMax, q.After)
        : viewer.ListNodes(q.Id, q.Limit ?? NodesMax, q.After);

    // When `after` is a number, it is the id of the last node on the previous page. For the backbone, the replica returns this id in `next`.
    private static MemberCursor? AfterMember(RequestFields f)
    {
        if (AfterRevision(f) is { } revision) return new(NodeId.Nobody, revision);
        return f.OptionalAnyNode("after") is { } node ? new(node) : null;
    }

    private static InboxCursor? AfterInvite(RequestFields f)
    {
        if (AfterRevision(f) is { } revision) return new(NetworkId.Backbone, revision);
        return f.OptionalNetwork("after") is { } network ? new(network) : null;
    }

    // When `after` is a string, it is the value of `next` from the previous page. This value is a revision, which stays valid after the item with this revision
    // is deleted. When `after` is a number, it is an id.
    private static ulong? AfterRevision(RequestFields f)
    {
        if (f.TextAmongNumbers("after") is not { } text) return null;
        if (!ulong.TryParse(text, NumberStyles.None, NumberFormatInfo.InvariantInfo, out var revision)) f.Refuse("after");
        return revision;
    }

    private static AuditFilter Filter(RequestFields f) => new()
    {
        Network = f.OptionalNetwork(),
        Node = f.OptionalAnyNode(),
        Action = f.OptionalText("action"),
        FromRevision = f.OptionalNumber("from_revision", ulong.MaxValue),
    };

    private static void WriteAudit(GetAudit q, QueryAnswer a)
    {
        var result = a.Viewer.GetAudit(q.Filter, q.Limit, q.After);
        if (result.IsOk) a.Writer.WriteAudit(a.Request, a.Viewer.Revision, result.Answer!);
        else a.Writer.WriteError(new(result.Code) { OldestRevision = result.Answer?.OldestRevision });
    }

    // The viewer reads a limited number of records at once, so a page can be short although older records follow.
    private static void WriteAuditLog(GetAudit q, QueryAnswer a)
    {
        var entries = new List<AuditEntry>();
        ulong? before = null;
        do
        {
            var result = a.Viewer.GetLatestAudit(q.Filter, q.Limit!.Value - entries.Count, before);
            if (result.Answer is not { } page)
            {
                a.Writer.WriteError(new(result.Code));
                return;
            }

            entries.AddRange(page.Items);
            before = page.Next;
        }
        while (before is not null && entries.Count < q.Limit);

        a.Writer.WriteAuditLog(a.Request, a.Viewer.Revision, entries);
    }

    // A replica with an old state would certify a kicked node again and again.
    private static void WriteCertificate(GetCertificate q, QueryAnswer a)
    {
        if (q is { Consistency: Consistency.Linearizable, AtRevision: null }) a.Write(a.Viewer.GetCertifiedMember(q.Id, q.Node), a.Writer.WriteCertificate);
        else a.Writer.WriteError(new(Code.InvalidArgument) { Field = q.AtRevision is null ? "consistency" : "at_revision" });
    }

    private static void WriteIdentity(GetNode q, QueryAnswer a)
    {
        var result = a.Viewer.GetNode(q.Node);
        if (result.Answer is { ExternalId: null }) a.Writer.WriteError(new(Code.AdminRequired));
        else a.Write(result, a.Writer.WriteIdentity);
    }

    private static Watch ReadWatch(RequestFields f)
    {
        var from = f.Number("from_revision", ulong.MaxValue);
        var (network, node) = (f.OptionalNetwork(), f.OptionalAnyNode());
        var actions = f.IsAbsent("actions") ? [] : f.Texts("actions");
        return new(from, network, node, actions, f.Count("max"), (int)f.Number("wait_ms", WaitMsMax))
        {
            IsFollowed = f.OptionalFlag("follow"),
            HistoryOf = f.OptionalText("history_of"),
        };
    }

    private static SnapshotRead ReadSnapshotRead(RequestFields f)
    {
        var index = f.OptionalNumber("index", long.MaxValue);
        var offset = f.Number("offset", long.MaxValue);
        var length = f.Number("length", SnapshotRead.LengthMax);
        if (length == 0) f.Refuse("length");
        return new(index, offset, (int)length);
    }
}
