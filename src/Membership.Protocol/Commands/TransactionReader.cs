using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Text.Json;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using Membership.Protocol.Tokens;

namespace Membership.Protocol.Commands;

/// <summary>Reads <c>run_transaction</c> and <c>dry_run</c>. Each step is read by the row of its own command.</summary>
/// <remarks>Source: command specification, section 3, transactions.</remarks>
internal static class TransactionReader
{
    private static readonly string[] ConditionFields = ["check", FieldNames.NetworkId, FieldNames.NodeId, FieldNames.Name, "revision", "term"];
    private static readonly KnownKeys ConditionKeys = new(ConditionFields, "a condition") { Offered = ConditionFields, IsOfCondition = true };

    /// <summary>These fields belong to the request as a whole. In a step, they would lose their effect in silence.</summary>
    public static readonly IReadOnlyList<string> RequestFieldNames =
        [FieldNames.AdminToken, FieldNames.Signature, FieldNames.RequestId, FieldNames.IdempotencyKey, FieldNames.Conditions, FieldNames.DryRun,
            FieldNames.AuditReason, FieldNames.Cluster, FieldNames.Signer];

    private static readonly Lazy<FrozenDictionary<string, MutationDefinition>> StepRows = new(() => MutationDefinitions.Rows
        .Where(row => row is not (MutationDefinition<RunTransaction> or MutationDefinition<CorrectClusterTime>))
        .ToFrozenDictionary(row => row.Name, StringComparer.Ordinal));

    /// <summary>The commands that can be steps.</summary>
    public static IEnumerable<string> StepNames => StepRows.Value.Keys;

    /// <summary>Returns whether a field has the id of a node.</summary>
    public static bool IsNodeField(string name) => name is FieldNames.NodeId or FieldNames.Target or "inviter_id" or "new_owner_id";

    public static ParsedMutation<RunTransaction> Read(RequestFields f)
    {
        var max = Limits.Production.TransactionStepsMax;
        var (commands, steps) = (ImmutableArray.CreateBuilder<MutationCommand>(), ImmutableArray.CreateBuilder<TransactionStep>());
        f.ForEachObject(FieldNames.Steps, max, describe: step => step.Word(FieldNames.Type, [.. StepRows.Value.Keys.Order(StringComparer.Ordinal)]), json =>
        {
            var fields = new StepFields(json, steps);
            var command = ReadStep(fields);
            if (fields.Fault is { } fault) return fault with { Step = steps.Count };

            if (fields.Ignored is { } ignored) f.Ignore(ignored, $"{FieldNames.Steps}[{steps.Count}].");
            commands.Add(command!);
            steps.Add(new(command!.Mutation) { NetworkFrom = fields.NetworkFrom });
            return null;
        });

        var conditions = ImmutableArray.CreateBuilder<Condition>();
        if (!f.IsAbsent(FieldNames.Conditions)) f.ForEachObject(FieldNames.Conditions, max, DescribeCondition, json => ReadCondition(json, f, conditions));

        var transaction = new RunTransaction(steps.DrainToImmutable()) { Conditions = conditions.DrainToImmutable() };
        if (transaction.CheckShape() is { } shape) f.Refuse(new RequestFault(shape.Code, shape.Field) { Step = shape.Step, Condition = shape.Condition });
        var all = commands.DrainToImmutable();
        return new(transaction) { Steps = all, CarriesToken = all.Any(step => step.CarriesToken), Complete = inputs => Complete(transaction, all, inputs) };
    }

    private static MutationCommand? ReadStep(StepFields fields)
    {
        if (!StepRows.Value.TryGetValue(fields.Text(FieldNames.Type), out var row))
        {
            fields.Refuse(new RequestFault(Code.UnknownCommand));
            return null;
        }

        fields.CheckKeys(RequestParser.KeysOf(row));
        foreach (var name in RequestFieldNames)
        {
            if (!fields.IsAbsent(name)) fields.RefuseIfStrict(new(name, "belongs to the transaction, not to a step"));
        }

        return (MutationCommand)row.Parse(fields);
    }

