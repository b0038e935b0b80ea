using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.Operations;

namespace Membership.Analyzers;

/// <summary>Classifies the types and methods that the analyzers meet.</summary>
internal static class Symbols
{
    /// <summary>Returns true for an outcome that may be a rejection, and for a task, collection or tuple of such outcomes.</summary>
    public static bool HoldsOutcome(this ITypeSymbol? type) => type switch
    {
        IArrayTypeSymbol array => array.ElementType.HoldsOutcome(),
        INamedTypeSymbol { Name: "ClientOutcome" or "Outcome" } => type.IsOfLibrary(),
        INamedTypeSymbol { TypeKind: not TypeKind.Delegate } named when named.IsIn("System") =>
            named.TypeArguments.Any(HoldsOutcome) || named.ContainingType.HoldsOutcome(),
        _ => false,
    };

    /// <summary>Returns true for a delegate with a parameter that holds an outcome.</summary>
    public static bool TakesOutcome(this ITypeSymbol? type) =>
        type is INamedTypeSymbol { DelegateInvokeMethod: { } invoke } && invoke.Parameters.Any(parameter => parameter.Type.HoldsOutcome());

    /// <summary>Returns true for a method of .NET itself, such as <c>Task.WhenAll</c>. It can pass an outcome on, but never produces one.</summary>
    public static bool IsFrameworkMethod(this IMethodSymbol method) => method.MethodKind != MethodKind.DelegateInvoke && method.IsIn("System");

    /// <summary>Returns true for an ASP.NET Core method that responds with its argument, or with its handler's result, and a success status.</summary>
    public static bool RespondsWithSuccess(this IMethodSymbol method) =>
        method.ContainingNamespace.ToDisplayString().StartsWith("Microsoft.AspNetCore.", StringComparison.Ordinal)
        && (method.Name is "Ok" or "Json" or "WriteAsJsonAsync" || HasPrefix(method, "Map") || HasPrefix(method, "Created") || HasPrefix(method, "Accepted"));

    /// <summary>Returns true for an action of an MVC controller.</summary>
    public static bool IsAction(this ISymbol member)
    {
        if (member is not IMethodSymbol { DeclaredAccessibility: Accessibility.Public, IsStatic: false }) return false;
        if (member.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == "NonActionAttribute")) return false;
        for (var type = member.ContainingType; type is not null; type = type.BaseType)
        {
            if (type.Name == "ControllerBase" || type.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == "ApiControllerAttribute")) return true;
        }

        return false;
    }

    public static IOperation WithoutConversion(this IOperation value) => value is IConversionOperation conversion ? conversion.Operand : value;

    /// <summary>Returns true for a type of one of the library's assemblies.</summary>
    public static bool IsOfLibrary(this ITypeSymbol type) => type.ContainingAssembly?.Name
        is "Membership" or "Membership.Protocol" or "Membership.Client" or "Membership.Replication" or "Membership.Registry" or "Membership.Web";

    /// <summary>Returns true for a symbol in this namespace, or in one below it.</summary>
    public static bool IsIn(this ISymbol symbol, string rootNamespace)
    {
        var space = symbol.ContainingNamespace;
        while (space is { ContainingNamespace.IsGlobalNamespace: false }) space = space.ContainingNamespace;
        return space?.Name == rootNamespace;
    }

    private static bool HasPrefix(IMethodSymbol method, string prefix) => method.Name.StartsWith(prefix, StringComparison.Ordinal);
}
