using System.Collections;
using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Net;
using System.Reflection;
using Membership.Audit;
using Membership.Serialization;
using Membership.State;
using Xunit;

namespace Membership.Tests.Properties.Snapshots;

/// <summary>
/// Reads a state by reflection, including its indexes and private fields. Comparing digests or snapshots is not enough: both use the same writer, so a
/// field that it forgets is missing from both.
/// </summary>
internal static class StateFields
{
    // These fields depend on the order of edits or on readers. The items of maps and trails are enumerated instead.
    private static readonly string[] MemoryLayout =
        ["OrderedMap`2._root", "AuditTrail._pages", "AuditTrail._start", "AuditTrail._end", "Session._generation", "MembershipState._use"];

    private static readonly ConcurrentDictionary<Type, Shape> Shapes = new();

    /// <summary>Returns the fields of a type, with names such as <c>Invite.IsByInviter</c>.</summary>
    public static (string Name, FieldInfo Info)[] Of(Type type) => ShapeOf(type).Fields;

    /// <summary>Fails with the first field in which a restored state differs from the original.</summary>
    public static void AssertRestored(MembershipState original, MembershipState restored)
    {
        var difference = FindDifference(Comparable(original), Comparable(restored), "MembershipState.BrokenAtLoad", "Network.OpenedRevision");
        Assert.True(difference is null, $"The restored state differs at index {original.AppliedIndex}: {difference}");

        // With a reused id, the loader can also find the opening of an earlier network, whose events are hidden anyway.
        if (original.Header.LastNetworkId < original.Limits.MaxNetworkId) Assert.Equal(EventsBeforeOpening(original), EventsBeforeOpening(restored));
    }

    /// <summary>Describes the first difference between two values of one type; null if there is none.</summary>
    public static string? FindDifference(object? expected, object? actual, params string[] ignored)
    {
        if (ReferenceEquals(expected, actual)) return null;
        if (IsScalar(expected) || IsScalar(actual)) return Equals(expected, actual) ? null : $"is '{actual}' instead of '{expected}'";

        var (left, right) = (PartsOf(expected!), PartsOf(actual!));
        if (left.Count != right.Count) return $"has {right.Count} parts instead of {left.Count}";
        for (var i = 0; i < left.Count; i++)
        {
            if (ignored.Contains(left[i].Field)) continue;
            if (FindDifference(left[i].Value, right[i].Value, ignored) is { } difference) return $"{left[i].Field ?? $"[{i}]"} {difference}";
        }

        return null;
    }

    /// <summary>Counts how often each field of the header and the tables has a value other than its default.</summary>
    public static Dictionary<string, int> CountValues(MembershipState state)
    {
        Dictionary<string, int> counts = [];
        Visit(state.Header);
        Visit(state.Tables);
        return counts;

        bool Visit(object? value)
        {
            if (IsScalar(value)) return !IsDefault(value);
            var hasValue = false;
            foreach (var (field, part) in PartsOf(value!))
            {
                var isSet = Visit(part);
                if (field is not null) counts[field] = counts.GetValueOrDefault(field) + (isSet ? 1 : 0);
                hasValue |= isSet;
            }

            return hasValue;
        }
    }

    // The loader takes OpenedRevision from the audit trail, which may be trimmed, and has one revision per transaction. It must hide the same events.
    private static IEnumerable<(NetworkId, int)> EventsBeforeOpening(MembershipState state) =>
        from network in StoredRecords.Of(state).Networks.Values
        select (network.Id, state.Tables.Audit.From(0).TakeWhile(record => record.Value.Revision < network.OpenedRevision).Count());

    // Replicas may defer different leases, so their expiry indexes are comparable only when none is deferred. A state without any entry has not
    // computed its derived fields yet.
    private static MembershipState Comparable(MembershipState state)
    {
        if (state.Tables.Ends.Deferred.IsEmpty && state.AppliedIndex > 0) return state;
        var draft = new Draft(state);
        draft.IndexLeases(after: -1, until: FieldReader.TimeMax, max: long.MaxValue);
        return draft.Publish(state.AppliedIndex, state.AppliedTerm);
    }

    private static bool IsScalar(object? value) => value is null or string or Enum or UInt128 || value.GetType().IsPrimitive;

    private static bool IsDefault(object? scalar) => scalar is ValueType ? scalar.Equals(Activator.CreateInstance(scalar.GetType())) : scalar is null or "";

    // An item of a collection has no field name.
    private static List<(string? Field, object? Value)> PartsOf(object value) => value switch
    {
        byte[] bytes => [(null, Convert.ToHexString(bytes))],
        ReadOnlyMemory<byte> bytes => [(null, Convert.ToHexString(bytes.Span))],
        IPNetwork range => [(null, range.ToString())],
        AuditHash hash => [(null, Convert.ToHexString(hash.Bytes))],
        ImmutableArray<ListedReader> { IsDefault: true } => [],
        IEnumerable items => [.. items.Cast<object?>().Select(item => ((string?)null, item))],
        _ => ShapeOf(value.GetType()).Read(value),
    };

    private static Shape ShapeOf(Type type) => Shapes.GetOrAdd(type, static type => new(type));

    private sealed class Shape(Type type)
    {
        private readonly MethodInfo? _getEnumerator = type.GetMethod(nameof(IEnumerable.GetEnumerator));

        // The backing field of a property is named <Property>k__BackingField.
        public (string Name, FieldInfo Info)[] Fields { get; } =
        [
            .. from info in type.GetFields(BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic)
               let name = $"{type.Name}.{info.Name.TrimStart('<').Split('>')[0]}"
               where !MemoryLayout.Contains(name)
               select (name, info),
        ];

        private MethodInfo MoveNext => field ??= _getEnumerator!.ReturnType.GetMethod("MoveNext") ?? typeof(IEnumerator).GetMethod("MoveNext")!;

        private PropertyInfo Current => field ??= _getEnumerator!.ReturnType.GetProperty("Current")!;

        public List<(string? Field, object? Value)> Read(object value)
        {
            var parts = new List<(string?, object?)>(Fields.Length);
            foreach (var (name, info) in Fields) parts.Add((name, info.GetValue(value)));
            if (_getEnumerator?.Invoke(value, null) is not { } enumerator) return parts;
            while (MoveNext.Invoke(enumerator, null) is true) parts.Add((null, Current.GetValue(enumerator)));
            return parts;
        }
    }
}
