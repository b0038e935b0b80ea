using System.Buffers;
using System.Text;
using System.Text.Unicode;

namespace Membership;

/// <summary>Validates names, tags, external ids and descriptions.</summary>
/// <remarks>Source: reference/data.md.</remarks>
public static class NameRules
{
    /// <summary>The reserved name of the backbone.</summary>
    public const string Backbone = "backbone";

    private const int ValueNameLengthMax = 128;

    private static readonly SearchValues<char> ValueNameCharacters = SearchValues.Create("abcdefghijklmnopqrstuvwxyz0123456789._-/:");

    /// <summary>Returns a sentence that says why a network cannot have this name; null for a valid name. Another network may have it already.</summary>
    public static string? FindNetworkNameProblem(string? name)
    {
        var max = Limits.Production.NameBytesMax;
        if (string.IsNullOrEmpty(name)) return "The name is empty.";
        if (name.Length > max) return $"The name has more than {max} characters.";
        if (name[0] == '-' || name[^1] == '-') return "The name begins or ends with a hyphen.";
        if (!IsLabel(name, max)) return "The name has a character other than a-z, 0-9 and the hyphen.";
        return name == Backbone ? "The name is reserved." : null;
    }

    /// <summary>Returns true for 1 to 128 characters of <c>a-z 0-9 . _ - / :</c>.</summary>
    public static bool IsValueName(string? name) => name is { Length: >= 1 and <= ValueNameLengthMax } && !name.AsSpan().ContainsAnyExcept(ValueNameCharacters);

    /// <summary>
    /// Returns true when the text has 1 to <paramref name="bytesMax"/> characters of <c>a-z 0-9 -</c> and neither starts nor ends with <c>-</c>.
    /// </summary>
    public static bool IsLabel(string text, int bytesMax)
    {
        if (text.Length == 0 || text.Length > bytesMax || text[0] == '-' || text[^1] == '-') return false;
        foreach (var c in text)
        {
            if (!char.IsAsciiLetterLower(c) && !char.IsAsciiDigit(c) && c != '-') return false;
        }

        return true;
    }

    /// <summary>Returns true when the text has at most the given number of UTF-8 bytes.</summary>
    public static bool FitsBytes(string text, int bytesMax) =>
        text.Length <= bytesMax && Encoding.UTF8.GetByteCount(text) <= bytesMax;

    /// <summary>Returns true when the text has no control character (U+0000 to U+001F, U+007F to U+009F) and no lone surrogate.</summary>
    public static bool IsPlain(string text)
    {
        foreach (var c in text)
        {
            if (c <= 0x1F || c is >= (char)0x7F and <= (char)0x9F) return false;
        }

        return Utf16.IsValid(text);
    }
}

/// <summary>
/// Converts the ASCII letters of external ids to lower case, so that comparisons ignore their case. Other letters keep their case, because the Unicode tables
/// differ between runtimes.
/// </summary>
internal static class ExternalIdFolding
{
    public static string Fold(string externalId)
    {
        foreach (var c in externalId)
        {
            if (char.IsAsciiLetterUpper(c))
            {
                return string.Create(externalId.Length, externalId, static (folded, given) =>
                {
                    for (var i = 0; i < given.Length; i++)
                        folded[i] = char.IsAsciiLetterUpper(given[i]) ? (char)(given[i] | 0x20) : given[i];
                });
            }
        }

        return externalId;
    }
}
