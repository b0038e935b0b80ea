using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedEffects;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for nodes.</summary>
internal static class NodeCatalogue
{
    public static CommandEntry[] Entries { get; } =
    [
        new("register_node")
        {
            Purpose = "The node gets an id, but belongs to no network yet. To register and join in one request, use [`enrol_node`](enrol_node.md).",
            Callers = "registry admins. If the `Registration` option is `proof`, a caller that signs with the new key is allowed, too",
            Methods = ["RegisterNodeAsync"],
            Tool = ["node register"],
            Fields = new()
            {
                ["external_id"] = "The name of the node in your own system, up to 256 bytes. Only a registry admin may send it, even if it is empty.",
                ["require_new"] = "True to reject an already registered key instead of returning its node.",
            },
            Rejections =
            [
                BadFieldInParser,
                new(AdminRequired, "The caller signs with the new key, and the `Registration` option is not `proof`.") { ShownBy = "RegistrationTests" },
                new(NotAuthorized, "The caller is neither a registry admin nor the new key. For example, the command is a step of a node's transaction."),
                new(AdminRequired, "The request has `external_id`, and the caller is not a registry admin."),
                BadPublicKey,
                new(ExternalIdInvalid, "The external id is longer than 256 bytes."),
                new(
                    KeyInUse,
                    "The key is one of a node's last 32 former keys. A node's current key is rejected too with `require_new`, or with a non-empty "
                    + "`external_id` that the node does not have."),
                NodesAtLimit,
            ],
            WhenFull = $"{FullState.Growth} Requests with an already registered key are exempt.",
            Effects = """
                - The node is created with the next id and key version 1. Ids are never reused. Id 2^32 − 1 is never assigned, because it is the exclusive upper
                  bound of the id range.
                - If the key is already registered, the command returns its node and changes nothing.
                - Self-registering nodes get `rate_limited` if their source address exceeds the `RegistrationsPerMinute` option.
                """,
            Events = [new("node.registered", "The node is new.")],
            MayYieldNoEvent = true,
            Answer = new() { ["existing"] = "True if the key was already registered." },
        },
        new("deregister_node")
        {
            Purpose = "The command also succeeds if the node does not exist.",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["DeregisterNodeAsync"],
            Tool = ["node deregister"],
            Rejections = [BadField, new(Suspended, "The caller is a node that is suspended in one of its networks."), NotNodeOrAdmin],
            WhenFull = null,
            Effects = $"""
                - The node is deleted along with its values, its join requests, and the invites that it sent or received.
                - The node leaves each of its networks, even an enterprise network that it owns.
                {Departed}
                {Succession}
                {RevokedTokens}
                - A registry admin's request creates [removals](../admission.md#removals), so the machine cannot return with the join keys that admitted it.
                  With `allow_return`, it creates none, so the machine may re-enrol as if its lease had lapsed.
                - A node that retries its own successful request gets `unknown_signer`, because it no longer exists.
                """,
            Events =
            [
                new("node.deregistered", "The node existed."),
                new("network.left", "For each of the node's networks, in id order. Each is followed by the next four events for that network."),
                .. SecretsOfDeparture,
                new("join_request.removed", "For each join request of the node.", "node_deregistered"),
                new("invite.revoked", "For each invite that the node has sent or received.", "node_deregistered"),
                Successor,
            ],
            MayYieldNoEvent = true,
            Answer = new() { ["existing"] = "True if the node existed." },
        },
        new("rotate_node_key")
        {
            Purpose = "The node keeps its id and its memberships.",
            Callers = "the node itself, which signs with its old key, and registry admins",
            Methods = ["RotateNodeKeyAsync"],
            Tool = ["node rotate-key"],
            Fields = new()
            {
                ["public_key"] = "The new Ed25519 key: 32 bytes in base64.",
                ["new_key_proof"] = "The new key's signature of `rotate_node_key:<cluster>:<node_id>:<public_key as sent>`, in base64.",
            },
            Rejections =
            [
                BadField,
                NotNodeOrAdmin,
                BadPublicKey,
                UnknownNode,
                new(SignatureInvalid, "`new_key_proof` is not the new key's signature over the string given above."),
                new(KeyInUse, "The new key is a current or former key of any node, including this one."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The key is replaced, and the key version is incremented. The node must sign all later requests with the new key.
                - The old key is recorded as a former key. The cluster keeps the last 32 per node.
                - The node's [removals](../admission.md#removals) follow it to the new key pair.
                """,
            Events = [new("node.key_rotated", "Always.")],
        },
        new("set_external_id")
        {
            Purpose = "The external id is the node's name in your own system. It does not have to be unique.",
            Callers = Allowed.Admins,
            Methods = ["SetExternalIdAsync"],
            Tool = ["node external-id"],
            Fields = new() { ["external_id"] = "The new external id, up to 256 bytes. An empty one matches no pre-assigned role." },
            Rejections = [BadField, NotAdmin, new(ExternalIdInvalid, "The external id is longer than 256 bytes."), UnknownNode],
            Effects = """
                - The external id is updated.
                - In each enterprise network where the node is a member but not the owner, it gets the role [pre-assigned](set_rbac_preassignments.md) to this
                  id, if any. This happens even if the id is unchanged, so resending it applies roles that were pre-assigned in the meantime. Role change events
                  are ordered by network id.
                - If a member is demoted, the tokens, invites and join keys that it issued for the network are revoked.
                """,
            Events =
            [
                new("identity.external_id_set", "The external id changes."),
                new("member.promoted", "For each network in which the node becomes an admin.", "pre_assignment"),
                new("member.demoted", "For each network in which the node becomes a plain member.", "pre_assignment"),
                .. TokensEnd,
                KeyEndsByDemotion,
                InviteEndsByDemotion,
            ],
            MayYieldNoEvent = true,
        },
        new("set_task_exec")
        {
            Purpose = "The registry only stores this flag, and shows it in [`get_node`](get_node.md) and [`list_nodes`](list_nodes.md).",
            Callers = Allowed.NodeOrAdmins,
            Methods = ["SetTaskExecAsync"],
            Tool = ["node task-exec"],
            Rejections = [BadField, NotNodeOrAdmin, UnknownNode],
            WhenFull = null,
            Effects = "- The flag is updated.",
            Events = [new("task_exec.changed", "The flag changes.")],
            MayYieldNoEvent = true,
        },
        new("get_node")
        {
            Purpose = "Nodes use it to look up the keys with which they verify each other's signatures.",
            Callers = "the node itself, registry admins, the active members of its networks, and the owner and admins of a network that has its "
                + "join request. If the `DirectoryAccess` option is `open`, every caller is allowed, even without a credential",
            Methods = ["GetNodeAsync"],
            Tool = ["node get"],
            Rejections =
            [
                BadField,
                new(NodeNotFound, "The node is not registered, or the caller may not see it."),
                new(NotAuthorized, "The node is a member of a network with peer rules, which hide it from the caller."),
            ],
            Effects = """
                - The backbone does not count as a shared network.
                - A member of a network with [peer rules](set_peer_rules.md) is visible only to itself, its peers, callers that manage one of its networks with
                  peer rules, and registry admins. This holds even if `DirectoryAccess` is `open`.
                - The same callers can see the node's own [events](../queries.md#visible-events).
                """,
            Answer = new()
            {
                ["suspended"] = "True if the node is suspended in all its networks.",
                ["expires_at"] = "The node's fixed expiry or lease expiry, whichever is earlier, in Unix seconds. Absent if it has neither.",
                ["lifetime_s"] = "The lifetime of an ephemeral node, in seconds.",
                ["renewed_at"] = "When an ephemeral node last [renewed](renew_node.md) its lease, in Unix seconds. Absent if no renewal is recorded.",
                ["last_seen"] = "When the node last renewed, with or without a lease, in Unix seconds. Absent if no renewal is recorded.",
                ["networks"] = "The node's networks that the caller may see, excluding the backbone.",
                ["external_id"] = "The node's name in your own system. Visible only to the node itself and registry admins.",
                ["former_keys"] = "The node's former keys, newest first. Visible only to registry admins.",
                ["lifetime_set_by"] = "Who set the lifetime: `admin`, `join_key`, or a node such as `node:7`. Visible only to registry admins.",
            },
        },
    ];
}
