using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Json.Schema;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Web.OpenApi;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Checks JSON against the schemas of the OpenAPI document. Here, a field that a schema does not describe is an error, too.</summary>
internal static partial class DocumentedSchemas
{
    // Larger answers only repeat the items of a list.
    private const int AnswerBytesMax = 64 * 1024;

    private static readonly Lock Evaluating = new();
    private static readonly ConcurrentDictionary<string, bool> ValidForms = [];
    private static readonly Dictionary<string, JsonSchema> Known = [];
    private static readonly JsonObject Components = OpenApiDocument.Build()["components"]!["schemas"]!.AsObject();

    /// <summary>Checks an answer. The commands of stock clients are not in the document.</summary>
    public static void CheckAnswer(string type, ReadOnlySpan<byte> answer)
    {
        var command = AllCommands.Rows.FirstOrDefault(known => known.AnswerType == type);
        if (answer.Length > AnswerBytesMax || (command is null && type != "error")) return;
        var text = System.Text.Encoding.UTF8.GetString(answer);
        var form = type + Values().Replace(text, value => value.Value[1] == '"' ? ":T" : ":N");
        if (ValidForms.ContainsKey(form)) return;
        Assert.Null(FindProblem(command is null ? "Error" : Membership.Web.OpenApi.Components.AnswerOf(command), JsonNode.Parse(text)));
        ValidForms[form] = true;
    }

    /// <summary>Returns null when the value fits the named schema.</summary>
    public static string? FindProblem(string component, JsonNode? value)
    {
        lock (Evaluating)
        {
            var schema = Known.GetValueOrDefault(component)
                ?? (Known[component] = JsonSchema.FromText(Close(Components[component])!.ToJsonString(), new() { Dialect = Dialect.Draft202012 }));
            var element = JsonElement.Parse(value?.ToJsonString() ?? "null");
            if (schema.Evaluate(element).IsValid) return null;
            var wrong = schema.Evaluate(element, new() { OutputFormat = OutputFormat.List }).Details!.Where(detail => detail.Errors is { Count: > 0 });
            return $"{value?.ToJsonString()} is not a {component}: {string.Join("; ", wrong.Select(one => $"{one.InstanceLocation} {one.Errors!.Values.First()}"))}";
        }
    }

    // Resolves references, and forbids further fields.
    private static JsonNode? Close(JsonNode? node)
    {
        if (node is JsonArray items) return new JsonArray([.. items.Select(Close)]);
        if (node is not JsonObject schema) return node?.DeepClone();
        if (Schemas.NameOf(schema) is { } name) return Close(Components[name]);
        var closed = new JsonObject(schema.Where(part => part.Key != "discriminator").Select(part => KeyValuePair.Create(part.Key, Close(part.Value))));
        if (closed.ContainsKey("properties")) closed["additionalProperties"] = false;
        return closed;
    }

    // Answers that differ only in their texts and numbers need one check. The type of a step is not such a text.
    [GeneratedRegex("""(?<!"type"):("[^"\\]*"|[0-9]+)""")]
    private static partial Regex Values();
}
