using System.Buffers.Text;
using System.Globalization;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Authentication;

/// <summary>Reads the dictionaries (RFC 9651, formerly RFC 8941) in the headers of a signed request.</summary>
internal sealed partial class StructuredFields
{
    private const int LengthMax = 4096;
    private const string True = "?1";

    private readonly string _header;
    private readonly string _text;
    private int _at;

    private StructuredFields(string header, string text) => (_header, _text) = (header, text);

    /// <summary>Returns the members of a header by their keys. An absent header has none.</summary>
    /// <exception cref="MalformedHeaderException">The header is malformed or too long, or repeats a key.</exception>
    public static OrderedDictionary<string, FieldItem> Parse(HttpRequest request, string header)
    {
        var fields = new StructuredFields(header, request.Headers[header].ToString().Trim(' '));
        return fields._text.Length <= LengthMax ? fields.ReadDictionary() : throw fields.Refuse($"has more than {LengthMax} characters");
    }

    // The RFC lets the last of two equal keys win. A proxy and the host could then disagree about the meaning.
    private void Add<T>(OrderedDictionary<string, T> members, string key, T value)
    {
        if (!members.TryAdd(key, value)) throw Refuse($"repeats the key {key}, which is not supported");
    }

    private OrderedDictionary<string, FieldItem> ReadDictionary()
    {
        var members = new OrderedDictionary<string, FieldItem>();
        while (_at < _text.Length)
        {
            if (members.Count > 0) Read(Comma());
            Add(members, Read(Key()).Value, !Skip('=') ? new(True, [], ReadParameters()) : Skip('(') ? ReadList() : ReadItem());
        }

        return members;
    }

    private FieldItem ReadList()
    {
        List<FieldItem> items = [];
        while (SkipSpaces() is var isApart && !Skip(')')) items.Add(isApart || items.Count == 0 ? ReadItem() : throw Malformed());
        return new($"({string.Join(' ', items)})", items, ReadParameters());
    }

    private FieldItem ReadItem() => new(ReadValue(), [], ReadParameters());

    private OrderedDictionary<string, string> ReadParameters()
    {
        var parameters = new OrderedDictionary<string, string>();
        while (Skip(';'))
        {
            SkipSpaces();
            Add(parameters, Read(Key()).Value, Skip('=') ? ReadValue() : True);
        }

        return parameters;
    }

    // Returns the canonical form, which is the one that a signature covers.
    private string ReadValue()
    {
        var value = Read(BareItem());
        if (value.Groups["number"] is { Success: true, Value: var number })
            return decimal.Parse(number, CultureInfo.InvariantCulture).ToString(number.Contains('.') ? "0.0##" : "0", CultureInfo.InvariantCulture);
        if (value.Groups["bytes"] is not { Success: true, Value: var bytes }) return value.Value;
        var padded = bytes.PadRight((bytes.Length + 3) / 4 * 4, '=');
        return Base64.IsValid(padded) ? $":{padded}:" : throw Malformed();
    }

    private Match Read(Regex form)
    {
        var match = form.Match(_text, _at);
        _at += match.Success ? match.Length : throw Malformed();
        return match;
    }

    private bool Skip(char expected)
    {
        var isFound = _at < _text.Length && _text[_at] == expected;
        if (isFound) _at++;
        return isFound;
    }

    private bool SkipSpaces()
    {
        var start = _at;
        while (_at < _text.Length && _text[_at] == ' ') _at++;
        return _at > start;
    }

    private MalformedHeaderException Malformed() => Refuse($"is malformed at character {_at + 1}");

    private MalformedHeaderException Refuse(string fault) => new($"The header {_header} {fault}.");

    [GeneratedRegex(@"\G[ \t]*,[ \t]*")]
    private static partial Regex Comma();

    [GeneratedRegex(@"\G[a-z*][a-z0-9_.*-]*")]
    private static partial Regex Key();

    [GeneratedRegex(
        """
        \G(?: (?<number>-?(?:[0-9]{1,12}\.[0-9]{1,3}|[0-9]{1,15}))
            | "(?>(?:[\x20!\#-\[\]-~]|\\["\\])*)"
            | [A-Za-z*][0-9A-Za-z!\#$%&'*+.^_`|~:/-]*
            | :(?<bytes>(?>(?:[A-Za-z0-9+/]{4})*)(?:[A-Za-z0-9+/]{2,3})?)={0,2}:
            | \?[01]
            | @-?[0-9]{1,15}
            | %"[\x20!\#-~]*")
        """,
        RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex BareItem();
}

/// <summary>An item or an inner list of a structured field. <see cref="ToString"/> returns its canonical form.</summary>
/// <param name="Value">The canonical text without the parameters, so a string has its quotes.</param>
/// <param name="Items">The items of an inner list.</param>
/// <param name="Parameters">The canonical text of each parameter.</param>
internal sealed record FieldItem(string Value, List<FieldItem> Items, OrderedDictionary<string, string> Parameters)
{
    /// <summary>The content of a byte sequence; null for any other value.</summary>
    public byte[]? Bytes => Value is [':', .. var encoded, ':'] ? Convert.FromBase64String(encoded) : null;

    public override string ToString() => Value + string.Concat(Parameters.Select(pair => pair.Value == "?1" ? $";{pair.Key}" : $";{pair.Key}={pair.Value}"));
}

/// <summary>A header of a signed request cannot be read. The message names the header and the fault.</summary>
internal sealed class MalformedHeaderException(string message) : FormatException(message);
