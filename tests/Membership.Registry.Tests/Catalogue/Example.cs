using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>A request and its answer as JSON, for the page of a command.</summary>
/// <param name="Request">The request without its credential.</param>
/// <param name="Answer">The answer.</param>
/// <param name="Signer">The node that has signed the request; null when the request had an admin token.</param>
internal sealed partial record Example(string Request, string Answer, uint? Signer)
{
    private const int LineLengthMax = 80;

    // These values depend on the clock, on chance, or on the number of earlier calls in the story.
    private const string Varying = "revision|from_revision|next_revision|number|oldest|created|registered_at|joined_at|removed_at|timestamp|time|expires_at|"
        + "hash|previous_hash|certificate|request_id|cursor|key|key_id|key_ids|key_proof|raft_address|peer_address";

    private static readonly JsonSerializerOptions Unescaped = new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static Example Of(JsonNode request, JsonNode answer, uint? signer) => new(Format(request, ""), Format(answer, ""), signer);

    /// <summary>Returns a page without the values that differ between runs. A page is rewritten only when the rest changes.</summary>
    public static string Steady(string page)
    {
        page = AnswerAboutReplica().Replace(page, answer => AnyValue().Replace(answer.Value, ""));
        return Blanks().Replace(VaryingValue().Replace(page, ""), " ");
    }

    // An object or a list stays on one line if it fits.
    private static string Format(JsonNode? value, string indent)
    {
        var line = OnOneLine(value);
        if (indent.Length + line.Length <= LineLengthMax || value is not (JsonObject or JsonArray)) return line;
        var inner = indent + "  ";
        return value is JsonObject fields
            ? $"{{\n{string.Join(",\n", fields.Select(field => $"{inner}\"{field.Key}\": {Format(field.Value, inner)}"))}\n{indent}}}"
            : $"[\n{string.Join(",\n", value.AsArray().Select(item => inner + Format(item, inner)))}\n{indent}]";
    }

    private static string OnOneLine(JsonNode? value) => value switch
    {
        JsonObject fields => $"{{ {string.Join(", ", fields.Select(field => $"\"{field.Key}\": {OnOneLine(field.Value)}"))} }}",
        JsonArray items => $"[ {string.Join(", ", items.Select(OnOneLine))} ]".Replace("[  ]", "[]", StringComparison.Ordinal),
        _ => value?.ToJsonString(Unescaped) ?? "null",
    };

    [GeneratedRegex($"""(?<="({Varying})": )("[^"]*"|\d+|\[[^\]]*\])""")]
    private static partial Regex VaryingValue();

    [GeneratedRegex("\"type\": \"(status|cluster_status|snapshot_read)_ok\"[^`]*")]
    private static partial Regex AnswerAboutReplica();

    [GeneratedRegex("""(?<=": )("[^"]*"|\w+)""")]
    private static partial Regex AnyValue();

    [GeneratedRegex(@"\s+")]
    private static partial Regex Blanks();
}
