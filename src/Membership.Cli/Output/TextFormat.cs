using System.Collections;
using System.Globalization;
using System.Text;

namespace Membership.Cli.Output;

/// <summary>Writes one value as text on one line. Texts come from other users, so a text that could pass for several fields is written in quotes.</summary>
internal static class TextFormat
{
    /// <summary>Written in place of a missing value, so that every column has a word.</summary>
    public const string Nothing = "-";

    // Letters without a glyph, which look like spaces.
    private const string Fillers = "\u115f\u1160\u3164\uffa0";

    /// <summary>Returns a value that no other field follows on its line.</summary>
    public static string Of(object? value) => Write(value, needsQuotes: _ => false);

    /// <summary>Returns a value that further columns follow.</summary>
    public static string AsCell(object? value) => Write(value, needsQuotes: text => !IsWord(text));

    private static string AsItem(object? value) => Write(value, needsQuotes: text => !IsWord(text) || HasSeparator(text));

    private static string Write(object? value, Func<string, bool> needsQuotes) => value switch
    {
        null or "" => Nothing,
        bool flag => flag ? "yes" : "no",
        Timestamp time => time.Text,
        PeerRules rules => rules.Pairs.IsEmpty ? "nobody" : Write(rules.Pairs, needsQuotes),
        string text => SafeText.Of(needsQuotes(text) ? Quote(text) : text),
        IEnumerable<KeyValuePair<string, object?>> names => Join(names.Select(item => $"{AsItem(item.Key)}={AsItem(item.Value)}"), " "),
        IEnumerable list => Join(list.Cast<object?>().Select(AsItem), ","),
        _ => Write(string.Create(CultureInfo.InvariantCulture, $"{value}"), needsQuotes),
    };

    private static bool IsWord(string text) => text != Nothing && !text.StartsWith('"') && text.EnumerateRunes().All(IsOfWord);

    // Symbols of other scripts can look like a space or a separator.
    private static bool IsOfWord(Rune rune) =>
        rune.IsAscii ? rune.Value != ' ' : Rune.IsLetterOrDigit(rune) && !Fillers.EnumerateRunes().Contains(rune);

    // A key in base64 ends with '='.
    private static bool HasSeparator(string text) => text.AsSpan().TrimEnd('=').ContainsAny(',', '=', '"');

    private static string Quote(string text) => $"\"{text.Replace(@"\", @"\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal)}\"";

    private static string Join(IEnumerable<string> parts, string separator) =>
        string.Join(separator, parts) is { Length: > 0 } joined ? joined : Nothing;
}
