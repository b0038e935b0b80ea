using FsCheck;
using Membership.Queries;
using Membership.State;
using Membership.Testing.FsCheck;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Properties;

[Trait("Category", "Extended")]
public sealed class TransactionProperties(ITestOutputHelper output) : HistoryProperties(output)
{
    [SeededProperty(100)]
    public Property A_transaction_equals_its_steps_in_order_or_changes_nothing() => AfterEveryStep(
        Histories.OfTransactions,
        step =>
        {
            if (step.Command is not Request { Steps: not null } || step.Outcomes[0].Code is Code.StaleCredential or Code.UnknownCommand) return;
            var (outcome, singles) = (step.Outcomes[0], new List<Step>());
            var (code, culprit) = outcome.Transaction!.FailedCondition is null ? SendOneByOne(step, singles) : (outcome.Code, null);
            Assert.Equal((code, culprit), (outcome.Code, outcome.Transaction.FailedStep));
            if (outcome.IsOk && singles.Count > 0) AssertEqualsSingles(step, singles);
            else AssertTakesOnlyOneRevision(step);
        },
        ("several steps take effect", step => step.Outcomes is [{ IsOk: true, Transaction.Steps.Length: > 2 }]),
        ("steps are undone", step => step.IsUndone),
        ("a step that creates a node or network is undone", step =>
            step.IsUndone && step.OneByOne().First().Proposals[0].Mutation is RegisterNode or CreateNetwork),
        ("a condition fails", step => step.Outcomes is [{ Code: Code.ConditionFailed }]),
        ("a step uses a new network", step => step.Had<RunTransaction>(Code.Ok, m => m.Steps.Any(part => part.NetworkFrom is not null))),
        ("a step uses a new node", step => step.Had<RunTransaction>(
            Code.Ok, m => m.Steps.Any(part => part.Mutation is JoinNetwork join && join.Node.Value >= TransactionStep.NodeOf(0).Value))),
        ("a node sends a step", step => step is { Outcomes: [{ IsOk: true, Transaction.Steps.Length: > 0 }], Proposals: [{ Actor.IsAdmin: false }] }));

    [SeededProperty(80)]
    public Property A_condition_holds_exactly_when_the_queries_agree() => ForEvery(
        Histories.OfTransactions,
        history =>
        {
            var past = new List<Step>();
            foreach (var step in history.Steps)
            {
                if (step.Proposals is [{ Actor.IsAdmin: true, Mutation: RunTransaction transaction }] && step.Outcomes[0].Code != Code.UnknownCommand)
                {
                    var outcome = step.Outcomes[0];
                    var reached = outcome.Revision - (ulong)Math.Max(1, outcome.Transaction!.Steps.Length);
                    var failed = transaction.Conditions.ToList().FindIndex(condition => !Holds(condition, step.Before, past, reached));
                    Assert.Equal(failed, outcome.Transaction.FailedCondition ?? -1);
                    Assert.Equal(failed >= 0, outcome.Code == Code.ConditionFailed);
                }

                past.AddRange(step.Parts());
            }
        },
        ("a subject is unchanged", step => step.Had<RunTransaction>(Code.Ok, m => m.Conditions.Any(condition => condition.Kind == ConditionKind.Unchanged))),
        ("a node has changed", step => HasChanged(step) is { Name: null, Scope.Network: null }),
        ("a network has changed", step => HasChanged(step) is { Name: null, Scope.Node: null }),
        ("a member has changed", step => HasChanged(step) is { Name: null, Scope: (not null, not null) }),
        ("a value has changed", step => HasChanged(step) is { Name: not null }),
        ("the revision is not reached yet", step => Failed(step)?.Number > step.Before.Revision));

    /// <summary>Returns the first rejection of the steps, and collects the steps before it.</summary>
    private static (Code Code, int? Culprit) SendOneByOne(Step transaction, List<Step> singles)
    {
        var actor = transaction.Proposals[0].Actor;
        foreach (var single in transaction.OneByOne())
        {
            var isReplaced = !actor.IsAdmin && new CredentialRecords(single.Before).PresentKey(actor.Node)?.Version != actor.Version;
            if ((isReplaced ? Code.NotAuthorized : single.Outcomes[0].Code) is not Code.Ok and var code) return (code, singles.Count);
            var hasLaterSteps = singles.Count < transaction.Sent<RunTransaction>().Single().Mutation.Steps.Length - 1;
            if (hasLaterSteps && LeavesWaiting(single)) return (Code.ApprovalPending, singles.Count);
            singles.Add(single);
        }

        return (Code.Ok, null);
    }

