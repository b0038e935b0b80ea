using System.Collections.Frozen;
using System.Collections.Immutable;
using Membership.Client;
using Membership.Protocol.Forms;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;

namespace Membership.Protocol.Commands;

/// <summary>The commands <c>run_transaction</c> and <c>dry_run</c>. Each step has the forms of its own command.</summary>
/// <remarks>Source: reference/mutations.md, transactions.</remarks>
internal static class TransactionCommands
{
    /// <summary>These fields belong to the request as a whole. In a step, they would lose their effect in silence.</summary>
    internal static readonly ImmutableArray<string> RequestFieldNames =
        [FieldNames.AdminToken, FieldNames.Signature, FieldNames.RequestId, FieldNames.IdempotencyKey, FieldNames.Conditions, FieldNames.DryRun,
            Field.AuditReason.Name, Field.OnBehalfOf.Name, FieldNames.Cluster, FieldNames.Signer];

    internal static readonly Shape Step = new("Step");
    internal static readonly Shape StepAnswer = new("StepAnswer");

    private static readonly NamedField AnsweredSteps = new(Field.Steps.Name, "The result of each step.");
    private static readonly string[] Checks = ["exists", "absent", "unchanged", "leader"];
    private static readonly string[] ConditionFields = [Field.Check.Name, Field.NetworkId.Name, Field.NodeId.Name, Field.Name.Name, Field.Revision.Name, Field.Term.Name];

    private static readonly Lazy<FrozenDictionary<string, MutationDefinition>> StepRows = new(
        () => AllCommands.Rows.OfType<MutationDefinition>().Where(row => row.IsStep).ToFrozenDictionary(row => row.Name, StringComparer.Ordinal));

    private static readonly Shape<Condition, Condition> Condition = new(name: null, f =>
    {
        var kind = (ConditionKind)(1 + Array.IndexOf(Checks, f.Take(Field.Check, c => Checks[(int)c.Kind - 1])));
        var (scope, name) = (f.Scope(c => c.Scope), f.Maybe(Field.Name, c => c.Name));
        var revision = f.Maybe(Field.Revision, c => c.Kind == ConditionKind.Unchanged ? c.Number : null);
        var term = f.Maybe(Field.Term, c => c.Kind == ConditionKind.Leader ? (long)c.Number : null);
        if (revision is null == (kind == ConditionKind.Unchanged)) f.Message.Refuse(Field.Revision.Name);
        if (term is null == (kind == ConditionKind.Leader)) f.Message.Refuse(Field.Term.Name);
        return new(kind, scope, name, revision ?? (ulong)(term ?? 0));
    })
    {
        Keys = new(ConditionFields, "a condition"),
    };

    public static readonly Change<TransactionInput, RunTransaction, StepAnswers> RunTransaction = new(
        "run_transaction", "Applies up to 1 000 writes atomically.", Credential.Any, CommandOrder.ChecksJoinToken,
        request: Transaction,
        answer: Answers)
    {
        IsStep = false,
    };

    // A dry run must see the earlier changes of its connection, so it is never pipelined.
    public static readonly Change<TransactionInput, RunTransaction, StepAnswers> DryRun = new(
        FieldNames.DryRun, "Previews a transaction's results and events without applying it.", Credential.Any, CommandOrder.ChangesCredential,
        request: Transaction,
        answer: a => Answers(a) with { Events = a.List(Field.Events, HistoryCommands.Event, x => x.Effects.Events) })
    {
        IsStep = false,
    };

    private static int StepsMax => Limits.Production.TransactionStepsMax;

