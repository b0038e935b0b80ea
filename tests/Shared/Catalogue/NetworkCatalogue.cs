using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for networks and their policies.</summary>
internal static class NetworkCatalogue
{
    private const string PolicyDocument = "a JSON object of at most 64 KiB and 31 levels whose `version` is 1";

    private static RejectionRow BadJoinRule { get; } = new(JoinRuleInvalid, "The join rule is not `open`, `token`, `invite` or `approval`.");

    private static RejectionRow RuleNeedsEnterprise { get; } = new(
        EnterpriseRequired, "The join rule is `invite` or `approval`, and the network lacks the enterprise flag.");

    public static CommandEntry[] Entries { get; } =
    [
        new("create_network")
        {
            Purpose = "With the defaults, every registered node can see and join the network.",
            Callers = Allowed.Admins,
            Methods = ["CreateNetworkAsync"],
            Tool = ["network create"],
            Fields = new()
            {
                ["node_id"] = "The node that becomes the owner.",
                ["name"] = "The name: 1 to 63 bytes of `a-z 0-9 -`, without `-` at either end.",
                ["join_rule"] = "`open` (default), `token`, `invite` or `approval`. The last two need `enterprise`.",
                ["network_admin_token"] = "A token of up to 256 bytes that manages only this network, with the role `admin`.",
                ["enterprise"] = "True to allow invites, approval, kicks, changes of roles and a policy. The default is false.",
                ["rules"] = "The [rules](../data.md) of a managed network: a JSON object of at most 16 KiB, or a string that contains it.",
                ["expr_policy"] = $"The expression policy: {PolicyDocument}, or a string that contains it.",
            },
            Rejections =
            [
                BadField,
                NotAdmin,
                new(RulesInvalid, "`rules` breaks the [limits of rules](../data.md). For example, it lacks `links`, or its `cycle` is below one minute."),
                new(ExprPolicyInvalid, $"`expr_policy` is not {PolicyDocument}."),
                .. NameChecks,
                BadJoinRule,
                new(TokenRequired, "The join rule is `token`, and the request has no token."),
                RuleNeedsEnterprise,
                UnknownNode,
                new(Suspended, "The node is suspended."),
                new(TooManyMemberships, "The node is ephemeral, and has 100 memberships."),
                new(NameTaken, "Another network has the name."),
                new(IdSpaceExhausted, "All 65 535 network ids are in use."),
            ],
            Effects = """
                - The registry adds a network, whose only member is its owner.
                - The network gets the next id. After id 65 535, new networks get the ids of deleted ones.
                - An optional text that is empty counts as absent.
                """,
            Events = [new("network.created", "Always. The owner gets no `network.joined`.")],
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
                - The network is removed with all that belongs to it: members, tags, invites, join requests, join keys, removals, pre-assigned roles,
                  policies, peer rules, tokens and values.
                - Its name is free at once. Its id is used again only after all 65 535 ids have been used.
                """,
            Events =
            [
                new("network.deleted", "Always. The members and the join keys get no events of their own."),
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
            Rejections = [.. ManagerGate, .. NameChecks, new(NameTaken, "Another network has the name.")],
            Effects = "- The network gets the name. The command also succeeds if the network has this name already.",
            Events = [new("network.renamed", "The name changes.")],
            MayYieldNoEvent = true,
        },
        new("set_network_enterprise")
        {
            Purpose = "Invites, approval, kicks, changes of roles, pre-assigned roles and the policy need this flag.",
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
                - The network gets the flag.
                - Without the flag, members keep their roles, and the policy stays in force. Pre-assigned roles stay, but have no effect.
                """,
            Events = [new("network.enterprise_changed", "The flag changes.")],
            MayYieldNoEvent = true,
        },
        new("set_join_rule")
        {
            Purpose = "The command also replaces the join token. The present members stay.",
            Callers = Allowed.Owner,
            Methods = ["SetJoinRuleAsync"],
            Tool = ["network join-rule"],
            Fields = new() { ["join_rule"] = "`open`, `token`, `invite` or `approval`. The last two need the enterprise flag." },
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
                - The network gets the rule. With the rule `token`, a token in the request replaces the join token. All other rules remove the token.
                - The rules `open` and `token` remove the invites. All rules but `approval` remove the join requests.
                - A node that sets a token becomes its setter. The token ends if that node departs as a [guest](../admission.md#guests), or by its fixed expiry.
                """,
            Events =
            [
                new("network.join_rule_changed", "The rule changes, or the request sets a token. Even the present token counts as a new one."),
                new("join_request.removed", "For each join request that the rule removes.", "join_rule_changed"),
                new("invite.revoked", "For each invite that the rule removes.", "join_rule_changed"),
            ],
            MayYieldNoEvent = true,
        },
        new("set_network_admin_token")
        {
            Purpose = "A caller with this token has the rights of a member with the role `admin`, in this network only.",
            Callers = Allowed.Owner,
            Methods = ["SetNetworkAdminTokenAsync"],
            Tool = ["network admin-token"],
            Fields = new() { ["network_admin_token"] = "The new token, up to 256 bytes. An empty text removes the token." },
            Rejections = [.. OwnerGate, AsGuest("the request sets a token")],
            WhenFull = $"{FullState.Reserve} A request that removes the token still passes.",
            Effects = """
                - The new token replaces the old one, which stops working at once.
                - The token acts for the node that has set it. It ends if that node departs as a [guest](../admission.md#guests), or by its fixed expiry.
                - While that node is a [suspended](set_member_suspended.md) member, the token's writes get `suspended`, and it sees only what an outsider sees.
                  Kicking the suspended member revokes the token. Suspending a node that has already left the network does not affect the token.
                """,
            Events = [new("network.admin_token_changed", "The request sets a token, even the present one, or removes a token.")],
            MayYieldNoEvent = true,
        },
        new("set_network_policy")
        {
            Purpose = "The registry enforces only the member limit. The request needs at least one of the three settings.",
            Callers = Allowed.Managers,
            Methods = ["SetNetworkPolicyAsync"],
            Tool = ["network policy"],
            Fields = new()
            {
                ["max_members"] = "The limit of members, up to 10 000. The value 0 means no limit.",
                ["allowed_ports"] = "Up to 100 ports from 1 to 65535, duplicates included. Duplicates are dropped. An empty list allows all ports.",
                ["description"] = "A text of up to 256 bytes without control characters.",
            },
            Rejections =
            [
                .. ManagerGate,
                NotEnterprise,
                new(PolicyInvalid, "`max_members`, `allowed_ports` or `description` is outside its limits."),
                new(MaxMembersBelowCount, "`max_members` is not 0, and is less than the number of members."),
            ],
            Effects = """
                - The network gets the given settings, and keeps the others.
                - The answer has all three settings. They are absent in the answer of a transaction's step, and can be absent in a
                  [repetition](../retries.md#duplicate-requests).
                """,
            Events = [new("network.policy_changed", "A setting changes.")],
            MayYieldNoEvent = true,
        },
        new("set_expr_policy")
        {
            Purpose = "The registry stores this document byte for byte, and gives it to new members. It does not evaluate the document.",
            Callers = Allowed.Managers,
            Methods = ["SetExprPolicyAsync"],
            Tool = ["network expr-policy"],
            Fields = new() { ["expr_policy"] = "The document, or a string that contains it. Null, an empty string or the string `null` removes the policy." },
            Rejections = [.. ManagerGate, new(ExprPolicyInvalid, $"The document is not {PolicyDocument}, or its `rules` is not a list with an item.")],
            WhenFull = $"{FullState.Growth} A request that removes the policy still passes.",
            Effects = "- The document replaces the former one. If it comes in a string, white space around it is dropped.",
            Events = [new("network.expr_policy_set", "The document changes."), new("network.expr_policy_cleared", "The request removes a document.")],
            MayYieldNoEvent = true,
            Answer = new() { ["cleared"] = "True when the request has no document." },
        },
        new("set_rbac_preassignments")
        {
            Purpose = "A node gets the role of its external id when it joins, or when [`set_external_id`](set_external_id.md) gives it this id.",
            Callers = Allowed.Admins,
            Methods = ["SetRbacPreassignmentsAsync"],
            Tool = ["network rbac"],
            Fields = new()
            {
                ["roles"] = "Up to 10 000 pre-assigned roles.",
                ["roles[].external_id"] = "An external id of 1 to 256 bytes. Comparisons ignore the case of ASCII letters.",
                ["roles[].role"] = "`admin` or `member`.",
            },
            Rejections =
            [
                BadFieldInParser,
                NamesBackbone,
                NotAdmin,
                UnknownNetwork,
                NotEnterprise,
                new(ExternalIdInvalid, "An external id is empty, too long or repeated. This check and the next one are made for each item in turn."),
                new(InvalidRole, "A role is neither `admin` nor `member`."),
                new(TooManyPreassignments, "The list has more than 10 000 items."),
            ],
            WhenFull = $"{FullState.Growth} A request with an empty list still passes.",
            Effects = "- The list replaces the whole former list. The present members keep their roles.",
            Events = [new("rbac.preassignments_set", "The list changes. The order of its items does not count.")],
            MayYieldNoEvent = true,
        },
        new("list_networks")
        {
            Purpose = "With `name`, the query finds one network by its name.",
            Callers = $"{Allowed.Everyone}. A network's admin token is accepted only together with the `name` of its network",
            Methods = ["ListNetworksAsync"],
            Tool = ["network list"],
            Fields = new()
            {
                ["node_id"] = "The same as `requester_id`.",
                ["name"] = "Selects the network with this name. The list is empty if it does not exist, or if the caller may not see it.",
            },
            Rejections = [BadField, ListTooLarge],
            Effects = """
                - A caller sees the networks with the join rule `open`, and those of which it is a member that is not suspended.
                - Registry admins see all networks, and so does every caller if the option `DirectoryAccess` is `open`.
                """,
            Answer = new(NetworkFields("networks[].")) { ["networks"] = "The networks, ordered by id. The backbone comes first." },
        },
        new("get_network")
        {
            Purpose = "The query also accepts the backbone.",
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
            Purpose = "[`set_rbac_preassignments`](set_rbac_preassignments.md) sets them.",
            Callers = Allowed.Admins,
            Methods = ["GetRbacPreassignmentsAsync"],
            Tool = ["network rbac"],
            Rejections = [BadField, NotAdmin, new(NetworkNotFound, "The network does not exist, or is the backbone."), ListTooLarge],
            Answer = new() { ["roles"] = "The pre-assigned roles, ordered by external id.", ["roles[].role"] = "`admin` or `member`." },
        },
    ];

    private static Dictionary<string, string> NetworkFields(string path) => new()
    {
        [path + "join_rule"] = "`open`, `token` or `invite`. The rule `approval` appears as `invite`, because earlier clients refuse other rules.",
        [path + "approval"] = "True when the join rule is `approval`.",
        [path + "members"] = "The number of members. For the backbone, only registry admins get it, unless the option `DirectoryAccess` is `open`.",
        [path + "max_members"] = "The limit of members, if there is one.",
        [path + "peer_rules"] = "The [pairs of tags](set_peer_rules.md) that decide which members are peers. Absent for the default, `*:*`.",
        [path + "join_token_set_by"] = $"The node that has set the join token. It is shown to {Allowed.Managers}.",
        [path + "admin_token_set_by"] = "The node that has set the admin token. It is shown to the same callers.",
    };
}
