using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedEffects;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for join requests.</summary>
internal static class JoinRequestCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("request_join")
        {
            Purpose = "The network's owner or one of its admins approves or declines with [`decide_join_request`](decide_join_request.md).",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["RequestJoinAsync"],
            Tool = ["join-request send"],
            Rejections =
            [
                BadField,
                NamesBackbone,
                NotNodeOrAdmin,
                UnknownNode,
                UnknownNetwork,
                new(NotApprovalNetwork, "The join rule is not `approval`."),
                IsMember,
                new(TooManyJoinRequests, "The join request is new, and the node has 100 live ones, or the network has 1 000."),
            ],
            Effects = """
                - A join request is created, which expires when it is more than 30 days old.
                - If the node already has a live join request for the network, the command succeeds and changes nothing.
                """,
            Events = [new("join_request.created", "The node had no live join request to the network.")],
            MayYieldNoEvent = true,
            Answer = new() { ["existing"] = "True if the node had a live join request to the network." },
        },
        new("decide_join_request")
        {
            Purpose = "Use [`list_join_requests`](list_join_requests.md) to find pending requests.",
            Callers = Allowed.Managers,
            Methods = ["DecideJoinRequestAsync"],
            Tool = ["join-request approve", "join-request decline"],
            Fields = new() { ["target_node_id"] = "The node that asked to join." },
            Rejections =
            [
                .. ManagerGate,
                new(JoinRequestNotFound, "The target has no live join request to the network."),
                .. Room("This check applies only if `approve` is true. The join request is kept."),
            ],
            WhenFull = $"{FullState.Growth} Declining is exempt.",
            Effects = $"""
                - The join request is deleted. If `approve` is true, the node becomes a member.
                {NewRole}
                {Admitted}
                - If the caller is a [guest](../admission.md#guests) or an admin token set by a guest, the new member inherits the guest's expiry.
                """,
            Events =
            [
                new("join_request.removed", "The caller approves.", "approved"),
                new("join_request.removed", "The caller declines.", "declined"),
                new("network.joined", "The caller approves."),
                SuspendedAgain,
                .. Activation,
                InheritedExpiry,
                InviteEndsByJoining,
            ],
            Answer = new()
            {
                ["target_node_id"] = "The node that asked to join.",
                ["role"] = "The role of the new member. Absent if the caller declines.",
                ["expires_at"] = "The expiry inherited from a guest, in Unix seconds.",
            },
        },
        new("withdraw_join_request")
        {
            Purpose = "The node can ask again later.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["WithdrawJoinRequestAsync"],
            Tool = ["join-request withdraw"],
            Rejections =
            [
                BadField,
                NamesBackbone,
                NotNodeOrAdmin,
                new(JoinRequestNotFound, "The node has no live join request to the network, or the node or network does not exist."),
            ],
            WhenFull = null,
            Effects = "- The join request is deleted.",
            Events = [new("join_request.removed", "Always.", "withdrawn")],
        },
        new("list_join_requests")
        {
            Purpose = "Specify either `network_id` or `node_id`. The list is not paginated.",
            Callers = $"{Allowed.Managers}. With `node_id`, it is allowed for {Allowed.NodeOrAdmins}",
            Methods = ["ListJoinRequestsAsync", "ListSentJoinRequestsAsync"],
            Tool = ["join-request list", "join-request sent"],
            Fields = new() { ["network_id"] = "Selects the join requests to this network.", ["node_id"] = "Selects the join requests of this node." },
            Rejections =
            [
                BadField,
                .. ManagerQuery.Select(row => row with { When = $"With `network_id`: {row.When}" }),
                new(NotAuthorized, "With `node_id`: The caller is neither this node nor a registry admin."),
                new(NodeNotFound, "With `node_id`: The node is not registered."),
            ],
            Answer = new()
            {
                ["requests"] = "The live join requests, oldest first. Ties within a millisecond are ordered by id.",
                ["requests[].timestamp"] = "When the request was made, in Unix seconds.",
            },
        },
    ];
}
