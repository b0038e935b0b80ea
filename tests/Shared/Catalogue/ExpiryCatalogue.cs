using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the expiry of memberships and nodes.</summary>
internal static class ExpiryCatalogue
{
    private const string EndOfNode = "The earlier of the node's fixed expiry and the end of its lease, in Unix seconds. Absent if the node has neither.";

    public static CommandEntry[] Entries { get; } =
    [
        new("set_member_expiry")
        {
            Purpose = "At its expiry, the member leaves the network. The request needs either `expires_in_s` or `expires_at`.",
            Callers = $"{Allowed.Owner}. Its members with the role `admin` and its admin token are allowed if the target is a plain member",
            Methods = ["SetMemberExpiryAsync"],
            Tool = ["member expiry"],
            Rejections =
            [
                .. ManagerGate,
                BadExpiry,
                TargetNotMember,
                new(RoleRequired, "The caller or its token has the role `admin`, and the target is not a plain member."),
                AsGuest("the request removes an expiry, or extends it beyond the guest's own"),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The membership gets the expiry. It also ends with its node, if that expires earlier.
                - The caller becomes the setter of the expiry, even if the date stays. A new join key then no longer replaces it.
                - An expiry that another caller sets is *imposed*, and makes the member a [guest](../admission.md#guests). A guest cannot give access that
                  outlasts its expiry, and the tokens that it has set end when it expires.
                - After an imposed expiry, the join keys that have admitted the machine refuse it. The join rule may still admit it.
                """,
            Events = [new("member.expiry_set", "The expiry changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = "The expiry of the membership, in Unix seconds. Absent if it has none." },
        },
        new("set_node_expiry")
        {
            Purpose = "At this expiry, the node is deregistered. The request needs either `expires_in_s` or `expires_at`.",
            Callers = Allowed.Admins,
            Methods = ["SetNodeExpiryAsync"],
            Tool = ["node expiry"],
            Rejections = [BadField, NotAdmin, BadExpiry, UnknownNode],
            WhenFull = FullState.Reserve,
            Effects = """
                - The node gets the fixed expiry, which no renewal moves. An ephemeral node expires earlier if its lease ends first.
                - Until then, the node keeps all its rights, and no other member inherits the date.
                - At the expiry, the tokens that the node has set end, and the join keys that have admitted the machine [refuse it](../admission.md#removals).
                """,
            Events = [new("node.expiry_set", "The expiry changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = "The fixed expiry, in Unix seconds, even if the node's lease ends earlier. Absent if the node has none." },
        },
        new("set_node_ephemeral")
        {
            Purpose = "The node renews its [lease](../time.md#leases) with [`renew_node`](renew_node.md).",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["SetNodeEphemeralAsync"],
            Tool = ["node ephemeral"],
            Fields = new() { ["lifetime_s"] = "The lifetime (TTL) of the lease in seconds: 30 s to 3 653 days. The value 0 removes the lease." },
            Rejections =
            [
                BadField,
                NotNodeOrAdmin,
                new(ExpiryInvalid, "The lifetime is neither 0 nor between 30 s and 3 653 days."),
                UnknownNode,
                new(NotAuthorized, "The node itself removes or exceeds a lifetime that a registry admin or a join key has set."),
                new(TooManyMemberships, "The lifetime is not 0, and the node has more than 100 memberships."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The node gets the lifetime, and its lease ends one lifetime from now.
                - The caller becomes the setter of the lifetime, unless the node only repeats its present one. A new join key then no longer replaces it.
                - An ephemeral node can have at most 100 memberships. The lease restricts nothing else, and a machine whose lease has lapsed can enrol again.
                """,
            Events = [new("node.ephemeral_set", "The lifetime changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = EndOfNode },
        },
        new("renew_node")
        {
            IsOpenToSuspended = true,
            Purpose = "Renew three times in each lifetime, so that one lost renewal does no harm.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["RenewNodeAsync"],
            Tool = ["node renew"],
            Rejections = [BadField, NotNodeOrAdmin, UnknownNode],
            WhenFull = null,
            Effects = """
                - The [lease](../time.md#leases) ends one lifetime from now. The node's fixed expiry does not move.
                - For a node without a lease, the command succeeds and changes nothing.
                """,
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = EndOfNode },
        },
    ];
}
