using static Membership.Code;
using static Membership.TestSupport.Catalogue.SharedRejections;

namespace Membership.TestSupport.Catalogue;

/// <summary>The commands for transactions.</summary>
internal static class TransactionCatalogue
{
    private const string Callers = "every caller with a credential. Each step needs the rights of its own command";

    private static Dictionary<string, string> Fields { get; } = new()
    {
        ["steps"] = "Up to 1 000 steps. A step has `type` and the fields of any mutation, except `correct_cluster_time` and a transaction.",
        ["conditions"] = "Up to 1 000 conditions on the state before the first step.",
        ["conditions[].check"] = "`exists`, `absent`, `unchanged` or `leader`.",
        ["conditions[].network_id"] = "The network that the condition is about. Together with `node_id`, it names a member.",
        ["conditions[].node_id"] = "The node that the condition is about.",
        ["conditions[].name"] = "Makes the condition about the value with this name in that scope. Without the two ids, the scope is the cluster.",
        ["conditions[].revision"] = "For `unchanged`: the condition holds if the object exists, and no later revision has created or changed it.",
        ["conditions[].term"] = "For `leader`: the condition holds if the log entry of the transaction has this Raft term.",
    };

    private static RejectionRow[] Checks { get; } =
    [
        BadField with
        {
            When = $"{BadField.When} This covers all conditions and steps, and a link to a step that creates no such object. A node may send at most "
                + "`NodeMutationsBurst` steps. A step with an unknown `type` gets `unknown_command`.",
        },
        new(Backbone, "A condition or a step names network 0, the backbone."),
        new(
            NotAuthorized,
            "The caller may not read the subject of a condition. A value needs one of its `readers`. `unchanged` of a network, and any condition about "
            + "another member, need a viewer of the network, as if `DirectoryAccess` were `members`. Other conditions need no right."),
        new(ConditionFailed, "A condition does not hold. This check and the previous one are made for each condition in turn."),
        new(
            null,
            "A step fails a check of its command, on the state that the earlier steps have left. The code is `not_authorized` if an earlier step has "
            + "replaced or removed the caller's key or token. Each step of a suspended caller gets `suspended` if it would as a single command."),
    ];

    public static CommandEntry[] Entries { get; } =
    [
        new("run_transaction")
        {
            Purpose = "A [transaction](../mutations.md#transactions) is one request with one credential. "
                + "Its conditions let you change a record only if it is unchanged.",
            Callers = Callers,
            Methods = ["RunTransactionAsync"],
            Tool = ["transaction run"],
            Fields = Fields,
            Rejections = Checks,
            IsOpenToSuspended = true,
            WhenFull = "One of the steps would get this code as a single command.",
            Effects = """
                - The steps take effect in order. Each step takes one revision, and the answer has the last one. A transaction without steps only checks its
                  conditions, and takes one revision.
                - In place of an id, a step may have `{"step":N}`, with the index of an earlier step, counted from 0. This link stands for the network of
                  `create_network`, or for the node of `register_node` or `enrol_node`. It does not stand for the network of `enrol_node`.
                - A rejected transaction changes nothing, and yields no events. If a condition or a step is the cause, the error has its index in `condition`
                  or `step`.
                - A network's admin token must be that of the first existing network that a step names, or else a condition.
                - If a step finds that the caller is not a member, the state without the transaction decides whether the caller may see the network. So it
                  chooses between `not_a_member` and `network_not_found`.
                - The time in the `key_proof` of an [enrolment](enrol_node.md) is checked before the conditions. An admin's transaction with a wrong key for an
                  enrolment does not reach the log, so it takes no revision. Other rejected transactions take one.
                - Each step counts towards the [budgets](../limits.md#rate-limits) of the caller.
                """,
            HasSteps = true,
            MayYieldNoEvent = true,
            Answer = new() { ["steps"] = "The answer of each step, without `revision`, policies and rules." },
        },
        new("dry_run")
        {
            Purpose = "The request has the same fields as [`run_transaction`](run_transaction.md), and a rejection is the error that this command would get.",
            Callers = Callers,
            Methods = ["DryRunAsync"],
            Tool = ["transaction run --dry-run"],
            Fields = Fields,
            Rejections = Checks,
            IsOpenToSuspended = true,
            WhenFull = "One of the steps would get this code as a single command.",
            Effects = """
                - The replica applies the transaction to a private copy of a state that includes every acknowledged change. It adds no log entry.
                - The answer has the revision of that state, so a condition of the real transaction can use it.
                - A dry run counts towards all [budgets](../limits.md#rate-limits) as the transaction would.
                """,
            Answer = new()
            {
                ["steps"] = "The answer of each step, without `revision`, policies, rules and the texts of join keys.",
                ["events"] = "The [events](../events.md) that the transaction would yield, as far as the caller could watch them.",
            },
        },
    ];
}
