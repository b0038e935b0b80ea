using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for networks and their policies.</summary>
internal static class NetworkCatalogue
{
    private const string PolicyDocument = "a JSON object with `version` 1, of at most 64 KiB and 31 nesting levels";

    private const string JoinToken = "The join token for the `token` rule, up to 256 bytes. With any other rule, it gets `invalid_argument`.";

    private static RejectionRow BadJoinRule { get; } = new(JoinRuleInvalid, "The join rule is not `open`, `token`, `invite` or `approval`.");

    private static RejectionRow RuleNeedsEnterprise { get; } = new(
        EnterpriseRequired, "The join rule is `invite` or `approval`, and the network lacks the enterprise flag.");

    public static CommandEntry[] Entries { get; } =
    [
        new("create_network")
        {
            Purpose = "In .NET and the CLI, a new network is invite-only and has the enterprise flag unless you specify otherwise.",
            Callers = Allowed.Admins,
            Methods = ["CreateNetworkAsync"],
            Tool = ["network create"],
            Fields = new()
            {
                ["node_id"] = "The node that becomes the owner. If omitted, the registry owns the network.",
                ["name"] = "The name: 1 to 63 bytes of `a-z 0-9 -`, without `-` at either end.",
                ["join_rule"] = "`open`, `token`, `invite` or `approval`. The last two need `enterprise`.",
                ["token"] = JoinToken,
                ["network_admin_token"] = "A token of up to 256 bytes that manages only this network, with the `admin` role.",
                ["enterprise"] = "True to enable invites, approval, kicks, role changes and a policy. On the wire, the default is false.",
                ["rules"] = "The [rules](../data.md) of a managed network: a JSON object of at most 16 KiB, or a string that contains it.",
                ["expr_policy"] = $"The expression policy: {PolicyDocument}, or a string that contains it.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                new(RulesInvalid, "`rules` violates its [constraints](../data.md). For example, `links` is missing, or `cycle` is under a minute."),
                new(ExprPolicyInvalid, $"`expr_policy` is not {PolicyDocument}."),
                .. NameChecks,
                BadJoinRule,
                new(TokenRequired, "The join rule is `token`, and the request has no token."),
                RuleNeedsEnterprise,
                UnknownNode,
                new(Suspended, "The node is suspended."),
                new(TooManyMemberships, "The node is ephemeral, and has 100 memberships."),
                new(NameTaken, "Another network already has this name."),
                new(IdSpaceExhausted, "All 65 535 network ids are in use."),
            ],
            Effects = """
                - With `node_id`, that node is the owner and the only member. Without it, the registry owns the network, which has no members yet. This form
                  needs state version 14.
                - The owner gets a [name and an address](../machines.md) only if it is a machine: it has sent a host name, or has an address in another network.
                - Network ids are assigned in order. After id 65 535, the ids of deleted networks are reused.
                - An empty string in an optional field is treated as omitted.
                - Stock clients in Pilot mode and the `Handle…` methods with Go's names keep Go's defaults: `node_id` is required, a missing `join_rule` means
                  `open`, and `invite` ignores a token.
                """,
            Events = [new("network.created", "Always. No `network.joined` is emitted for the owner."), .. SharedEffects.Activation],
        },
        new("delete_network")
        {
            Purpose = "Its nodes stay registered.",
            Callers = Allowed.Owner,
            Methods = ["DeleteNetworkAsync"],
            Tool = ["network delete"],
            Rejections = OwnerGate,
            WhenFull = null,
            Effects = """
                - The network is deleted along with its members, tags, invites, join requests, join keys, removals, pre-assigned roles, policies, peer rules,
                  tokens and values.
                - Its members' values become invisible immediately, but count towards the limits until those members are [swept](../time.md#the-sweep).
                - Its name can be reused immediately. Its id is reused only after all 65 535 ids have been assigned.
                """,
            Events =
            [
                new("network.deleted", "Always. No separate events are emitted for members or join keys."),
                new("join_request.removed", "For each join request to the network.", "network_deleted"),
                new("invite.revoked", "For each invite to the network.", "network_deleted"),
            ],
        },
        new("rename_network")
        {
            Purpose = "The network keeps its id.",
            Callers = Allowed.Managers,
            Methods = ["RenameNetworkAsync"],
            Tool = ["network rename"],
            Fields = new() { ["name"] = "The new name: 1 to 63 bytes of `a-z 0-9 -`, without `-` at either end." },
            Rejections = [.. ManagerGate, .. NameChecks, new(NameTaken, "Another network already has this name.")],
            Effects = "- The network is renamed. The command also succeeds if it already has this name.",
            Events = [new("network.renamed", "The name changes.")],
            MayYieldNoEvent = true,
        },
        new("set_network_enterprise")
        {
            Purpose = "Invites, approval, kicks, role changes, pre-assigned roles and the policy require this flag.",
            Callers = Allowed.Admins,
            Methods = ["SetNetworkEnterpriseAsync"],
            Tool = ["network enterprise"],
            Fields = new() { ["enterprise"] = "The new value of the flag." },
            Rejections =
            [
                BadFieldInParser,
                NamesBackbone,
                NotAdmin,
                UnknownNetwork,
                new(CannotDisable, "`enterprise` is false, and the join rule is `invite` or `approval`."),
            ],
            WhenFull = null,
            Effects = """
                - The flag is updated.
                - If it is turned off, members keep their roles and the policy is still enforced. Pre-assigned roles are kept, but have no effect.
                """,
            Events = [new("network.enterprise_changed", "The flag changes.")],
            MayYieldNoEvent = true,
        },
        new("set_join_rule")
        {
            Purpose = "The command also replaces the join token. Existing members are unaffected.",
            Callers = Allowed.Owner,
            Methods = ["SetJoinRuleAsync"],
            Tool = ["network join-rule"],
            Fields = new() { ["join_rule"] = "`open`, `token`, `invite` or `approval`. The last two need the enterprise flag.", ["token"] = JoinToken },
            Rejections =
            [
                .. OwnerGate,
                BadJoinRule,
                new(TokenRequired, "The join rule is `token`, and neither the network nor the request has a token."),
                RuleNeedsEnterprise,
                AsGuest("the request sets a token or opens the network"),
            ],
            WhenFull = FullState.Reserve,
            Effects = """
                - The join rule is updated. With `token`, a token in the request replaces the join token. Any other rule deletes the join token, which also sets
                  `token_changed` in the event.
                - `open` and `token` delete pending invites. Every rule except `approval` deletes pending join requests.
                - A node that sets a token is recorded as its setter. The token is [revoked](../admission.md#token-revocation) when that node departs
                  or becomes a plain member.
                """,
            Events =
            [
                new("network.join_rule_changed", "The rule changes, or the request sets a token, even the current one."),
                new("join_request.removed", "For each join request that the rule removes.", "join_rule_changed"),
                new("invite.revoked", "For each invite that the rule removes.", "join_rule_changed"),
            ],
            MayYieldNoEvent = true,
        },
        new("set_network_admin_token")
        {
            Purpose = "The token grants the permissions of the `admin` role, in this network only.",
            Callers = Allowed.Owner,
            Methods = ["SetNetworkAdminTokenAsync"],
            Tool = ["network admin-token"],
            Fields = new() { ["network_admin_token"] = "The new token, up to 256 bytes. An empty string removes the token." },
            Rejections = [.. OwnerGate, AsGuest("the request sets a token")],
            WhenFull = $"{FullState.Reserve} Removing the token is exempt.",
            Effects = """
                - The new token replaces the old one, which stops working immediately.
                - The token acts for the node that set it. It is [revoked](../admission.md#token-revocation) when that node departs
                  or becomes a plain member.
                - While that node is a [suspended](set_member_suspended.md) member, the token's writes get `suspended`, and it sees only what an outsider sees.
                  Suspending a node that has already left the network does not affect the token.
                """,
            Events = [new("network.admin_token_changed", "The request sets a token, even the current one, or removes a token.")],
            MayYieldNoEvent = true,
        },
        new("set_network_policy")
        {
            Purpose = "The registry enforces only the member limit. Specify at least one of the three settings.",
            Callers = Allowed.Managers,
            Methods = ["SetNetworkPolicyAsync"],
            Tool = ["network policy"],
            Fields = new()
            {
                ["max_members"] = "The member limit, up to 10 000, or 0 for no limit.",
                ["allowed_ports"] = "Up to 100 ports from 1 to 65535. Duplicates count towards the limit, but are dropped. An empty list allows all ports.",
                ["description"] = "A string of up to 256 bytes without control characters.",
            },
            Rejections =
            [
                .. ManagerGate,
                NotEnterprise,
                new(PolicyInvalid, "`max_members`, `allowed_ports` or `description` is outside its limits."),
                new(MaxMembersBelowCount, "`max_members` is not 0, and is less than the number of members."),
            ],
            Effects = """
                - The specified settings are updated, and the others are unchanged.
                - The response includes all three settings. They are omitted for a transaction step, and may be omitted for a
                  [retry](../retries.md#duplicate-requests).
                """,
            Events = [new("network.policy_changed", "A setting changes.")],
            MayYieldNoEvent = true,
        },
        new("set_expr_policy")
        {
            Purpose = "The registry stores the document byte for byte and returns it to new members, but does not evaluate it.",
            Callers = Allowed.Managers,
            Methods = ["SetExprPolicyAsync"],
            Tool = ["network expr-policy"],
            Fields = new() { ["expr_policy"] = "The document, or a string that contains it. Null, an empty string or the string `null` removes the policy." },
            Rejections = [.. ManagerGate, new(ExprPolicyInvalid, $"The document is not {PolicyDocument}, or its `rules` is not a non-empty list.")],
            WhenFull = $"{FullState.Growth} Removing the policy is exempt.",
            Effects = "- The document replaces the previous one. If it is sent as a string, surrounding whitespace is trimmed.",
            Events = [new("network.expr_policy_set", "The document changes."), new("network.expr_policy_cleared", "The request removes a document.")],
            MayYieldNoEvent = true,
            Answer = new() { ["cleared"] = "True if the request has no document." },
        },
        new("set_rbac_preassignments")
        {
            Purpose = "A node gets the role assigned to its external id when it joins, or when [`set_external_id`](set_external_id.md) gives it that id.",
            Callers = Allowed.Admins,
            Methods = ["SetRbacPreassignmentsAsync"],
            Tool = ["network rbac"],
            Fields = new()
            {
                ["roles"] = "Up to 10 000 pre-assigned roles.",
                ["roles[].external_id"] = "An external id of 1 to 256 bytes. Matching ignores ASCII case.",
                ["roles[].role"] = "`admin` or `member`.",
            },
            Rejections =
            [
                BadFieldInParser,
                NamesBackbone,
                NotAdmin,
                UnknownNetwork,
                NotEnterprise,
                new(ExternalIdInvalid, "An external id is empty, too long or a duplicate. This check and the next run item by item."),
                new(InvalidRole, "A role is neither `admin` nor `member`."),
                new(TooManyPreassignments, "The list has more than 10 000 items."),
            ],
            WhenFull = $"{FullState.Growth} Setting an empty list is exempt.",
            Effects = "- The whole list is replaced, and existing members keep their roles. Sending the same items in a different order changes nothing.",
            Events = [new("rbac.preassignments_set", "The list changes, ignoring order.")],
            MayYieldNoEvent = true,
        },
        new("list_networks")
        {
            Purpose = "Use `name` to look up a single network.",
            Callers = $"{Allowed.Everyone}. A network's admin token is accepted only together with the `name` of its network",
            Methods = ["ListNetworksAsync"],
            Tool = ["network list"],
            Fields = new()
            {
                ["node_id"] = "The same as `requester_id`.",
                ["name"] = "Returns only the network with this name. The list is empty if it does not exist or the caller may not see it. No name finds "
                    + "the backbone, and null gets `invalid_argument`.",
            },
            Rejections = [BadField, ListTooLarge],
            Effects = """
                - A caller sees networks with the `open` join rule, and those in which it is a member and not suspended.
                - Registry admins see all networks, and so does every caller if the `DirectoryAccess` option is `open`.
                """,
            Answer = new(NetworkFields("networks[].")) { ["networks"] = "The networks, ordered by id. The backbone comes first." },
        },
        new("get_network")
        {
            Purpose = "The query also accepts the backbone, whose `created` is the cluster time of the first log entry.",
            Callers = Allowed.Viewers,
            Methods = ["GetNetworkAsync"],
            Tool = ["network get"],
            Rejections = [BadField, HiddenNetwork],
            Answer = NetworkFields(""),
        },
        new("get_network_policy")
        {
            Purpose = "The query also accepts the backbone, whose policy has no limits.",
            Callers = Allowed.Viewers,
            Methods = ["GetNetworkPolicyAsync"],
            Tool = ["network policy"],
            Rejections = [BadField, HiddenNetwork],
        },
        new("get_expr_policy")
        {
            Purpose = "The query also accepts the backbone, which has no such policy.",
            Callers = Allowed.Viewers,
            Methods = ["GetExprPolicyAsync"],
            Tool = ["network expr-policy"],
            Rejections = [BadField, HiddenNetwork],
            Answer = new() { ["expr_policy"] = "The document, byte for byte. Absent if the network has none." },
        },
        new("get_rbac_preassignments")
        {
            Purpose = "Set them with [`set_rbac_preassignments`](set_rbac_preassignments.md).",
            Callers = Allowed.Admins,
            Methods = ["GetRbacPreassignmentsAsync"],
            Tool = ["network rbac"],
            Rejections = [BadField, NotAdmin, new(NetworkNotFound, "The network does not exist, or is the backbone."), ListTooLarge],
            Answer = new() { ["roles"] = "The pre-assigned roles, ordered by external id.", ["roles[].role"] = "`admin` or `member`." },
        },
    ];

    private static Dictionary<string, string> NetworkFields(string path) => new()
    {
        [path + "join_rule"] = "`open`, `token` or `invite`. `approval` is reported as `invite`, with the field `approval` set.",
        [path + "approval"] = "True if the join rule is `approval`.",
        [path + "members"] = "The member count. For the backbone, it is visible only to registry admins, unless `DirectoryAccess` is `open`.",
        [path + "owned_by_registry"] = "True if the registry owns the network, so that no member has the `owner` role.",
        [path + "max_members"] = "The member limit, if any.",
        [path + "peer_rules"] = "The [tag pairs](set_peer_rules.md) that determine which members are peers. Absent for the default, `*:*`.",
        [path + "join_token_set_by"] = $"The node that set the join token. Visible to {Allowed.Managers}.",
        [path + "admin_token_set_by"] = "The node that set the admin token. Visible to the same callers.",
    };
}