    private static ParsedMutation<RunTransaction> Transaction(Fields<TransactionInput> f)
    {
        var (message, sent) = (f.Message, f.Sent(input => input));
        var (commands, steps, conditions) = (new List<MutationCommand>(), new List<TransactionStep>(), new List<Condition>());
        if (!message.TrySendJson(Field.Steps, sent?.StepsJson ?? default)) message.ForEach(Field.Steps, Step, sent?.Steps, isRequired: true, TakeStep);
        if (!message.TrySendJson(Field.Conditions, sent?.ConditionsJson ?? default))
            message.ForEach(Field.Conditions, Condition, sent?.Conditions is { Count: > 0 } some ? some : null, isRequired: false, TakeCondition);
        var transaction = new RunTransaction([.. steps]) { Conditions = [.. conditions] };
        if (transaction.CheckShape() is { } shape) message.Refuse(new RequestFault(shape.Code, shape.Field) { Step = shape.Step, Condition = shape.Condition });
        return new(transaction) { Steps = commands, CarriesToken = commands.Exists(step => step.CarriesToken), Complete = inputs => StepInputs.Complete(transaction, commands, inputs) };

        RequestFault? TakeStep(Message step, Call call)
        {
            if (steps.Count == StepsMax) return TooMany(Field.Steps);
            step.Links = new(steps, sent?.Tag ?? 0);
            var command = step.HasSender ? SendStep(step, call) : ReceiveStep(step);
            if (step.IsWriting) return null;
            if (step.Fault is { } fault) return fault with { Step = steps.Count };
            commands.Add((MutationCommand)command!);
            steps.Add(new(commands[^1].Mutation) { NetworkFrom = step.Links.NetworkFrom });
            return null;
        }

        RequestFault? TakeCondition(Message part, Condition from)
        {
            if (conditions.Count == StepsMax) return TooMany(Field.Conditions);
            part.CheckKeys(Condition.Keys!);
            var condition = Condition.Form(new(part, from));
            if (part.IsWriting) return null;
            if (part.Fault is { } fault) return fault with { Condition = conditions.Count };
            conditions.Add(condition);
            return null;
        }
    }

    private static RequestFault TooMany(NamedField list) => RequestFault.Argument(list.Name) with { Problem = "has more than 1000 items" };

    private static Command? SendStep(Message step, Call call)
    {
        step.Send(Field.Type, call.Definition.Name);
        if (call.Definition is not MutationDefinition { IsStep: true }) step.Refuse(new RequestFault(Code.UnknownCommand));
        return call.Send(step);
    }

    private static Command? ReceiveStep(Message step)
    {
        if (!StepRows.Value.TryGetValue(step.Receive(Field.Type), out var row))
        {
            step.Refuse(new RequestFault(Code.UnknownCommand));
            return null;
        }

        step.CheckKeys(RequestParser.KeysOf(row));
        foreach (var name in RequestFieldNames)
        {
            if (!step.Peek(name).IsAbsent) step.Refuse(new FieldProblem(name, "belongs to the transaction, not to a step"));
        }

        return row.Receive(step);
    }

    private static StepAnswers Answers(Fields<Applied<RunTransaction>> a)
    {
        var answers = ImmutableArray.CreateBuilder<object>();
        a.Message.ForEach(AnsweredSteps, StepAnswer, a.Sent(x => x.Effects.Steps), isRequired: true, (message, step) =>
        {
            var type = new Fields<AppliedStep>(message, step).Take(Field.Type, s => s.Command.Definition.AnswerType);
            if (message.HasSender) answers.Add(step.Command.Definition.SendAnswer(message, step.Mutation, step.Effects));
            else if (type.EndsWith(CommandDefinition.Ok, StringComparison.Ordinal) && StepRows.Value.TryGetValue(type[..^CommandDefinition.Ok.Length], out var row))
                answers.Add(row.ReceiveAnswer(message));
            else message.Refuse(Field.Type.Name);
            return message.Fault;
        });
        return new(answers.DrainToImmutable(), a.Message.Peek(Field.Steps.Name));
    }
}

/// <summary>The steps and conditions of a client's transaction.</summary>
internal sealed record TransactionInput(IReadOnlyList<Call> Steps, IReadOnlyList<Condition> Conditions)
{
    /// <summary>The tag of the transaction's <see cref="StandIns"/>.</summary>
    public int Tag { get; init; }

    /// <summary>The steps of a file as JSON, which a remote client sends unchanged; otherwise empty.</summary>
    public ReadOnlyMemory<byte> StepsJson { get; init; }

    /// <summary>The conditions of such a file.</summary>
    public ReadOnlyMemory<byte> ConditionsJson { get; init; }
}

/// <summary>The answer to a transaction or to its dry run.</summary>
/// <param name="Steps">The value of each step's answer.</param>
/// <param name="Json">The same answers as a remote client has received them.</param>
internal sealed record StepAnswers(ImmutableArray<object> Steps, JsonValue Json)
{
    /// <summary>The events of a dry run.</summary>
    public ImmutableArray<WatchedEvent> Events { get; init; } = [];
}
