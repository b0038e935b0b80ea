using System.Collections;
using System.Collections.Immutable;
using System.Reflection;
using Membership.Client;
using Membership.Protocol.Signing;

namespace Membership.Registry.Tests.Json;

/// <summary>Creates values of any public type in which nothing has its default, and describes them field by field.</summary>
internal static class Specimen
{
    private const int DepthMax = 4;
    private const BindingFlags AllFields = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic;

    private static readonly DateTimeOffset Date = new(2031, 2, 3, 4, 5, 6, TimeSpan.Zero);

    // Types that accept only some values, or that come from outside the library.
    private static readonly Dictionary<Type, object> Known = new object[]
    {
        true, "web", Date, TimeSpan.FromHours(3), TestKey(), new PeerRules([new("web", "db")]), ValueContent.FromText("text"),
        new RuleDuration("1h", 3_600_000_000_000), new ReadOnlyMemory<byte>([1, 2]), new PageCursor("[7]"),
    }.ToDictionary(value => value.GetType());

    /// <summary>Returns a value from each public constructor or, for a type without one, from each public factory method.</summary>
    public static List<object> AllOf(Type type, int depth = 0)
    {
        type = Nullable.GetUnderlyingType(type) ?? type;
        if (Known.TryGetValue(type, out var known)) return [known];
        if (type.IsEnum) return [Enum.GetValues(type).Cast<object>().Last()];
        if (type.IsPrimitive) return [Convert.ChangeType(7, type, provider: null)];
        if (ItemTypeOf(type) is { } item) return [ListOf(type, item, depth)];
        return depth > DepthMax ? [] : [.. Create(type, depth + 1).Select(value => Fill(value, depth + 1))];
    }

    /// <summary>Returns the type of a list's items; null for other types.</summary>
    public static Type? ItemTypeOf(Type type) => type.IsArray ? type.GetElementType()
        : type.IsGenericType && type.IsAssignableTo(typeof(IEnumerable)) ? type.GenericTypeArguments[0] : null;

    /// <summary>Returns a string with all data of a value, including its private fields.</summary>
    public static string Describe(object? value) => value switch
    {
        null => "null",
        string or Enum or IFormattable or bool => $"{value}",
        ReadOnlyMemory<byte> bytes => Convert.ToHexString(bytes.Span),
        _ when value.GetType().GetProperty("IsDefault")?.GetValue(value) is true => "default",
        IEnumerable items => $"[{string.Join(", ", items.Cast<object>().Select(Describe))}]",
        _ => $"{{{string.Join(", ", FieldsOf(value.GetType()).Select(field => $"{field.Name} {Describe(field.GetValue(value))}"))}}}",
    };

    private static IEnumerable<FieldInfo> FieldsOf(Type? type) =>
        type is null ? [] : type.GetFields(AllFields | BindingFlags.DeclaredOnly).Where(field => !field.FieldType.IsPointer).Concat(FieldsOf(type.BaseType));

    private static PublicKey TestKey()
    {
        using var key = NodeKey.FromSeed(new byte[NodeKey.SeedBytes]);
        return key.PublicKey;
    }

    private static object ListOf(Type type, Type item, int depth)
    {
        var values = AllOf(item, depth);
        var array = Array.CreateInstance(item, values.Count);
        for (var i = 0; i < values.Count; i++) array.SetValue(values[i], i);
        if (type.IsInstanceOfType(array)) return array;
        var isImmutable = type.GetGenericTypeDefinition() == typeof(ImmutableArray<>);
        return isImmutable
            ? type.GetConstructors(AllFields).Single().Invoke([array])
            : Activator.CreateInstance(typeof(List<>).MakeGenericType(item), array)!;
    }

    private static IEnumerable<object> Create(Type type, int depth)
    {
        MethodBase[] sources = type.GetConstructors();
        if (sources is []) sources = [.. type.GetMethods(BindingFlags.Public | BindingFlags.Static).Where(method => IsFactory(method, type))];
        if (sources is [] && type.IsValueType) return [Activator.CreateInstance(type)!];
        return sources.Select(source => Invoke(source, depth)).OfType<object>();
    }

    private static bool IsFactory(MethodInfo method, Type type) =>
        method.ReturnType == type && !method.GetParameters().Any(parameter => parameter.ParameterType == type || parameter.ParameterType.IsByRefLike);

    private static object? Invoke(MethodBase source, int depth)
    {
        object?[] arguments = [.. source.GetParameters().Select(parameter => AllOf(parameter.ParameterType, depth).LastOrDefault())];
        try
        {
            return source is ConstructorInfo constructor ? constructor.Invoke(arguments) : source.Invoke(null, arguments);
        }
        catch (TargetInvocationException e) when (e.InnerException is ArgumentException or FormatException)
        {
            return null;
        }
    }

    private static object Fill(object value, int depth)
    {
        foreach (var property in value.GetType().GetProperties().Where(property => property.SetMethod is { IsPublic: true, IsStatic: false }))
            property.SetValue(value, AllOf(property.PropertyType, depth).LastOrDefault());
        return value;
    }
}
