using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Operations;

namespace Membership.Analyzers;

/// <summary>Recognizes a call that has no outcome to read, because a test expects it to throw, or uses it to describe a call to a mock.</summary>
/// <remarks>The call may reach the assertion as a task or a delegate, directly or through variables and methods in the same file.</remarks>
internal sealed class TestExpectation(SemanticModel model)
{
    private static readonly string[] Libraries = ["FluentAssertions", "AwesomeAssertions", "Shouldly", "NSubstitute", "Moq", "FakeItEasy"];

    private readonly HashSet<ISymbol> _visited = new(SymbolEqualityComparer.Default);

    public bool Covers(IOperation call)
    {
        if (call is IInvocationOperation { Instance: IInvocationOperation mock } && mock.TargetMethod.Name.Contains("Receive")) return true;
        for (var outer = call; outer is not null; outer = outer.Parent)
        {
            if (IsExpectation(outer) || IsUsedByExpectation(HolderOf(outer))) return true;
        }

        return false;
    }

    private static bool IsExpectation(IOperation operation) => operation switch
    {
        IConversionOperation { Type.Name: "Expression", Operand: IAnonymousFunctionOperation } => true,
        IArgumentOperation { Parent: IInvocationOperation call } argument => CanFailLater(argument.Value.Type) && IsTestMethod(call.TargetMethod),
        IExpressionStatementOperation { Parent: IBlockOperation { Parent: ITryOperation } block } => IsFollowedByFailure(operation, block),
        _ => false,
    };

    private static bool IsFollowedByFailure(IOperation statement, IBlockOperation block) =>
        block.Operations.ElementAtOrDefault(block.Operations.IndexOf(statement) + 1)
            is IExpressionStatementOperation { Operation: IInvocationOperation { TargetMethod: { Name: "Fail", ContainingType.Name: "Assert" } } };

    private static bool IsTestMethod(IMethodSymbol method) =>
        method.ContainingType.Name is "Assert" or "Record" or "Should" || method.Name.Contains("Throws") || Libraries.Any(method.IsIn);

    private static bool CanFailLater(ITypeSymbol? type) => type is { TypeKind: TypeKind.Delegate } or { Name: "Task" or "ValueTask" };

    // Returns the variable or method through which other code can await or run this operation; null for none.
    private ISymbol? HolderOf(IOperation operation) => operation switch
    {
        IVariableDeclaratorOperation variable when CanFailLater(variable.Symbol.Type) => variable.Symbol,
        ISimpleAssignmentOperation assignment when CanFailLater(assignment.Type) => model.GetSymbolInfo(assignment.Target.Syntax).Symbol,
        ILocalFunctionOperation function => function.Symbol,
        IMethodBodyOperation => model.GetDeclaredSymbol(operation.Syntax),
        _ => null,
    };

    private bool IsUsedByExpectation(ISymbol? holder) => holder is not null && _visited.Add(holder) && UsesOf(holder).Any(Covers);

    // The name of an invoked method has no operation of its own, so a use is the nearest enclosing one.
    private IEnumerable<IOperation> UsesOf(ISymbol holder) =>
        from name in model.SyntaxTree.GetRoot().DescendantNodes().OfType<SimpleNameSyntax>()
        where name.Identifier.ValueText == holder.Name && SymbolEqualityComparer.Default.Equals(model.GetSymbolInfo(name).Symbol?.OriginalDefinition, holder)
        from use in name.AncestorsAndSelf().Select(node => model.GetOperation(node)).OfType<IOperation>().Take(1)
        select use;
}
