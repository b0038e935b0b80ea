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
            Purpose = "The node gets its id, and belongs to no network yet. [`enrol_node`](enrol_node.md) registers a machine and adds it to a network.",
            Callers = "registry admins. If the option `Registration` is `proof`, a caller that signs with the new key is allowed, too",
            Methods = ["RegisterNodeAsync"],
            Tool = ["node register"],
            Fields = new()
            {
                ["external_id"] = "The name of the node in your own system, up to 256 bytes. Only a registry admin may send it, even if it is empty.",
                ["require_new"] = "True to reject a key that a node has, instead of returning that node.",
            },
            Rejections =
            [
                BadFieldInParser,
                new(AdminRequired, "The caller signs with the new key, and the option `Registration` is not `proof`.") { ShownBy = "RegistrationTests" },
                new(NotAuthorized, "The caller is neither a registry admin nor the new key. For example, the command is a step of a node's transaction."),
                new(AdminRequired, "The request has `external_id`, and the caller is not a registry admin."),
                BadPublicKey,
                new(ExternalIdInvalid, "The external id has more than 256 bytes."),
                new(KeyInUse, "The key is one of the last 32 former keys of a node. With `require_new`, the present key of a node is rejected, too."),
                NodesAtLimit,
            ],
            WhenFull = $"{FullState.Growth} A request with the key of a node still passes.",
            Effects = """
                - The registry adds a node with the next id and the key version 1. An id is never used again.
                - If a node has the key already, the command returns that node and changes nothing, not even its external id.
                - Nodes that register themselves get `rate_limited` if their address exceeds the option `RegistrationsPerMinute`.
                """,
            Events = [new("node.registered", "The node is new.")],
            MayYieldNoEvent = true,
            Answer = new() { ["existing"] = "True when a node had the key already." },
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
                - The node is removed with its values, its join requests, and the invites that it has sent or received.
                - The node leaves each of its networks, even an enterprise network that it owns.
                {Departed}
                {Succession}
                {GuestTokens}
                - A registry admin's request makes [removals](../admission.md#removals), so the join keys that have admitted the machine refuse it from then on.
                  With `allow_return`, the node ends as if its lease had lapsed, and the machine may enrol again.
                - If the node repeats its own successful request, it gets `unknown_signer`, because it no longer exists.
                """,
            Events =
            [
                new("node.deregistered", "The node existed."),
                new("network.left", "For each network of the node, in the order of their ids. The next four events follow for each network."),
                .. SecretsOfDeparture,
                new("join_request.removed", "For each join request of the node.", "node_deregistered"),
                new("invite.revoked", "For each invite that the node has sent or received.", "node_deregistered"),
                Successor,
            ],
            MayYieldNoEvent = true,
            Answer = new() { ["existing"] = "False when the node did not exist." },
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
                new(SignatureInvalid, "`new_key_proof` is not the new key's signature of that text."),
                new(KeyInUse, "The new key is the key or a former key of any node, even of this one."),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The node gets the new key, and its key version rises by 1. It must sign all later requests with the new key.
                - The old key becomes a former key. The state keeps the last 32 former keys of each node.
                - The node's [removals](../admission.md#removals) follow it to the new key pair.
                """,
            Events = [new("node.key_rotated", "Always.")],
        },
        new("set_external_id")
        {
            Purpose = "The external id is the name of the node in your own system. Several nodes can have the same one.",
            Callers = Allowed.Admins,
            Methods = ["SetExternalIdAsync"],
            Tool = ["node external-id"],
            Fields = new() { ["external_id"] = "The new external id, up to 256 bytes. An empty one matches no pre-assigned role." },
            Rejections = [BadField, NotAdmin, new(ExternalIdInvalid, "The external id has more than 256 bytes."), UnknownNode],
            Effects = """
                - The node gets the external id.
                - In each enterprise network of which the node is a member but not the owner, it gets the role that is
                  [pre-assigned](set_rbac_preassignments.md) to this id, if there is one. This also happens if the node had the id before.
                - A demoted member loses the invites that it has sent to the network, and the join keys that it has created.
                """,
            Events =
            [
                new("identity.external_id_set", "The external id changes."),
                new("member.promoted", "For each network in which the node becomes an admin.", "pre_assignment"),
                new("member.demoted", "For each network in which the node becomes a plain member.", "pre_assignment"),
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
            Effects = "- The node gets the flag.",
            Events = [new("task_exec.changed", "The flag changes.")],
            MayYieldNoEvent = true,
        },
        new("get_node")
        {
            Purpose = "Node ids and public keys are public, because nodes verify each other's signatures with them.",
            Callers = $"{Allowed.Everyone}. A member of a network with peer rules is shown only to itself, its peers, the callers that manage such a network "
                + "of it, and registry admins",
            Methods = ["GetNodeAsync"],
            Tool = ["node get"],
            Rejections = [BadField, UnknownNode, new(NotAuthorized, "The node is a member of a network with peer rules, which hide it from the caller.")],
            Answer = new()
            {
                ["suspended"] = "True when the node is suspended in all its networks.",
                ["expires_at"] = "The earlier of the node's fixed expiry and the end of its lease, in Unix seconds. Absent if the node has neither.",
                ["lifetime_s"] = "The lifetime of an ephemeral node, in seconds.",
                ["networks"] = "The networks of the node that the caller may see, without the backbone.",
                ["external_id"] = "The name of the node in your own system. Only the node itself and registry admins get it.",
                ["former_keys"] = "The replaced keys of the node, the newest first. Only registry admins get them.",
                ["lifetime_set_by"] = "The setter of the lifetime: `admin`, `join_key`, or a node such as `node:7`. Only registry admins get it.",
            },
        },
    ];
}
