using System.Collections.Immutable;
using System.ComponentModel;
using System.Runtime.CompilerServices;
using Membership.Mutations;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary><c>run_transaction</c>: checks conditions, and then applies steps in order. Either all steps take effect, or none does.</summary>
/// <param name="Steps">Up to 1000 steps. A step cannot be a transaction or <see cref="CorrectClusterTime"/>.</param>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed record RunTransaction(ImmutableArray<TransactionStep> Steps) : Mutation
{
    /// <summary>Up to 1000 conditions about the state before the first step.</summary>
    public ImmutableArray<Condition> Conditions { get; init; } = [];

    /// <inheritdoc/>
    public override MutationKind Kind => MutationKind.RunTransaction;

    // The subject is the first existing network that the transaction names.
    internal override MutationSubject Subject => new(
        Steps.Select(static step => step.Network).Concat(Conditions.Select(static condition => condition.Scope.Network)).FirstOrDefault(static id => id is not null));

    internal override uint FieldsSinceVersion => Steps.IsDefaultOrEmpty ? 0 : Steps.Max(static step => step?.Mutation?.SinceVersion() ?? 0);

    internal override int WorkUnits => Math.Max(1, Conditions.Length + Steps.Sum(static step => step.Mutation.WorkUnits));

    internal override bool ReturnsSecret => Steps.Any(static step => step.Mutation.ReturnsSecret);

    internal override ShapeFault? CheckShape()
    {
        var max = Limits.Production.TransactionStepsMax;
        if (Steps.IsDefault || Steps.Length > max) return new(Code.InvalidArgument, "steps");
        if (Conditions.IsDefault || Conditions.Length > max) return new(Code.InvalidArgument, "conditions");
        for (var i = 0; i < Conditions.Length; i++)
        {
            if (ConditionRules.CheckShape(Conditions[i]) is { } fault) return fault with { Condition = i };
        }

        for (var i = 0; i < Steps.Length; i++)
        {
            if (CheckShapeOf(i) is { } fault) return fault with { Step = i };
        }

        return null;
    }

    internal override void WriteFields(ref FieldWriter w)
    {
        w.WriteArrayHeader(2);
        w.WriteArrayHeader(Steps.Length);
        foreach (var step in Steps) step.Write(ref w);
        w.WriteArrayHeader(Conditions.Length);
        foreach (var condition in Conditions) ConditionRules.Write(ref w, condition);
    }

    internal static RunTransaction Read(ref FieldReader r)
    {
        var steps = ImmutableArray.CreateBuilder<TransactionStep>(ReadStepCount(ref r));
        while (steps.Count < steps.Capacity) steps.Add(TransactionStep.Read(ref r));
        var conditions = ImmutableArray.CreateBuilder<Condition>(r.ReadArrayHeader(Limits.Production.TransactionStepsMax));
        while (conditions.Count < conditions.Capacity) conditions.Add(ConditionRules.Read(ref r));
        return new(steps.MoveToImmutable()) { Conditions = conditions.MoveToImmutable() };
    }

    /// <summary>Reads the fields up to the number of steps.</summary>
    internal static int ReadStepCount(ref FieldReader r)
    {
        r.ReadArrayHeaderOf(2);
        return r.ReadArrayHeader(Limits.Production.TransactionStepsMax);
    }

    internal override bool HasStaleProof(MutationContext c) =>
        Steps.Any(step => step is { NetworkFrom: null, Mutation: JoinNetwork { Proof.Version: not TokenProof.OfEarlierStep } join } && join.HasStaleProof(c));

    internal override CapacityNeed NeedIn(Draft state) => Steps.IsEmpty ? CapacityNeed.Outcome : Steps.Max(step => step.Mutation.NeedIn(state));

    internal override Code Apply(MutationContext c)
    {
        for (var i = 0; i < Conditions.Length; i++)
        {
            if (ConditionRules.Check(c, Conditions[i], i) is var code and not Code.Ok) return Reject(c, code, new() { FailedCondition = i });
        }

        // A rejected mutation changes nothing, so a single step needs no savepoint.
        var saved = Steps.Length > 1 ? c.State.Save() : null;
        var done = new EarlierSteps(Steps);
        for (var i = 0; i < Steps.Length; i++)
        {
            var code = ApplyStep(c, done, i);
            if (code == Code.Ok) continue;
            if (saved is not null) c.State.RollBack(saved);
            return Reject(c, code, new() { FailedStep = i });
        }

        if (saved is not null) c.State.Release(saved);
        c.Transaction = new() { Steps = done.TakeResults() };
        return Code.Ok;
    }

    private static Code Reject(MutationContext c, Code code, TransactionOutcome place)
    {
        c.Transaction = place;
        return code;
    }

    // The runtime optimizes a long loop on the thread that runs it. With the step inlined, that stops all mutations for tens of milliseconds.
    [MethodImpl(MethodImplOptions.NoInlining)]
    private Code ApplyStep(MutationContext c, EarlierSteps done, int index)
    {
        // Join order, token versions and inbox order depend on the revision, so each step has its own.
        if (index > 0) c.State.Header.Revision++;
        var code = index == 0 || ActorGate.IsCurrent(c) ? SuspensionGate.Apply(c, done.Resolve(Steps[index])) : Code.NotAuthorized;
        if (code != Code.Ok) return code;

        // The steps after an enrolment give the machine its resources, so they must not run before its approval.
        var hasLaterSteps = index < Steps.Length - 1;
        if (hasLaterSteps && Steps[index].Mutation is EnrolNode enrolment && c.State.Tables.AwaitsApproval(enrolment.Network, c.Results.Node))
            return Code.ApprovalPending;
        done.Add(c.Results);
        c.EndStep();
        return Code.Ok;
    }

    private ShapeFault? CheckShapeOf(int index) => Steps[index] switch
    {
        null or { Mutation: null or RunTransaction or CorrectClusterTime } => new(Code.InvalidArgument, "type"),
        { NetworkFrom: { } from } when from < 0 || from >= index || Steps[from].Mutation is not CreateNetwork => new(Code.InvalidArgument, "network_id"),
        { Mutation.AuditReason: not null } => new(Code.InvalidArgument, "audit_reason"),
        { Mutation.OnBehalfOf: not null } => new(Code.InvalidArgument, "on_behalf_of"),
        var step => step.Mutation.CheckShape(),
    };
}
