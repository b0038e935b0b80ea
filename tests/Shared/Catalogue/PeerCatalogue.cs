using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The rules that make members peers, and the queries for the peers of a node.</summary>
internal static class PeerCatalogue
{
    private static Dictionary<string, string> Selection { get; } = new()
    {
        ["network_id"] = "Selects the peers in this network. Without it, all networks of the node count, except the backbone.",
        ["value_names"] = "Up to 16 names of values to include.",
    };

    private static RejectionRow[] SelectionChecks { get; } =
    [
        NotNodeOrAdmin,
        UnknownNode,
        new(NotAMember, "The request has `network_id`, and the node is not a member of such a network."),
    ];

    private static Dictionary<string, string> PeerFields { get; } = new(ValueCatalogue.ValueFields("peers[].values[]."))
    {
        ["peers[].networks"] = "The peer's memberships in those selected networks in which it is a peer of the node.",
        ["peers[].values"] = "The values of the peer and of these memberships that `value_names` names, and that the node may read.",
        ["peers[].values_truncated"] = "True when the peer has more than 160 KiB of such values. The further ones are missing.",
    };

    public static CommandEntry[] Entries { get; } =
    [
        new("set_peer_rules")
        {
            Purpose = "Two members are peers if one pair matches their tags, in either order. The network needs no enterprise flag.",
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
                - The pairs replace all former ones. They are stored in order, and without duplicates. A new network has the single pair `*:*`.
                - The rules decide [`list_peers`](list_peers.md), [`watch_peers`](watch_peers.md), [`are_peers`](are_peers.md), and the values whose readers
                  are `peers`. Owners and admins have no more peers than other members.
                - With other rules than `*:*`, a plain member gets the keys of its peers only, also from [`get_node`](get_node.md) and in events.
                - The ids, roles, tags and events of all members stay visible, and so do the rules and the values whose readers are `viewers`. The key of a node
                  is public before the node joins, and after it has left.
                """,
            Events = [new("network.peer_rules_changed", "The rules change.")],
            MayYieldNoEvent = true,
            Answer = new() { ["pairs"] = "The pairs as they are stored." },
        },
        new("list_peers")
        {
            Purpose = "The list always comes in pages, which end after 256 KiB. [`watch_peers`](watch_peers.md) also sends the changes.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["ListPeersAsync", "GetPeersAsync"],
            Tool = ["node peers"],
            Fields = new(Selection) { ["limit"] = "The largest number of items on a page. The default is 1 000." },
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
            Callers = "each of the two nodes, and registry admins",
            Methods = ["ArePeersAsync"],
            Tool = ["node are-peers"],
            Fields = new() { ["node_id"] = "One node.", ["target_node_id"] = "The other node." },
            Rejections = [BadField, new(NotAuthorized, "The caller is neither one of the two nodes nor a registry admin.")],
            Answer = new()
            {
                ["node_id"] = "One node.",
                ["target_node_id"] = "The other node.",
                ["are_peers"] = "True when the nodes differ and are [peers](list_peers.md) in some network. False if one of them is not registered.",
            },
        },
        new("watch_peers")
        {
            Purpose = "Use it to keep a [list of peers](../../embed/peers.md) current.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["WatchPeersAsync"],
            Tool = ["node watch-peers"],
            Fields = new(Selection)
            {
                ["cursor"] = "The `cursor` of the last page, from any replica. Without it, the answer begins a new list.",
                ["include_self"] = "True to get the node itself in `self`, so that a machine learns its own address.",
                ["wait_ms"] = "The longest wait for a change, in ms. The default is 10 000.",
                ["follow"] = "True to receive further pages without a request. Over HTTP, they are server-sent events.",
            },
            Rejections =
            [
                BadField,
                new(
                    InvalidArgument,
                    "The request has `at_revision`, or a cursor that is not valid. Or its consistency is not `linearizable`, and it has `follow` or a "
                    + "`wait_ms` other than 0."),
                StreamsAtLimit,
                .. SelectionChecks,
                new(InvalidArgument, "`value_names` names a `quiet` value, whose changes yield no events."),
            ],
            Effects = """
                - The answer is sent as soon as the peers differ from the cursor, or after `wait_ms`. With `follow`, the first page comes at once.
                - With `reset`, discard your list first. This happens without a cursor, and when the changes are unknown, large, or about the node's own
                  memberships. It also happens when other rules, tags or a suspension change what the node may see.
                - With `include_self`, each page with `reset` has `self`, and a change of the node's own key, roles, tags or selected values begins a new list.
                - Then add or replace `peers`, and remove the nodes in `removed`.
                - With `partial`, the list continues on the next page. After any other page, your list equals [`list_peers`](list_peers.md) at `revision`.
                - The checks are made for each page. So a stream ends with an error when its node is gone or has left the selected network.
                - A cursor from an unrelated registry, as after a [new founding](../../embed/peers.md#if-the-registry-is-bootstrapped-again), gets `wrong_cluster`,
                  whether or not the credential is valid here. Keep your list, and try again later with the same cursor.
                """,
            Answer = new(PeerFields.Concat(ValueCatalogue.ValueFields("self.values[].")))
            {
                ["peers"] = "The peers to add or replace, ordered by id.",
                ["self"] = "With `include_self` and `reset`: the node itself in the form of a peer. Absent if the node has no selected network.",
                ["cursor"] = "The position for the next request, at any replica.",
                ["more"] = "True when another page follows without a request.",
            },
        },
    ];
}
