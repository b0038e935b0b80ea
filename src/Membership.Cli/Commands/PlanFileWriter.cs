using System.Buffers;
using System.Globalization;
using System.Text;
using System.Text.Encodings.Web;
using System.Text.Json;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Json;

namespace Membership.Cli.Commands;

/// <summary>Writes the file that <see cref="PlanFile"/> reads. Each member has one line, so that a review shows its change.</summary>
internal static class PlanFileWriter
{
    // The file has three levels around a policy. A policy with more levels than the rest of the limit is written as a string.
    private const int PolicyLevelsMax = JsonObject.LevelsMax - 3;

    // Indentation could make a policy thirty times as large. So a policy with more lines is written as a string, too.
    private const int PolicyLinesMax = 5_000;

    /// <summary>The options for JSON on one line.</summary>
    public static JsonWriterOptions Compact => new() { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping };

    public static void Write(Stream output, string cluster, IEnumerable<NetworkDescription> networks)
    {
        var part = new ArrayBufferWriter<byte>();
        using var json = new Utf8JsonWriter(part, Compact with { Indented = true, NewLine = "\n" });
        json.WriteStartObject();
        json.WriteString("cluster", cluster);
        json.WriteStartArray("networks");
        foreach (var network in networks)
        {
            Write(json, network);
            Pass();
        }

        json.WriteEndArray();
        json.WriteEndObject();
        Pass();
        output.Write("\n"u8);

        // Owners choose some of the texts, and must not be able to hide anything from a review.
        void Pass()
        {
            json.Flush();
            output.Write(Encoding.UTF8.GetBytes(SafeText.OfJson(Encoding.UTF8.GetString(part.WrittenSpan))));
            part.ResetWrittenCount();
        }
    }

    private static void Write(Utf8JsonWriter json, NetworkDescription network)
    {
        json.WriteStartObject();
        json.WriteString("name", network.Name);
        json.WriteString("join_rule", network.JoinRule!.Value.ToText());
        json.WriteBoolean("enterprise", network.Enterprise!.Value);
        json.WriteNumber("max_members", network.MaxMembers!.Value);
        json.WritePropertyName("allowed_ports");
        json.WriteRawValue($"[{string.Join(", ", network.AllowedPorts!)}]");
        json.WriteString("description", network.Description);
        if (network.Rules is { } rules)
        {
            json.WritePropertyName("rules");
            RulesJson.Write(json, rules);
        }

        json.WritePropertyName("expr_policy");
        if (network.ExprPolicy is not { Length: > 0 } policy) json.WriteNullValue();
        else if (IsReadable(policy)) JsonElement.Parse(policy).WriteTo(json);
        else json.WriteStringValue(policy);
        if (network.PeerRules is { } peerRules)
        {
            json.WriteStartArray("peer_rules");
            foreach (var pair in peerRules.Pairs) json.WriteStringValue(pair.ToString());
            json.WriteEndArray();
        }

        WriteLines(json, "roles", network.Roles!.Select(role => $"\"external_id\": {Quote(role.ExternalId)}, \"role\": {Quote(role.Role.ToText())}"));
        WriteLines(json, "members", network.Members!.Select(member =>
            $"\"node_id\": {member.Node}, \"role\": {Quote(member.Role!.Value.ToText())}, \"tags\": [{string.Join(", ", member.Tags!.Select(Quote))}]"
            + (member.Expiry is { } expiry ? $", \"expires_at\": {Quote(DateOf(expiry))}" : "")
            + (member.IsOptional ? ", \"optional\": true" : "")
            + (member.IsSuspended ? ", \"suspended\": true" : "")));
        json.WriteEndObject();
    }

    // Each of these characters can begin a line.
    private static bool IsReadable(string policy) =>
        policy.Count(c => c is ',' or '[' or ']' or '{' or '}') <= PolicyLinesMax && JsonObject.TryParse(Encoding.UTF8.GetBytes(policy), out _, PolicyLevelsMax);

    private static string DateOf(Expiry expiry) => DateTimeOffset.FromUnixTimeSeconds(expiry.Seconds).ToString("yyyy-MM-ddTHH:mm:ss'Z'", CultureInfo.InvariantCulture);

    private static void WriteLines(Utf8JsonWriter json, string name, IEnumerable<string> objects)
    {
        json.WriteStartArray(name);
        foreach (var fields in objects) json.WriteRawValue($"\n{new string(' ', 2 * json.CurrentDepth)}{{ {fields} }}");
        json.WriteEndArray();
    }

    private static string Quote(string text) => $"\"{JsonEncodedText.Encode(text, Compact.Encoder)}\"";
}
