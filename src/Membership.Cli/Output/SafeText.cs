using System.Globalization;
using System.Text;

namespace Membership.Cli.Output;

/// <summary>
/// Escapes characters that could control a terminal: move the cursor, change colours or reverse the reading order. Names can contain such characters, because
/// they come from other users.
/// </summary>
internal static class SafeText
{
    private const int QuotedMax = 80;

    /// <summary>Returns the start of a value that an error quotes.</summary>
    public static string Shorten(string text) => text.Length <= QuotedMax ? text : $"{string.Concat(text.EnumerateRunes().Take(QuotedMax))}...";

    /// <summary>Returns the text with such characters written as <c>\u{…}</c>.</summary>
    public static string Of(string text)
    {
        if (text.EnumerateRunes().All(IsHarmless)) return text;
        var safe = new StringBuilder(text.Length);
        foreach (var rune in text.EnumerateRunes())
        {
            if (IsHarmless(rune)) safe.Append(rune);
            else safe.Append(CultureInfo.InvariantCulture, $"\\u{{{rune.Value:x}}}");
        }

        return safe.ToString();
    }

    /// <summary>Returns the JSON with such characters written as <c>\uXXXX</c>. A parser reads the same value.</summary>
    /// <remarks>In valid JSON these characters occur only within strings, apart from tabs and line ends. Carriage returns are dropped.</remarks>
    public static string OfJson(string json)
    {
        json = json.Replace("\r", "", StringComparison.Ordinal);
        if (json.EnumerateRunes().All(IsHarmlessInJson)) return json;
        var safe = new StringBuilder(json.Length);
        Span<char> units = stackalloc char[2];
        foreach (var rune in json.EnumerateRunes())
        {
            var length = rune.EncodeToUtf16(units);
            if (IsHarmlessInJson(rune))
            {
                safe.Append(units[..length]);
                continue;
            }

            foreach (var unit in units[..length]) safe.Append(CultureInfo.InvariantCulture, $"\\u{(int)unit:x4}");
        }

        return safe.ToString();
    }

    private static bool IsHarmlessInJson(Rune rune) => rune.Value is '\n' or '\t' || IsHarmless(rune);

    private static bool IsHarmless(Rune rune) => Rune.GetUnicodeCategory(rune) is not (
        UnicodeCategory.Control or UnicodeCategory.Format or UnicodeCategory.LineSeparator or UnicodeCategory.ParagraphSeparator);
}