    private static bool LeavesWaiting(Step single) =>
        single.Sent<EnrolNode>().Any(sent => single.After.Tables.AwaitsApproval(sent.Mutation.Network, sent.Outcome.Results.Node));

    private static void AssertEqualsSingles(Step step, List<Step> singles)
    {
        var (outcome, expected) = (step.Outcomes[0], singles[^1].After);
        Assert.Equal(singles.Select(single => single.Outcomes[0].Results), outcome.Transaction!.Steps);
        Assert.Equal((expected.Revision, expected.Revision), (outcome.Revision, step.After.Revision));
        Records.AssertEqual(expected, step.After);
        Assert.Equal(expected.Values(), step.After.Values());

        // Since state version 9, events hide the id of a request that creates a join key.
        var id = singles.Exists(single => single.Sent<CreateJoinKey>().Any()) ? new(0, outcome.Revision) : step.Proposals[0].RequestId;
        var events = singles.SelectMany(single => single.Events)
            .Select(e => e.RequestId is null ? e : e with { Revision = outcome.Revision, RequestId = id });
        Assert.Equal(events.Select(Records.LineOf), step.Events.Select(Records.LineOf));
    }

    // The ids of the next node and network show whether the transaction has used up an id.
    private static void AssertTakesOnlyOneRevision(Step step)
    {
        var (idle, sent) = (step.Earlier.Then(new Tick()), step.Earlier.Then(step.Command));
        Assert.Equal((idle.State.Revision + 1, idle.State.Revision + 1), (step.Outcomes[0].Revision, step.After.Revision));
        Assert.Equal(idle.Steps[^1].Events.Select(Records.LineOf), step.Events.Select(Records.LineOf));
        Assert.Equal(idle.State.Values(), step.After.Values());

        var expected = Renewals.OfSuspendedEnrolment(step) is { } node ? step.Earlier.Then(Request.Renew(step.Earlier.Names.Of(node))) : idle;
        Records.AssertEqual(WithNewIds(expected), WithNewIds(sent));

        static MembershipState WithNewIds(History history) =>
            history.Then(Request.Register("next")).Then(Request.Create("next", "next", JoinRule.Open, enterprise: false)).State;
    }

    private static bool Holds(Condition condition, MembershipState state, List<Step> past, ulong reached) => condition.Kind switch
    {
        ConditionKind.Exists => SubjectOf(condition, state) is not null,
        ConditionKind.Absent => SubjectOf(condition, state) is null,
        _ => SubjectOf(condition, state) is not null
            && condition.Number <= reached
            && past.TrueForAll(step => step.After.Revision <= condition.Number || SubjectOf(condition, step.Before) == SubjectOf(condition, step.After)),
    };

    /// <summary>Returns what the queries show of the subject of a condition; null when it does not exist.</summary>
    private static string? SubjectOf(Condition condition, MembershipState state)
    {
        var (admin, credentials) = (state.AsAdmin(), new CredentialRecords(state));
        return condition switch
        {
            { Name: { } name } => admin.GetValue(condition.Scope, name).Answer is { } value ? $"{value.Content.Kind} {value.Content}" : null,
            { Scope: ({ } id, { } node) } => state.Member(id, node) is { } member
                ? $"{member.Role} {string.Join(',', member.Tags)} {state.Tables.Suspensions.ContainsKey(new(node, id))}"
                : null,

            // A caller that confirms a setting becomes its setter, which is not a change. Neither is a renewal.
            { Scope.Node: { } id } => admin.GetNode(id).Answer is { } node ? $"{node with { LifetimeSetBy = null, LastSeen = null }}" : null,
            { Scope.Network: { } id } when admin.GetNetwork(id).Answer is { } network =>
                $"{network with { Members = 0 }} {credentials.JoinToken(id)?.Version} {credentials.AdminToken(id)?.Version}"
                + $" {string.Join(',', network.Policy.AllowedPorts)} {Convert.ToHexString(admin.GetExprPolicy(id).Answer!.Document?.ToArray() ?? [])}"
                + $" {string.Join(',', admin.GetRbacPreassignments(id).Answer!.Roles)}",
            _ => null,
        };
    }

    private static Condition? Failed(Step step) => step.Sent<RunTransaction>().FirstOrDefault() is ({ } m, { Code: Code.ConditionFailed } outcome)
        ? m.Conditions[outcome.Transaction!.FailedCondition!.Value]
        : null;

    private static Condition? HasChanged(Step step) =>
        Failed(step) is { Kind: ConditionKind.Unchanged } failed && failed.Number <= step.Before.Revision && SubjectOf(failed, step.Before) is not null
            ? failed
            : null;
}
