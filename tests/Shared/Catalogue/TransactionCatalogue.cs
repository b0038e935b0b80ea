using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for transactions.</summary>
internal static class TransactionCatalogue
{
    private const string Callers = "every caller with a credential. Each step requires the permissions of its own command";

    private static Dictionary<string, string> Fields { get; } = new()
    {
        ["steps"] = "Up to 1 000 steps. A step has `type` and the fields of any mutation, except `correct_cluster_time` and a transaction.",
        ["conditions"] = "Up to 1 000 conditions on the state before the first step.",
        ["conditions[].check"] = "`exists`, `absent`, `unchanged` or `leader`.",
        ["conditions[].network_id"] = "The network to check. Combine with `node_id` to check a member.",
        ["conditions[].node_id"] = "The node to check.",
        ["conditions[].name"] = "Checks the value with this name in that scope. If both ids are omitted, the scope is the cluster.",
        ["conditions[].revision"] = "For `unchanged`: the condition holds if the object exists, and no later revision has created or changed it.",
        ["conditions[].term"] = "For `leader`: the condition holds if the log entry of the transaction has this Raft term.",
    };

    private static RejectionRow[] Checks { get; } =
    [
        BadField with
        {
            When = $"{BadField.When} This check covers all conditions and steps, including links to a step that creates no such object. A node may send at "
                + "most `NodeMutationsBurst` steps. A step with an unknown `type` gets `unknown_command`.",
        },
        new(Backbone, "A condition or step refers to network 0, the backbone."),
        new(
            NotAuthorized,
            "The caller may not read the subject of a condition. For a value, it must be one of the `readers`. For `unchanged` on a network, or any "
            + "condition on another member, it must be a viewer of the network, as if `DirectoryAccess` were `members`. The same goes for a node's "
            + "values and `unchanged` on a node, which it must be able to [see](../queries.md#nodes). Other conditions require no "
            + "permission."),
        new(ConditionFailed, "A condition does not hold. This check and the previous one run condition by condition."),
        new(
            null,
            "A step fails one of its command's checks, which see the changes of earlier steps. The code is `not_authorized` if an earlier step replaced or "
            + "removed the caller's key or token. A suspended caller's step gets `suspended` if it would as a standalone command. An "
            + "enrolment that is not the last step gets `approval_pending` if the machine [waits for approval](../admission.md#approval)."),
    ];

    public static CommandEntry[] Entries { get; } =
    [
        new("run_transaction")
        {
            Purpose = "A [transaction](../mutations.md#transactions) is one request with one credential. Use its conditions for optimistic concurrency, to "
                + "update a record only if it has not changed.",
            Callers = Callers,
            Methods = ["RunTransactionAsync"],
            Tool = ["transaction run"],
            Fields = Fields,
            Rejections = Checks,
            IsOpenToSuspended = true,
            WhenFull = "One of the steps would get this code as a standalone command.",
            Effects = """
                - Steps are applied in order. Each takes one revision, and the response returns the last. A transaction without steps only checks its
                  conditions, and takes one revision.
                - In place of an id, a step may use the link `{"step":N}`, where N is the zero-based index of an earlier step. The link resolves to the network
                  of `create_network`, or the node of `register_node` or `enrol_node`. It cannot refer to the network of `enrol_node`.
                - A node placeholder that refers to no earlier registration is rejected by the protocol layer. If one reaches the state machine, it is treated
                  as an unknown node.
                - A rejected transaction emits no events and changes nothing, except that an [enrolment](enrol_node.md) that fails with `suspended` still renews
                  the lease. If a condition or step caused the error, `condition` or `step` gives its index. A transaction that the state machine cannot decode
                  is rejected without a step index.
                - A network admin token must belong to the first existing network that the steps refer to or, if there is none, that the conditions refer to.
                - If a step finds that the caller is not a member, the code is `not_a_member` or `network_not_found`, depending on whether the caller could see
                  the network before the transaction.
                - The timestamp in an [enrolment's](enrol_node.md) `key_proof` is checked before the conditions. An admin's transaction with a wrong key in an
                  enrolment never reaches the log, so it takes no revision. Other rejected transactions take one.
                - Each step counts towards the caller's [rate limits](../limits.md#rate-limits).
                """,
            HasSteps = true,
            MayYieldNoEvent = true,
            Answer = new() { ["steps"] = "Each step's response, without `revision`, policies or rules." },
        },
        new("dry_run")
        {
            Purpose = "It takes the same fields as [`run_transaction`](run_transaction.md), and fails with the error that the transaction would get.",
            Callers = Callers,
            Methods = ["DryRunAsync"],
            Tool = ["transaction run --dry-run"],
            Fields = Fields,
            Rejections = Checks,
            IsOpenToSuspended = true,
            WhenFull = "One of the steps would get this code as a standalone command.",
            Effects = """
                - The replica applies the transaction to a private copy of the state that includes every acknowledged write. Nothing is written to the log.
                - The response includes that state's revision, which you can use in a condition of the real transaction.
                - A dry run counts towards all [rate limits](../limits.md#rate-limits) just as the transaction would.
                """,
            Answer = new()
            {
                ["steps"] = "Each step's response, without `revision`, policies, rules or join key strings.",
                ["events"] = "The [events](../events.md) that the transaction would emit, limited to those that the caller could watch.",
            },
        },
    ];
}
