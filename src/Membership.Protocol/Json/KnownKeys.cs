using System.Collections.Frozen;
using System.Text;

namespace Membership.Protocol.Json;

/// <summary>
/// The keys of one kind of object. Other keys are ignored, except those whose sender must not lose them in silence: a key that differs from a known key only in
/// case, underscores or hyphens, such as <c>joinRule</c>, and a key that <see cref="GuardNames"/> recognizes.
/// </summary>
/// <param name="keys">The known keys.</param>
/// <param name="owner">The words for the object in an error.</param>
internal sealed class KnownKeys(IEnumerable<string> keys, string owner)
{
    private readonly FrozenDictionary<string, string>.AlternateLookup<ReadOnlySpan<char>> _byLetters = keys.Distinct()
        .ToFrozenDictionary(key => key.Replace("_", "", StringComparison.Ordinal), StringComparer.OrdinalIgnoreCase).GetAlternateLookup<ReadOnlySpan<char>>();

    // Nearly every key of a request is known, and a comparison with the few keys of its length is faster than the search for a similar one.
    private readonly byte[][][] _byLength = [.. Enumerable.Range(0, GuardNames.LengthMax + 1)
        .Select(length => keys.Distinct().Where(key => key.Length == length).Select(Encoding.UTF8.GetBytes).ToArray())];

    /// <summary>The fields that an error offers instead.</summary>
    public IReadOnlyList<string> Offered { get; init; } = [];

    /// <summary>Returns true for a key that is ignored even if it looks like a guard.</summary>
    public Func<string, bool> IsHarmless { get; init; } = static _ => false;

    /// <summary>True for the keys of a condition.</summary>
    public bool IsOfCondition { get; init; }

    /// <summary>Returns the first key of the object that must not be ignored; null when there is none.</summary>
    /// <param name="json">The object.</param>
    /// <param name="ignored">Receives the other unknown keys.</param>
    /// <param name="isLenient">True when the object may come from a stock client. Its misspelt keys and further subjects are ignored.</param>
    public FieldProblem? Check(JsonObject json, ref List<string>? ignored, bool isLenient = false)
    {
        for (var i = 0; i < json.Count; i++)
        {
            var key = json.KeyAt(i);
            if (IsKnown(key)) continue;
            var known = FindSimilar(key);

            // An answer never repeats a long text of the caller.
            var name = Encoding.UTF8.GetString(key[..Math.Min(key.Length, GuardNames.LengthMax)]);
            if (known is not null && !isLenient) return new(name, $"is not a field: write {known}");
            var guard = known is not null || json[Encoding.UTF8.GetString(key)].IsAbsent || IsHarmless(name) ? Guard.None : GuardNames.Of(key, IsOfCondition);
            if (guard != Guard.None && !(isLenient && guard == Guard.Subject)) return new(name, Explain(guard));
            IgnoredFields.Add(ref ignored, name);
        }

        return null;
    }

    private bool IsKnown(ReadOnlySpan<byte> key)
    {
        if (key.Length > GuardNames.LengthMax) return false;
        foreach (var known in _byLength[key.Length])
        {
            if (key.SequenceEqual(known)) return true;
        }

        return false;
    }

    private string? FindSimilar(ReadOnlySpan<byte> key)
    {
        if (key.Length > GuardNames.LengthMax) return null;
        Span<char> letters = stackalloc char[GuardNames.LengthMax];
        var count = 0;
        foreach (var c in key)
        {
            if (c is not ((byte)'_' or (byte)'-')) letters[count++] = (char)c;
        }

        return _byLetters.TryGetValue(letters[..count], out var known) ? known : null;
    }

    private string Explain(Guard guard)
    {
        var kind = guard switch { Guard.Expiry => "an expiry", Guard.Condition => "a condition", Guard.Limit => "a limit", _ => "a subject" };
        return $"looks like {kind}, but is not a field of {owner}{(Offered.Count == 0 ? "" : $": the fields are {string.Join(", ", Offered)}")}";
    }
}

/// <summary>Collects the names of unknown fields for the answer.</summary>
internal static class IgnoredFields
{
    private const int CountMax = 16;

    /// <summary>Adds a name, unless the list is full.</summary>
    public static void Add(ref List<string>? names, string name)
    {
        if ((names ??= []).Count < CountMax && !names.Contains(name)) names.Add(name);
    }
}

/// <summary>A field that is wrong.</summary>
/// <param name="Field">The name of the field.</param>
/// <param name="Problem">The rest of a sentence that begins with the name.</param>
internal sealed record FieldProblem(string Field, string Problem)
{
    public override string ToString() => $"{Field} {Problem}";
}
