using System.Collections.Frozen;

namespace Membership.Protocol.Json;

/// <summary>
/// Finds a key that differs from a known key only in case, underscores or hyphens, such as <c>joinRule</c>. Unknown keys are ignored, so such a key would
/// lose its value in silence.
/// </summary>
internal sealed class KnownKeys(IEnumerable<string> keys)
{
    // Longer keys are not compared, so an error never repeats a long text of the caller.
    private const int KeyBytesMax = 64;

    private readonly FrozenDictionary<string, string>.AlternateLookup<ReadOnlySpan<char>> _byLetters = keys.Distinct()
        .ToFrozenDictionary(key => key.Replace("_", "", StringComparison.Ordinal), StringComparer.Ordinal).GetAlternateLookup<ReadOnlySpan<char>>();

    /// <summary>Returns the first misspelt key of the object; null when there is none.</summary>
    public FieldProblem? FindMisspelt(JsonObject json)
    {
        Span<char> letters = stackalloc char[KeyBytesMax];
        for (var i = 0; i < json.Count; i++)
        {
            var key = json.KeyAt(i);
            if (key.Length > KeyBytesMax) continue;
            var count = 0;
            foreach (var c in key)
            {
                if (c is not ((byte)'_' or (byte)'-')) letters[count++] = char.IsAsciiLetterUpper((char)c) ? (char)(c | 0x20) : (char)c;
            }

            if (_byLetters.TryGetValue(letters[..count], out var known) && !System.Text.Ascii.Equals(key, known))
                return new(System.Text.Encoding.ASCII.GetString(key), $"is not a field: write {known}");
        }

        return null;
    }
}

/// <summary>A field that is wrong.</summary>
/// <param name="Field">The name of the field.</param>
/// <param name="Problem">The rest of a sentence that begins with the name.</param>
internal sealed record FieldProblem(string Field, string Problem)
{
    public override string ToString() => $"{Field} {Problem}";
}
