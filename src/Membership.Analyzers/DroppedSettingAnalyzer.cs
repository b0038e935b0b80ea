using System.Collections.Immutable;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;
using Microsoft.CodeAnalysis.Diagnostics;
using Microsoft.CodeAnalysis.Operations;

namespace Membership.Analyzers;

/// <summary>Reports a binding in which the configuration binding generator would silently skip one of the library's values.</summary>
/// <remarks>Native AOT turns the generator on. Unlike the reflection binder, it ignores type converters and init-only properties.</remarks>
[DiagnosticAnalyzer(LanguageNames.CSharp)]
internal sealed class DroppedSettingAnalyzer : DiagnosticAnalyzer
{
    private static readonly DiagnosticDescriptor Rule = new(
        "MEMB002",
        "The binding generator ignores this setting",
        "The configuration binding generator would silently ignore '{0}'. Bind a string or a number to your own class, and build the value from it.",
        "Reliability",
        DiagnosticSeverity.Error,
        isEnabledByDefault: true);

    public override ImmutableArray<DiagnosticDescriptor> SupportedDiagnostics => [Rule];

    public override void Initialize(AnalysisContext context)
    {
        context.EnableConcurrentExecution();
        context.ConfigureGeneratedCodeAnalysis(GeneratedCodeAnalysisFlags.None);
        context.RegisterOperationAction(Check, OperationKind.Invocation);
    }

    private static void Check(OperationAnalysisContext context)
    {
        var call = (IInvocationOperation)context.Operation;
        if (call.TargetMethod.Name is not ("Get" or "Bind" or "BindConfiguration" or "Configure") || !IsGenerated(call)) return;
        var bound = call.TargetMethod.TypeArguments.FirstOrDefault() ?? FindArgumentType(call);
        if (bound is not null && FindDropped(bound, bound.Name, new(SymbolEqualityComparer.Default)) is { } path)
            context.ReportDiagnostic(Diagnostic.Create(Rule, call.Syntax.GetLocation(), path));
    }

    private static bool IsGenerated(IInvocationOperation call) =>
        call.Syntax is InvocationExpressionSyntax syntax && call.SemanticModel.GetInterceptorMethod(syntax)?.ContainingType.Name == "BindingExtensions";

    private static ITypeSymbol? FindArgumentType(IInvocationOperation call)
    {
        var target = call.Arguments.FirstOrDefault(argument => argument.Parameter?.Name is "instance" or "type")?.Value.WithoutConversion();
        return target is ITypeOfOperation named ? named.TypeOperand : target?.Type;
    }

    // Returns the path of the first property that would be skipped; null for none.
    private static string? FindDropped(ITypeSymbol type, string path, HashSet<ITypeSymbol> visited)
    {
        if (type is IArrayTypeSymbol array) return FindDropped(array.ElementType, path, visited);
        if (type is not INamedTypeSymbol named || !visited.Add(type)) return null;
        if (named.IsIn("System") || named.IsIn("Microsoft"))
            return named.TypeArguments.Select(item => FindDropped(item, path, visited)).FirstOrDefault(found => found is not null);
        if (!named.IsOfLibrary())
            return PropertiesOf(named).Select(own => FindDropped(own.Type, $"{path}.{own.Name}", visited)).FirstOrDefault(found => found is not null);
        if (NeedsConverter(named)) return path;
        return PropertiesOf(named).FirstOrDefault(property => IsSkipped(named, property)) is { } skipped ? $"{path}.{skipped.Name}" : null;
    }

    private static bool IsSkipped(INamedTypeSymbol type, IPropertySymbol property)
    {
        if (NeedsConverter(property.Type)) return type.GetMembers($"{property.Name}Setting").IsEmpty;
        var isParameter = type.Constructors.Any(constructor => constructor.Parameters.Any(parameter => parameter.Name == property.Name));
        return property.SetMethod is { IsInitOnly: true } && !isParameter;
    }

    private static bool NeedsConverter(ITypeSymbol type) => type switch
    {
        INamedTypeSymbol { Name: "Nullable", TypeArguments.Length: 1 } optional => NeedsConverter(optional.TypeArguments[0]),
        _ => type.IsOfLibrary() && type.GetAttributes().Any(attribute => attribute.AttributeClass?.Name == "TypeConverterAttribute"),
    };

    private static IEnumerable<IPropertySymbol> PropertiesOf(INamedTypeSymbol type)
    {
        var own = type.GetMembers().OfType<IPropertySymbol>().Where(IsBound);
        return type.BaseType is null ? own : own.Concat(PropertiesOf(type.BaseType));
    }

    // The binder also fills the collection or object in a get-only property, but a computed value is not a setting.
    private static bool IsBound(IPropertySymbol property) =>
        property is { IsStatic: false, DeclaredAccessibility: Accessibility.Public }
        && (property.SetMethod is { DeclaredAccessibility: Accessibility.Public } || (property.Type.IsReferenceType && !NeedsConverter(property.Type)));
}
