using System.Buffers.Text;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Primitives;

namespace Membership.Web.Authentication;

/// <summary>Reads the dictionaries (RFC 8941) in the headers of a signed request.</summary>
internal static partial class StructuredFields
{
    private const int LengthMax = 4096;

    /// <summary>Returns the text of each member by its key. A dictionary that is malformed or too long, or that repeats a key, has no members.</summary>
    public static OrderedDictionary<string, string> Parse(StringValues header)
    {
        var members = new OrderedDictionary<string, string>();
        if (header.ToString() is not { Length: <= LengthMax } text) return members;
        var groups = Dictionary().Match(text).Groups;
        return groups["key"].Captures.Zip(groups["value"].Captures).All(member => members.TryAdd(member.First.Value, member.Second.Value.TrimEnd())) ? members : [];
    }

    /// <summary>Decodes a byte sequence such as <c>:aGk=:</c>; null for any other text.</summary>
    public static byte[]? BytesOf(string? member) => member is [':', .. var encoded, ':'] && Base64.IsValid(encoded) ? Convert.FromBase64String(encoded) : null;

    [GeneratedRegex("""^(?>[ \t]*(?<key>[a-z*][a-z0-9_.*-]*)=(?<value>(?:"(?:[^"\\]|\\.)*"|[^",])+)(?:,|\z))+\z""")]
    private static partial Regex Dictionary();
}
