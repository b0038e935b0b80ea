using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for the expiry of memberships and nodes.</summary>
internal static class ExpiryCatalogue
{
    private const string EndOfNode = "The node's fixed expiry or lease expiry, whichever is earlier, in Unix seconds. Absent if it has neither.";

    public static CommandEntry[] Entries { get; } =
    [
        new("set_member_expiry")
        {
            Purpose = "When the membership expires, the node leaves the network. Specify either `expires_in_s` or `expires_at`.",
            Callers = $"{Allowed.Owner}. Its members with the `admin` role and its admin token are allowed if the target is a plain member",
            Methods = ["SetMemberExpiryAsync"],
            Tool = ["member expiry"],
            Rejections =
            [
                .. ManagerGate,
                BadExpiry,
                TargetNotMember,
                new(RoleRequired, "The caller or its token has the `admin` role, and the target is not a plain member."),
                AsGuest("the request removes an expiry, or extends it beyond the guest's own"),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The membership expires at the given time, or with its node if that expires earlier.
                - The caller is recorded as the expiry's setter even if the date is unchanged, so a new join key will not replace it.
                - An expiry set by another caller is *imposed*, and makes the member a [guest](../admission.md#guests). A guest cannot grant access that
                  outlasts its expiry, and the tokens that it set are revoked when it expires.
                - Once an imposed expiry has passed, the machine cannot rejoin with the join keys that admitted it. The join rule may still admit it.
                """,
            Events = [new("member.expiry_set", "The expiry changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = "The expiry of the membership, in Unix seconds. Absent if it has none." },
        },
        new("set_node_expiry")
        {
            Purpose = "When the node expires, it is deregistered. Specify either `expires_in_s` or `expires_at`.",
            Callers = Allowed.Admins,
            Methods = ["SetNodeExpiryAsync"],
            Tool = ["node expiry"],
            Rejections = [BadField, NotAdmin, BadExpiry, UnknownNode],
            WhenFull = FullState.Reserve,
            Effects = """
                - The expiry is fixed, so renewals do not extend it. An ephemeral node expires earlier if its lease lapses first.
                - Until then, the node keeps all its permissions, and no other member inherits the date.
                - At the fixed expiry, the tokens that the node set are revoked, and the join keys that admitted the machine
                  [reject it](../admission.md#removals).
                - An expired node emits `network.left` for each of its networks, then `node.deregistered`. The [sweep](../time.md#the-sweep) can spread these
                  events over several log entries if the node has many networks.
                """,
            Events = [new("node.expiry_set", "The expiry changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = "The fixed expiry in Unix seconds, even if the lease expires earlier. Absent if the node has none." },
        },
        new("set_node_ephemeral")
        {
            Purpose = "The node renews its [lease](../time.md#leases) with [`renew_node`](renew_node.md).",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["SetNodeEphemeralAsync"],
            Tool = ["node ephemeral"],
            Fields = new() { ["lifetime_s"] = "The lease lifetime (TTL) in seconds, from 30 s to 3 653 days, or 0 to remove the lease." },
            Rejections =
            [
                BadField,
                NotNodeOrAdmin,
                new(ExpiryInvalid, "The lifetime is neither 0 nor between 30 s and 3 653 days."),
                UnknownNode,
                new(NotAuthorized, "The node itself tries to remove or exceed a lifetime set by a registry admin or a join key."),
                new(TooManyMemberships, "The lifetime is not 0, and the node has more than 100 memberships."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The node's lifetime is updated, and its lease expires one lifetime from now. Only the node's own request is recorded in `renewed_at`.
                - The caller is recorded as the lifetime's setter, so a new join key will not replace it. This does not apply when a node merely resends its
                  current lifetime.
                - An ephemeral node is limited to 100 memberships. The lease imposes no other restrictions, and a machine whose lease has lapsed can re-enrol.
                """,
            Events = [new("node.ephemeral_set", "The lifetime changes.")],
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = EndOfNode },
        },
        new("renew_node")
        {
            IsOpenToSuspended = true,
            Purpose = "Renew three times per lifetime, so that the lease survives a lost renewal.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["RenewNodeAsync"],
            Tool = ["node renew"],
            Rejections = [BadField, NotNodeOrAdmin, UnknownNode],
            WhenFull = null,
            Effects = """
                - The [lease](../time.md#leases) now expires one lifetime from this renewal. The node's fixed expiry is unaffected.
                - The time of the renewal is recorded in the node's `last_seen`, and for an ephemeral node also in `renewed_at`.
                - For a node without a lease, the command succeeds and changes only `last_seen`.
                """,
            MayYieldNoEvent = true,
            Answer = new() { ["expires_at"] = EndOfNode },
        },
    ];
}
