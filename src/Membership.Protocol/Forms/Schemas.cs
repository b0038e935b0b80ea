using System.Text.Json.Nodes;

namespace Membership.Protocol.Forms;

/// <summary>Creates JSON schemas in the dialect of OpenAPI 3.0.</summary>
internal static class Schemas
{
    private const string Components = "#/components/schemas/";

    public static JsonObject Text() => new() { ["type"] = "string" };

    public static JsonObject Number() => new() { ["type"] = "integer", ["format"] = "int64" };

    public static JsonObject Range(ulong min, ulong max)
    {
        var schema = new JsonObject { ["type"] = "integer", ["format"] = max <= int.MaxValue ? "int32" : "int64", ["minimum"] = min };
        if (max <= long.MaxValue) schema["maximum"] = max;
        return schema;
    }

    public static JsonObject Flag() => new() { ["type"] = "boolean" };

    public static JsonObject Word(params IEnumerable<string> words) => new() { ["type"] = "string", ["enum"] = new JsonArray([.. words.Select(word => (JsonNode)word)]) };

    public static JsonObject List(JsonNode item) => new() { ["type"] = "array", ["items"] = item };

    public static JsonObject Map(JsonNode value) => new() { ["type"] = "object", ["additionalProperties"] = value };

    public static JsonObject OneOf(params IEnumerable<JsonNode> kinds) => new() { ["oneOf"] = new JsonArray([.. kinds]) };

    public static JsonObject Named(string component) => new() { ["$ref"] = Components + component };

    /// <summary>Returns the name of the component to which a schema refers; null for another schema.</summary>
    public static string? NameOf(JsonNode schema) => ((string?)schema["$ref"])?[Components.Length..];

    public static JsonObject Object(IEnumerable<(string Name, JsonObject Schema, bool IsRequired)> fields)
    {
        var all = fields.ToList();
        var schema = new JsonObject { ["type"] = "object" };
        if (all.Exists(field => field.IsRequired)) schema["required"] = new JsonArray([.. all.Where(field => field.IsRequired).Select(field => (JsonNode)field.Name)]);
        schema["properties"] = new JsonObject(all.Select(field => KeyValuePair.Create<string, JsonNode?>(field.Name, field.Schema)));
        return schema;
    }
}
