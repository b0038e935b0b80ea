using System.Reflection;
using System.Text.Json.Nodes;
using Membership.Protocol.Requests;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Api;

/// <summary>Describes the commands over HTTP for client generators. The fields are taken from the code that parses the commands.</summary>
internal static class OpenApiDocument
{
    private const string Json = "application/json";

    private static readonly string? Version = typeof(OpenApiDocument).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    // The fields that every command may have.
    private static readonly Dictionary<string, string> Shared = new()
    {
        [FieldNames.RequestId] = "Lets the client repeat a change safely: 16 hex digits that identify the client, and 16 that rise with each change.",
        [FieldNames.IdempotencyKey] = $"Lets the client repeat a change safely for 24 hours: any text of 1 to 256 bytes. The header {RequestBody.KeyHeader} sets it, too.",
        [FieldNames.Settled] = "The client has the answers to its changes up to this number: 16 hex digits.",
        [FieldNames.AdminToken] = "An admin token or the token of the network, instead of the header.",
        [FieldNames.Signature] = "The signature of a stock client of the Pilot Protocol.",
    };

    private static readonly Lazy<JsonObject> Paths = new(() => new(RequestParser.Schemas.Select(command =>
        KeyValuePair.Create<string, JsonNode?>($"/{command.Key}", new JsonObject { ["post"] = Operation(command.Key, command.Value.ToJson()) }))));

    /// <summary>Returns the document.</summary>
    /// <param name="server">The address at which the client reaches the commands.</param>
    public static JsonObject Make(string server) => new()
    {
        ["openapi"] = "3.0.4",
        ["info"] = new JsonObject
        {
            ["title"] = "Membership registry",
            ["description"] = "Each command is a POST with its fields. Send an admin token in the header Authorization, or in the field admin_token. "
                + "A node signs its requests: it sends the schema Signed instead, with the fields in its payload.",
            ["version"] = Version?.Split('+')[0] ?? "0",
        },
        ["servers"] = new JsonArray(new JsonObject { ["url"] = server }),
        ["security"] = new JsonArray(new JsonObject(), new JsonObject { ["token"] = new JsonArray() }),
        ["paths"] = Paths.Value.DeepClone(),
        ["components"] = new JsonObject
        {
            ["securitySchemes"] = new JsonObject { ["token"] = new JsonObject { ["type"] = "http", ["scheme"] = "bearer" } },
            ["schemas"] = new JsonObject { ["Success"] = Success(), ["Error"] = Error(), ["Signed"] = Signed() },
        },
    };

    private static JsonObject Operation(string command, JsonObject fields)
    {
        foreach (var (name, meaning) in Shared) fields["properties"]![name]!["description"] = meaning;
        var success = Content("Success");
        if (command == CommandEndpoint.Watch) success["text/event-stream"] = new JsonObject { ["schema"] = Text() };
        return new()
        {
            ["operationId"] = command,
            ["requestBody"] = new JsonObject
            {
                ["required"] = fields.ContainsKey("required"),
                ["content"] = new JsonObject { [Json] = new JsonObject { ["schema"] = fields } },
            },
            ["responses"] = new JsonObject
            {
                ["200"] = new JsonObject { ["description"] = "Done.", ["content"] = success },
                ["default"] = new JsonObject { ["description"] = "Refused, or the outcome is unknown. See the code.", ["content"] = Content("Error") },
            },
        };
    }

    private static JsonObject Content(string schema) =>
        new() { [Json] = new JsonObject { ["schema"] = new JsonObject { ["$ref"] = $"#/components/schemas/{schema}" } } };

    private static JsonObject Success() => Object(
        ["type", "revision"], ("type", Text($"The command and _ok.")), ("revision", new() { ["type"] = "integer", ["format"] = "int64" }));

    private static JsonObject Error()
    {
        var code = Text("The kind of error. It determines the HTTP status.");
        var names = Enum.GetValues<Code>().Where(one => one != Code.Ok).Select(one => one.ToName()).Distinct();
        code["enum"] = new JsonArray([.. names.Select(name => (JsonNode)name)]);
        return Object(
            ["type", "error", "code"],
            ("type", Text()), ("error", Text("A sentence that describes the error.")), ("code", code), ("field", Text("The invalid field.")),
            ("step", Index("The rejected step of a transaction, from 0.")), ("condition", Index("The failed condition of a transaction, from 0.")),
            ("request_id", Text("With outcome_unknown: repeat the request with this id.")));
    }

    private static JsonObject Signed()
    {
        var signature = Object(["keyid", "sig"], ("keyid", Text("The node.")), ("sig", Text("Its Ed25519 signature, in base64.")));
        return Object(
            ["type", "payloadType", "payload", "signatures"], ("type", Text()), ("payloadType", Text()), ("payload", Text("The fields, in base64.")),
            ("signatures", new() { ["type"] = "array", ["items"] = signature }));
    }

    private static JsonObject Object(string[] required, params (string Name, JsonObject Schema)[] properties) => new()
    {
        ["type"] = "object",
        ["required"] = new JsonArray([.. required.Select(name => (JsonNode)name)]),
        ["properties"] = new JsonObject(properties.Select(property => KeyValuePair.Create<string, JsonNode?>(property.Name, property.Schema))),
    };

    private static JsonObject Index(string description) => new() { ["type"] = "integer", ["description"] = description };

    private static JsonObject Text(string? description = null)
    {
        var schema = new JsonObject { ["type"] = "string" };
        if (description is not null) schema["description"] = description;
        return schema;
    }
}