    private static RequestFault? ReadCondition(JsonObject json, RequestFields request, ImmutableArray<Condition>.Builder conditions)
    {
        var f = new RequestFields(json);
        f.CheckKeys(ConditionKeys);
        var (kind, scope, name) = (ReadKind(f), ValueReaders.ReadScope(f), f.OptionalText(FieldNames.Name));
        var (revision, term) = (f.OptionalNumber("revision", ulong.MaxValue), f.OptionalNumber("term", long.MaxValue));
        if (revision is null == (kind == ConditionKind.Unchanged)) f.Refuse("revision");
        if (term is null == (kind == ConditionKind.Leader)) f.Refuse("term");
        if (f.Fault is { } fault) return fault with { Condition = conditions.Count };

        if (f.Ignored is { } ignored) request.Ignore(ignored, $"{FieldNames.Conditions}[{conditions.Count}].");
        conditions.Add(new(kind, scope, name, revision ?? term ?? 0));
        return null;
    }

    private static ConditionKind ReadKind(RequestFields f) => (ConditionKind)(1 + f.Word("check", "exists", "absent", "unchanged", "leader"));

    private static void DescribeCondition(RequestFields f) => _ =
        (ReadKind(f), ValueReaders.ReadScope(f), f.OptionalText(FieldNames.Name), f.OptionalNumber("revision", ulong.MaxValue), f.OptionalNumber("term", long.MaxValue));

    private static RunTransaction Complete(RunTransaction transaction, ImmutableArray<MutationCommand> commands, IProposalInputs inputs)
    {
        var ofSteps = new StepInputs(inputs);
        return transaction with { Steps = [.. transaction.Steps.Select((step, i) => step with { Mutation = ofSteps.Complete(commands[i], step, i) })] };
    }

    /// <summary>The fields of a step. In place of an id, a field can name an earlier step.</summary>
    private sealed class StepFields(JsonObject json, IReadOnlyList<TransactionStep> earlier) : RequestFields(json)
    {
        public int? NetworkFrom { get; private set; }

        public override ulong Number(string name, ulong max)
        {
            var isNode = IsNodeField(name);
            if (Document(name) is not { Token: JsonTokenType.StartObject } link)
            {
                var number = base.Number(name, max);
                if (isNode && TransactionStep.StepOf(new((uint)number)) is not null) Refuse(name);
                return number;
            }

            var step = JsonObject.TryParse(link.Raw, out var fields) && fields["step"].TryGetNumber(int.MaxValue, out var index) ? (int)index : int.MaxValue;
            switch (step < earlier.Count ? earlier[step].Mutation : null)
            {
                case RegisterNode when isNode:
                    return TransactionStep.NodeOf(step).Value;
                case CreateNetwork when name == FieldNames.NetworkId:
                    NetworkFrom = step;
                    return TransactionStep.NewNetwork.Value;
                default:
                    RefuseIfStrict(new(name, "must be an id, or name an earlier step that creates one, such as {\"step\":0}"));
                    return 1;
            }
        }
    }

    /// <summary>Completes the steps in order. A step that joins a network uses the join token that an earlier step has set, if there is one.</summary>
    private sealed class StepInputs(IProposalInputs inputs) : IProposalInputs
    {
        // A network is identified by the step that creates it, or else by its id.
        private readonly Dictionary<(int? Step, NetworkId Id), TokenVerifier> _joinTokens = [];
        private int? _networkFrom;

        public string ClusterId => inputs.ClusterId;

        public Mutation Complete(MutationCommand command, TransactionStep step, int index)
        {
            _networkFrom = step.NetworkFrom;
            var mutation = command.ReplaceTokens(this);
            if (mutation is CreateNetwork { JoinToken: { } first }) _joinTokens[(index, TransactionStep.NewNetwork)] = first;
            if (mutation is SetJoinRule { Token: { } replaced } rule) _joinTokens[(step.NetworkFrom, rule.Network)] = replaced;
            return mutation;
        }

        (uint Id, TokenVerifier Verifier) IProposalInputs.MakeJoinKey() => inputs.MakeJoinKey();

        TokenMac IProposalInputs.MakeProof(JoinKeyText key) => inputs.MakeProof(key);

        public TokenVerifier MakeVerifier(string token) => inputs.MakeVerifier(token);

        public TokenProof? MakeProof(NetworkId network, string token) =>
            _joinTokens.TryGetValue((_networkFrom, network), out var verifier) ? inputs.MakeProofFor(verifier, token)
            : _networkFrom is null ? inputs.MakeProof(network, token)
            : null;
    }
}
