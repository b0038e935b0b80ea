using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The rules that make members peers, and the queries for the peers of a node.</summary>
internal static class PeerCatalogue
{
    private static Dictionary<string, string> Selection { get; } = new()
    {
        ["network_id"] = "Returns only peers in this network. If omitted, all of the node's networks except the backbone are selected.",
        ["value_names"] = "The names of up to 16 values to include.",
    };

    private static RejectionRow[] SelectionChecks { get; } =
    [
        NotNodeOrAdmin,
        UnknownNode,
        new(NotAMember, "`network_id` is set, and the node is not a member of a network with that id."),
    ];

    private static Dictionary<string, string> PeerFields { get; } = new(ValueCatalogue.ValueFields("peers[].values[]."))
    {
        ["peers[].networks"] = "The peer's memberships in the selected networks where the two nodes are peers.",
        ["peers[].values"] = "The values of the peer and these memberships that are listed in `value_names` and readable by the node.",
        ["peers[].values_truncated"] = "True if these values exceed 160 KiB for the peer. The rest are omitted.",
    };

    public static CommandEntry[] Entries { get; } =
    [
        new("set_peer_rules")
        {
            Purpose = "Two members are peers if any pair matches their tags, in either order. The enterprise flag is not required.",
            Callers = Allowed.Managers,
            Methods = ["SetPeerRulesAsync"],
            Tool = ["network peer-rules"],
            Fields = new()
            {
                ["pairs"] = "Up to 256 pairs such as `laptop:server`. Each side is a tag, or `*` for any member. An empty list connects nobody.",
            },
            Rejections = [.. ManagerGate, new(TagInvalid, $"A side is neither `*` nor {TagRule}.")],
            WhenFull = FullState.Reserve,
            Effects = """
                - The pairs replace all existing ones, and are stored sorted and deduplicated. A new network has the single pair `*:*`.
                - The rules govern [`list_peers`](list_peers.md), [`watch_peers`](watch_peers.md), [`are_peers`](are_peers.md), and access to values whose
                  readers are `peers`. Owners and admins get no additional peers.
                - Under any rules other than `*:*`, a plain member can see only its peers' keys, including through [`get_node`](get_node.md) and events.
                - All members' ids, roles, tags and events stay visible, as do the rules and the network and member values whose readers are `viewers`.
                """,
            Events = [new("network.peer_rules_changed", "The rules change.")],
            MayYieldNoEvent = true,
            Answer = new() { ["pairs"] = "The pairs as they are stored." },
        },
        new("list_peers")
        {
            Purpose = "On the wire, the list is always paginated, with a new page after 256 KiB. Without a limit, `ListPeersAsync` fetches all pages. To "
                + "follow changes as well, use [`watch_peers`](watch_peers.md).",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["ListPeersAsync", "GetPeersAsync"],
            Tool = ["node peers"],
            Fields = new(Selection) { ["limit"] = "The maximum number of items per page. The default is 1 000." },
            Rejections = [BadField, .. SelectionChecks],
            Effects = """
                - A peer is another member of one of the node's networks, if the [peer rules](set_peer_rules.md) of that network connect the two.
                - A [suspended](set_member_suspended.md) member has no peers in its network, and is nobody's peer there.
                """,
            Answer = PeerFields,
        },
        new("are_peers")
        {
            Purpose = "The backbone does not count.",
            Callers = "either of the two nodes, and registry admins",
            Methods = ["ArePeersAsync"],
            Tool = ["node are-peers"],
            Fields = new() { ["node_id"] = "One node.", ["target_node_id"] = "The other node." },
            Rejections = [BadField, new(NotAuthorized, "The caller is neither one of the two nodes nor a registry admin.")],
            Answer = new()
            {
                ["node_id"] = "One node.",
                ["target_node_id"] = "The other node.",
                ["are_peers"] = "True if the nodes differ and are [peers](list_peers.md) in some network. False if one of them is not registered.",
            },
        },
        new("watch_peers")
        {
            Purpose = "Use it to keep a [peer list](../../embed/peers.md) up to date.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["WatchPeersAsync"],
            Tool = ["node watch-peers"],
            Fields = new(Selection)
            {
                ["cursor"] = "The `cursor` from the previous page, issued by any replica. If omitted, the response starts a new list.",
                ["include_self"] = "True to return the node itself in `self`, so that a machine can learn its own address.",
                ["wait_ms"] = "The maximum time to wait for a change, in ms. The default is 10 000.",
                ["follow"] = "True to stream subsequent pages, as server-sent events over HTTP.",
            },
            Rejections =
            [
                BadField,
                new(
                    InvalidArgument,
                    "The request has `at_revision` or an invalid cursor. Also returned for `follow` or a nonzero `wait_ms` if the consistency is not "
                    + "`linearizable`."),
                StreamsAtLimit,
                .. SelectionChecks,
                new(InvalidArgument, "`value_names` includes a `quiet` value, whose changes emit no events."),
            ],
            Effects = """
                - The replica responds as soon as the peers have changed since the cursor, or after `wait_ms`. With `follow`, it sends the first page
                  immediately.
                - If a page has `reset`, discard your list first. A reset happens when there is no cursor, or when the changes are unknown, are large, or
                  concern the node's own memberships. It also happens when new rules, tags or a suspension change what the node may see.
                - With `include_self`, every `reset` page includes `self`, and a change to the node's own key, roles, tags or selected values causes a reset.
                - To apply a page, add or replace the nodes in `peers`, and delete those in `removed`.
                - With `partial`, the list continues on the next page. After any other page, your list equals [`list_peers`](list_peers.md) at `revision`.
                - The checks run for every page, so a stream closes with an error once its node is gone or has left the selected network.
                - A cursor from an unrelated registry, as after a [new bootstrap](../../embed/peers.md#if-the-registry-is-bootstrapped-again), gets
                  `wrong_cluster` whether or not the credential is valid here. Keep your list, and retry later with the same cursor.
                """,
            Answer = new(PeerFields.Concat(ValueCatalogue.ValueFields("self.values[].")))
            {
                ["peers"] = "The peers to add or replace, ordered by id.",
                ["self"] = "With `include_self` and `reset`: the node itself, in the same format as a peer. Absent if the node has no selected network.",
                ["cursor"] = "The position to resume from, valid on any replica.",
                ["more"] = "True if the stream continues with another page.",
            },
        },
    ];
}
