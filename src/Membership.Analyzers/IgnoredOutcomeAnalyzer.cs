using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Membership.Analyzers;

/// <summary>Reports a call whose outcome nobody reads, because a rejection would then look like a success.</summary>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class IgnoredOutcomeAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "MEMB001",
        "Read the outcome",
        "Nothing reads the outcome of '{0}', so a rejection would go unnoticed. Call Require() on it, check its Code, or discard it with '_ ='.",
        "Reliability",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();

        // Razor components are generated code.
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.Analyze | GeneratedCodeAnalysisFlags.ReportDiagnostics);
        context.RegisterOperationAction(CheckCall, OperationKind.Invocation);
        context.RegisterOperationAction(CheckMethodGroup, OperationKind.MethodReference);
    }

    private static void CheckCall(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        if (!ProducesOutcome(call)) return;
        if (!new OutcomeFlow(context.ContainingSymbol).IsRead(call)) Report(context, call.TargetMethod);
    }

    private static void CheckMethodGroup(OperationAnalysisContext context)
    {
        var group = (IMethodReferenceOperation)context.Operation;
        if (!group.Method.ReturnType.HoldsOutcome() || group.Method.IsFrameworkMethod()) return;
        if (!new OutcomeFlow(context.ContainingSymbol).IsResultRead(group)) Report(context, group.Method);
    }

    private static void Report(OperationAnalysisContext context, IMethodSymbol method)
    {
        if (ReadsItsOutcome(method, context, depth: 3)) return;
        if (new TestExpectation(context.Operation.SemanticModel!).Covers(context.Operation)) return;
        context.ReportDiagnostic(Diagnostic.Create(Rule, context.Operation.Syntax.GetLocation(), method.Name));
    }

    private static bool ProducesOutcome(IInvocationOperation call) =>
        call.Type.HoldsOutcome() && !call.TargetMethod.IsFrameworkMethod() && !IsGivenOutcome(call);

    // A helper that has read its outcomes, for example to throw or to log, returns them only for convenience.
    private static bool ReadsItsOutcome(IMethodSymbol method, OperationAnalysisContext context, int depth)
    {
        if (depth == 0 || FindBody(method.OriginalDefinition, context) is not { } body) return false;
        var sources = body.Descendants().OfType<IInvocationOperation>().Where(ProducesOutcome).ToList();
        return sources.Count > 0 && sources.TrueForAll(IsRead);

        bool IsRead(IInvocationOperation source) =>
            new OutcomeFlow(method, callerReads: false).IsRead(source) || ReadsItsOutcome(source.TargetMethod, context, depth - 1);
    }

    [SuppressMessage("MicrosoftCodeAnalysisCorrectness", "RS1030", Justification = "Runs only for a call that would otherwise be reported.")]
    private static IOperation? FindBody(IMethodSymbol method, OperationAnalysisContext context)
    {
        if (method.DeclaringSyntaxReferences.FirstOrDefault() is not { } source || !context.Compilation.ContainsSyntaxTree(source.SyntaxTree)) return null;
        return context.Compilation.GetSemanticModel(source.SyntaxTree).GetOperation(source.GetSyntax(context.CancellationToken), context.CancellationToken);
    }

    // Such a method checks an outcome, or lets a callback check it, and returns it only for convenience.
    private static bool IsGivenOutcome(IInvocationOperation call) =>
        call.Arguments.Any(argument => argument.Value.WithoutConversion().Type.HoldsOutcome() || argument.Value.Type.TakesOutcome());
}
