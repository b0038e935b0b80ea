using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Membership.Analyzers;

/// <summary>Follows an outcome through awaits, collections and local variables, to find out whether anything reads it.</summary>
/// <remarks>An outcome that goes anywhere else, such as into a field or another method, counts as read, so that correct code always compiles.</remarks>
/// <param name="member">The member whose body is analyzed.</param>
/// <param name="callerReads">False when an outcome that the member returns does not count as read.</param>
internal sealed class OutcomeFlow(ISymbol member, bool callerReads = true)
{
    private readonly HashSet<ILocalSymbol> _visited = new(SymbolEqualityComparer.Default);

    /// <summary>Returns true when the outcome in this value may be read.</summary>
    public bool IsRead(IOperation value) => value.Parent switch
    {
        IExpressionStatementOperation => false,
        IConversionOperation conversion => !LosesOutcome(conversion.Type) && IsRead(conversion),
        IAwaitOperation or IArrayInitializerOperation or IArrayCreationOperation or ICollectionExpressionOperation or ISpreadOperation => IsRead(value.Parent),
        IConditionalOperation or ICoalesceOperation or ITupleOperation or IArrayElementReferenceOperation or ITranslatedQueryOperation => IsRead(value.Parent),
        IConditionalAccessOperation access when access.WhenNotNull == value => IsRead(access),
        ISwitchExpressionArmOperation arm => IsRead(arm.Parent!),
        IPropertyReferenceOperation property when property.Type.HoldsOutcome() => IsRead(property),
        IInvocationOperation call => IsReadBy(call),
        IArgumentOperation { Parent: IInvocationOperation call } => IsReadBy(call, isArgument: true),
        IVariableInitializerOperation { Parent: IVariableDeclaratorOperation variable } => IsRead(variable.Symbol, value),
        ISimpleAssignmentOperation { Target: ILocalReferenceOperation target } assignment => IsRead(target.Local, value) || IsRead(assignment),
        IForEachLoopOperation { LoopControlVariable: IVariableDeclaratorOperation item } => IsRead(item.Symbol, value),
        IReturnOperation returned => IsReadByCaller(returned),
        _ => true,
    };

    /// <summary>Returns true when the outcome that this lambda or method group returns may be read.</summary>
    public bool IsResultRead(IOperation function)
    {
        if (function.Parent is not IDelegateCreationOperation { Type: INamedTypeSymbol { DelegateInvokeMethod: { } invoke } } created) return true;
        if (LosesOutcome(invoke.ReturnType)) return false;
        var user = created.Parent is IConversionOperation ? created.Parent.Parent : created.Parent;
        return user is not IArgumentOperation { Parent: IInvocationOperation call } || IsReadBy(call);
    }

    // Returns true for Task, and for a collection of it.
    private static bool LosesOutcome(ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => LosesOutcome(array.ElementType),
        INamedTypeSymbol { Name: "Task", Arity: 0 } => true,
        INamedTypeSymbol { TypeArguments.Length: 1 } collection => LosesOutcome(collection.TypeArguments[0]),
        _ => false,
    };

    private bool IsReadBy(IInvocationOperation call, bool isArgument = false)
    {
        var method = call.TargetMethod;
        if (method.RespondsWithSuccess()) return false;
        if (!method.IsFrameworkMethod() || call.Arguments.Any(argument => argument.Value.Type.TakesOutcome())) return true;
        if (method.Name == "Wait") return false;
        if (method.Name is "Add" or "AddRange" or "Enqueue") return isArgument && IsReadFrom(call.Instance);
        return !call.Type.HoldsOutcome() || IsRead(call);
    }

    private bool IsReadFrom(IOperation? collection) => collection is not ILocalReferenceOperation variable || IsRead(variable.Local, collection);

    private bool IsReadByCaller(IOperation returned)
    {
        for (var outer = returned; outer is not null; outer = outer.Parent)
        {
            if (outer is IAnonymousFunctionOperation) return IsResultRead(outer);
            if (outer is ILocalFunctionOperation) return callerReads;
        }

        return callerReads && !member.IsAction();
    }

    private bool IsRead(ILocalSymbol variable, IOperation within)
    {
        if (variable.Name == "_") return true;
        if (!_visited.Add(variable)) return false;
        while (within.Parent is not null) within = within.Parent;
        return within.Descendants().OfType<ILocalReferenceOperation>()
            .Any(use => SymbolEqualityComparer.Default.Equals(use.Local, variable) && IsRead(use));
    }
}
