using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using static System.Diagnostics.CodeAnalysis.DynamicallyAccessedMemberTypes;

namespace Membership;

/// <summary>Equality and printing for a record that holds collections, which the compiler would compare by reference and print as type names.</summary>
/// <remarks>
/// Like the generated methods, these compare all fields and print all public properties. They use reflection so that a new property cannot be forgotten.
/// Records that are compared on a hot path write their own <c>Equals</c>.
/// </remarks>
internal static class RecordContent<[DynamicallyAccessedMembers(AllFields | AllProperties)] T>
    where T : class
{
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.DeclaredOnly;

    private static readonly FieldInfo[] Fields = FieldsOf(typeof(T));
    private static readonly PropertyInfo[] Properties = [.. PropertiesOf(typeof(T)).DistinctBy(property => property.Name)];

    public static bool Equal(T record, T? other) =>
        record.GetType() == other?.GetType() && Fields.All(field => ResultContent.Equal(field.GetValue(record), field.GetValue(other)));

    public static int Hash(T record) => ResultContent.Hash(Array.ConvertAll(Fields, field => field.GetValue(record)));

    public static string Print(T record)
    {
        var name = typeof(T).Name.Split('`')[0];
        var members = Properties.Select(property => $"{property.Name} = {ResultContent.Print(property.GetValue(record))}");
        return $"{name} {{ {string.Join(", ", members)} }}";
    }

    private static FieldInfo[] FieldsOf([DynamicallyAccessedMembers(AllFields)] Type? type) =>
        type is null ? [] : [.. FieldsOf(type.BaseType), .. type.GetFields(Declared | BindingFlags.NonPublic)];

    private static PropertyInfo[] PropertiesOf([DynamicallyAccessedMembers(AllProperties)] Type? type) =>
        type is null ? [] : [.. PropertiesOf(type.BaseType), .. type.GetProperties(Declared)];
}

/// <summary>Compares, hashes and prints one value of a result. Order matters in lists, but not in the attributes of an event.</summary>
internal static class ResultContent
{
    // A result can list every member of a network, which is too much for a log line.
    private const int PrintedItemsMax = 32;

    private static readonly EqualityComparer<object?> Comparer = EqualityComparer<object?>.Create(Equal);

    public static bool Equal(object? first, object? second) => (first, second) switch
    {
        (ReadOnlyMemory<byte> a, ReadOnlyMemory<byte> b) => a.Span.SequenceEqual(b.Span),
        (IReadOnlyDictionary<string, object> a, IReadOnlyDictionary<string, object> b) =>
            a.Count == b.Count && a.All(pair => b.TryGetValue(pair.Key, out var value) && Equal(pair.Value, value)),
        (ICollection a, ICollection b) => ItemsOf(a).SequenceEqual(ItemsOf(b), Comparer),
        _ => Equals(first, second),
    };

    public static int Hash(object? value) => value switch
    {
        null => 0,
        ReadOnlyMemory<byte> bytes => bytes.Length,
        IReadOnlyDictionary<string, object> attributes => attributes.Values.Aggregate(0, (hash, item) => hash ^ Hash(item)),
        ICollection list => ItemsOf(list).Aggregate(0, (hash, item) => unchecked((hash * 31) + Hash(item))),
        _ => value.GetHashCode(),
    };

    public static string Print(object? value) => value switch
    {
        ReadOnlyMemory<byte> bytes => Convert.ToHexStringLower(bytes.Span),
        IReadOnlyDictionary<string, object> attributes => $"{{ {string.Join(", ", attributes.Select(pair => $"{pair.Key} = {Print(pair.Value)}"))} }}",
        ICollection list => PrintList(ItemsOf(list)),
        _ => $"{value}",
    };

    private static string PrintList(IEnumerable<object?> items)
    {
        var printed = string.Join(", ", items.Take(PrintedItemsMax).Select(PrintItem));
        var omitted = items.Count() - PrintedItemsMax;
        return omitted > 0 ? $"[{printed}, ... {omitted} more]" : $"[{printed}]";
    }

    // Applications may keep secrets in values, so logging a peer or a page must not reveal their contents.
    private static string PrintItem(object? item) =>
        Print(item is StoredValue value ? value with { Content = $"({value.Content.Bytes.Length} bytes)" } : item);

    private static IEnumerable<object?> ItemsOf(ICollection list)
    {
        try
        {
            return list.Count == 0 ? [] : list.Cast<object?>();
        }
        catch (InvalidOperationException)
        {
            // An uninitialized ImmutableArray, as in a fake or a deserialized result. IsDefault is not accessible without the item type.
            return [];
        }
    }
}
