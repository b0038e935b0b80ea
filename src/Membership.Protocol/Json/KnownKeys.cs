using System.Text;

namespace Membership.Protocol.Json;

/// <summary>The keys of one kind of object. Any other key is an error, because ignoring it could make a request do more than its sender wants.</summary>
/// <param name="keys">The known keys.</param>
/// <param name="owner">The words for the object in an error.</param>
internal sealed class KnownKeys(IReadOnlyCollection<string> keys, string owner)
{
    /// <summary>An error repeats at most this many bytes of a key.</summary>
    public const int LengthMax = 64;

    private readonly IReadOnlyCollection<string> _keys = keys;

    private readonly byte[][][] _byLength = [.. Enumerable.Range(0, LengthMax + 1)
        .Select(length => keys.Distinct().Where(key => key.Length == length).Select(Encoding.UTF8.GetBytes).ToArray())];

    /// <summary>The fields that an error offers instead; by default, all keys.</summary>
    public IReadOnlyCollection<string> Offered { get => field ?? _keys; init; }

    /// <summary>Returns the first unknown key of the object; null when there is none.</summary>
    /// <param name="json">The object.</param>
    /// <param name="onlyMisspelt">True to report only a key that differs from a known one in case, underscores or hyphens, such as <c>joinRule</c>.</param>
    public FieldProblem? Check(JsonObject json, bool onlyMisspelt = false)
    {
        for (var i = 0; i < json.Count; i++)
        {
            var key = json.KeyAt(i);
            if (IsKnown(key)) continue;
            var name = Encoding.UTF8.GetString(key[..Math.Min(key.Length, LengthMax)]);
            if (FindSimilar(name) is { } known) return new(name, $"is not a field: write {known}");
            if (!onlyMisspelt) return new(name, $"is not a field of {owner}{(Offered.Count == 0 ? "" : $": the fields are {string.Join(", ", Offered)}")}");
        }

        return null;
    }

    private static string LettersOf(string key) => string.Concat(key.Where(letter => letter is not ('_' or '-')));

    private bool IsKnown(ReadOnlySpan<byte> key)
    {
        if (key.Length > LengthMax) return false;
        foreach (var known in _byLength[key.Length])
        {
            if (key.SequenceEqual(known)) return true;
        }

        return false;
    }

    private string? FindSimilar(string name) => _keys.FirstOrDefault(key => LettersOf(key).Equals(LettersOf(name), StringComparison.OrdinalIgnoreCase));
}

/// <summary>A field that is wrong.</summary>
/// <param name="Field">The name of the field.</param>
/// <param name="Problem">The rest of a sentence that begins with the name.</param>
internal sealed record FieldProblem(string Field, string Problem)
{
    public override string ToString() => $"{Field} {Problem}";
}
