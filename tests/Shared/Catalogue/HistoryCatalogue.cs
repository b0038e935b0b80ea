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
            Purpose = "Callers receive the [events](../events.md) that they [may see](../queries.md#visible-events), in revision order.",
            Callers = $"{Allowed.Everyone}. With `network_id`, the caller must be able to see that network",
            Methods = ["WatchAsync"],
            Tool = ["watch"],
            Fields = new()
            {
                ["network_id"] = "Returns only this network's events, `node.suspension_set` for its members, and `cluster.time_corrected`.",
                ["node_id"] = "Returns only events about this node.",
                ["actions"] = "Returns only events with these actions. An unknown action gets `invalid_argument`.",
                ["wait_ms"] = "The maximum time to wait for an event, in ms.",
                ["history_of"] = "The cluster that `from_revision` came from. If the replica's cluster id differs, as it does after a restore, the response "
                    + "has `gone`. With an empty string, the first response is sent immediately.",
                ["follow"] = "True to stream subsequent pages, as server-sent events over HTTP. Ignored unless the query is `linearizable`.",
            },
            Rejections =
            [
                BadField,
                StreamsAtLimit,
                new(NodeNotFound, "`node_id` is 0."),
                new(NetworkNotFound, "The network is the backbone or, for callers other than registry admins, does not exist or is hidden."),
            ],
            Effects = """
                - The replica responds as soon as there are events, or with none after `wait_ms`. A replica with thousands of watchers serves them one after
                  another, so events may arrive a second late.
                - If this replica no longer retains the requested events, the response has `gone` and `oldest` instead. Another replica may still have them.
                - The response also has `gone` for a revision from before a restore or from another restore, and in place of `cluster.held_records_changed`,
                  because records that expire or return during a [hold](../time.md#holds) have no events.
                  Read the present state, and continue from its revision.
                - The checks run for every page, so a watch closes with `network_not_found` once the caller can no longer see the network.
                - Network ids can be reused. Events that predate a network's creation belong to an earlier network with the same id.
                """,
            Answer = new()
            {
                ["cluster"] = "The cluster id, to send as `history_of`.",
                ["oldest"] = "With `gone`: the oldest revision whose events the replica retains.",
                ["more"] = "True if the stream continues with another page.",
            },
        },
        new("get_audit")
        {
            Purpose = "The cluster retains at most the last 65 536 [records](../events.md#audit-trail).",
            Callers = Allowed.Admins,
            Methods = ["GetAuditAsync"],
            Tool = ["audit"],
            Fields = new()
            {
                ["network_id"] = "Returns only this network's records.",
                ["node_id"] = "Returns only records with an attribute that refers to this node.",
                ["action"] = "Returns only records with this action. An unknown action gets `invalid_argument`.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                new(NetworkNotFound, "`network_id` is 0."),
                new(NodeNotFound, "`node_id` is 0."),
                new(
                    AuditTruncated,
                    "`from_revision` or `after` asks for records that are no longer retained, or `from_revision` is from another restore. The error "
                    + "includes `oldest`, the revision from which to read instead."),
                ListTooLarge,
            ],
            Answer = new()
            {
                ["records"] = "The records, oldest first.",
                ["oldest"] = "The oldest revision whose records are all retained.",
                ["truncated"] = "True on the first page of a request without `from_revision`, if older records have been dropped.",
            },
        },
    ];
}
