using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The queries for events and the audit trail.</summary>
internal static class HistoryCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("watch")
        {
            Purpose = "Each caller gets the [events](../events.md) that it [may see](../queries.md#visible-events), in the order of their revisions.",
            Callers = $"{Allowed.Everyone}. With `network_id`, the caller must be able to see that network",
            Methods = ["WatchAsync"],
            Tool = ["watch"],
            Fields = new()
            {
                ["network_id"] = "Selects the events of this network, `node.suspension_set` of its members, and `cluster.time_corrected`.",
                ["node_id"] = "Selects the events about this node.",
                ["actions"] = "Selects the events with these actions.",
                ["wait_ms"] = "The longest wait for an event, in ms.",
                ["history_of"] = "The cluster that `from_revision` comes from. If the replica has another cluster id, as after a restore, the answer has "
                    + "`gone`. With an empty text, the first answer comes at once.",
                ["follow"] = "True to receive further pages without a request. Over HTTP, they are server-sent events. It is ignored unless the query is "
                    + "`linearizable`.",
            },
            Rejections =
            [
                BadField,
                StreamsAtLimit,
                new(NodeNotFound, "`node_id` is 0."),
                new(NetworkNotFound, "The network is the backbone. Or the caller is not a registry admin, and the network does not exist or is hidden."),
            ],
            Effects = """
                - The answer is sent as soon as there are events, or after `wait_ms` without events. A replica with thousands of watchers answers them in
                  turn, so events may arrive a second late.
                - If this replica no longer holds the requested events, the answer has `gone` and `oldest` instead. Another replica may still hold them.
                - The checks are made for each page. So a watch ends with `network_not_found` when its caller can no longer see the network.
                """,
            Answer = new()
            {
                ["cluster"] = "The id of the cluster, for `history_of`.",
                ["oldest"] = "With `gone`: the oldest revision whose events the replica holds.",
                ["more"] = "True when another page follows without a request.",
            },
        },
        new("get_audit")
        {
            Purpose = "The state holds the last 65 536 [records](../events.md#audit-trail) at most.",
            Callers = Allowed.Admins,
            Methods = ["GetAuditAsync"],
            Tool = ["audit"],
            Fields = new()
            {
                ["network_id"] = "Selects the records of this network.",
                ["node_id"] = "Selects the records that name this node in an attribute.",
                ["action"] = "Selects the records with this action.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                new(NetworkNotFound, "`network_id` is 0."),
                new(NodeNotFound, "`node_id` is 0."),
                new(AuditTruncated, "`from_revision` or `after` asks for records that the state has dropped. The error has `oldest`."),
                ListTooLarge,
            ],
            Answer = new()
            {
                ["records"] = "The records, the oldest first.",
                ["oldest"] = "The oldest revision of which the state holds all records.",
                ["truncated"] = "True on the first page of a request without `from_revision`, if the state has dropped records.",
            },
        },
    ];
}
