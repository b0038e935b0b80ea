using System.Buffers;
using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Machines;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Web.Api;
using Microsoft.AspNetCore.Http;
using static Membership.Protocol.Forms.Schemas;

namespace Membership.Web.OpenApi;

/// <summary>Describes the commands over HTTP for client generators.</summary>
internal static class OpenApiDocument
{
    private const string Json = "application/json";
    private const int PieceBytes = 16 * 1024;

    private static readonly string? Version = typeof(OpenApiDocument).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion;

    // The document is large and needs no credential, so all requests share its bytes.
    private static readonly Lazy<byte[]> Shared = new(() => Encoding.UTF8.GetBytes(Build().ToJsonString()));
    private static readonly Lazy<byte[]> SharedUnsigned = new(() => Encoding.UTF8.GetBytes(Build(offersSigned: false).ToJsonString()));

    /// <summary>Sends the document. It waits for the client after each piece.</summary>
    /// <param name="response">The answer.</param>
    /// <param name="server">The address at which the client reaches the commands.</param>
    public static async Task SendAsync(HttpResponse response, string server)
    {
        var servers = Encoding.UTF8.GetBytes($"{{\"servers\":{new JsonArray(new JsonObject { ["url"] = server }).ToJsonString()},");
        var rest = (response.HttpContext.Request.Query["signed"] == "false" ? SharedUnsigned : Shared).Value.AsMemory(1);
        (response.ContentType, response.ContentLength) = ($"{Json}; charset=utf-8", servers.Length + rest.Length);
        await response.Body.WriteAsync(servers);
        for (var at = 0; at < rest.Length; at += PieceBytes) await response.Body.WriteAsync(rest.Slice(at, int.Min(PieceBytes, rest.Length - at)));
    }

    /// <summary>Returns the document without its server.</summary>
    /// <param name="offersSigned">False for a document without alternatives in bodies and steps, from which NSwag makes classes without fields.</param>
    public static JsonObject Build(bool offersSigned = true)
    {
        var components = new Components();
        return new()
        {
            ["openapi"] = "3.0.4",
            ["info"] = new JsonObject
            {
                ["title"] = "Membership registry",
                ["description"] = "Each command is a POST with its fields. Send an admin token in the header Authorization, or in the field admin_token. "
                    + "A node sends the schema Signed instead. Its payload has the command as type, the fields of the request, and the schema Claims. "
                    + "Later releases add fields to responses.",
                ["license"] = new JsonObject { ["name"] = "MIT", ["url"] = "https://opensource.org/license/mit" },
                ["version"] = Version?.Split('+')[0] ?? "0",
            },
            ["security"] = new JsonArray(new JsonObject(), new JsonObject { ["token"] = new JsonArray() }),
            ["paths"] = new JsonObject(AllCommands.Rows.Select(command =>
                KeyValuePair.Create<string, JsonNode?>($"/{command.Name}", new JsonObject { ["post"] = Operation(command, components, offersSigned) }))),
            ["components"] = new JsonObject
            {
                ["securitySchemes"] = new JsonObject { ["token"] = new JsonObject { ["type"] = "http", ["scheme"] = "bearer" } },
                ["responses"] = new JsonObject { ["Error"] = Error(components) },
                ["schemas"] = offersSigned ? components.Schemas : components.WithInheritance(),
            },
        };
    }

    private static JsonObject Operation(CommandDefinition command, Components components, bool offersSigned)
    {
        var (request, answer, isWatch) = (Components.RequestOf(command), Components.AnswerOf(command), CommandEndpoint.IsWatch(command.Name));
        var success = Content(answer, components.ExampleOf(answer, command.Name == "watch" ? ["events", "next_revision"] : []));
        if (isWatch) success["text/event-stream"] = new JsonObject { ["schema"] = Text() };
        var example = components.ExampleOf(request, command.Example?.Name);
        var body = !offersSigned ? Content(request, example)[Json]!.DeepClone() : new JsonObject
        {
            ["schema"] = new JsonObject { ["anyOf"] = new JsonArray(Named(request), Named("Signed")) },
            ["examples"] = new JsonObject
            {
                ["plain"] = new JsonObject { ["value"] = example },
                ["signed"] = new JsonObject { ["value"] = Sign(command.Name, example) },
            },
        };
        return new()
        {
            ["operationId"] = command.Name,
            ["summary"] = command.Summary,
            ["parameters"] = new JsonArray(isWatch
                ? Header(MachineHeaders.Cursor, "The id of the last event of an earlier stream. The watch continues after it.")
                : Header(RequestBody.KeyHeader, $"The field {FieldNames.IdempotencyKey} of a change that is not signed.")),
            ["requestBody"] = new JsonObject
            {
                ["required"] = components.Schemas[request]!["required"] is not null,
                ["content"] = new JsonObject { [Json] = body },
            },
            ["responses"] = new JsonObject
            {
                ["200"] = new JsonObject
                {
                    ["description"] = isWatch ? "A page. With follow, each page is a server-sent event." : "Done.",
                    ["content"] = success,
                },

                // NSwag writes a range of statuses into its code as a number.
                [offersSigned ? "4XX" : "400"] = new JsonObject { ["$ref"] = "#/components/responses/Error" },
                ["default"] = new JsonObject { ["$ref"] = "#/components/responses/Error" },
            },
        };
    }

    // The key is that of the test vector in the manual.
    private static JsonNode Sign(string command, JsonObject fields)
    {
        var (payload, signer) = (fields.DeepClone(), command is "register_node" or "enrol_node" ? 0u : 2u);
        (payload[FieldNames.Type], payload[FieldNames.Signer]) = (command, signer);
        foreach (var claim in new NamedField[] { Field.Cluster, Field.IssuedAt, Field.RequestId }) payload[claim.Name] = JsonNode.Parse(claim.Example!);
        using var key = NodeKey.FromSeed([.. Enumerable.Repeat((byte)7, NodeKey.SeedBytes)]);
        var envelope = new ArrayBufferWriter<byte>();
        SignedEnvelope.Sign(Encoding.UTF8.GetBytes(payload.ToJsonString()), new(signer), key).WriteTo(envelope);
        return JsonNode.Parse(envelope.WrittenSpan)!;
    }

    private static JsonObject Error(Components components)
    {
        var codes = Enum.GetValues<Code>().Where(code => code != Code.Ok).Select(code => code.ToName()).Distinct();
        components.Schemas["Error"]!["properties"]!["code"]!["x-extensible-enum"] = new JsonArray([.. codes.Select(name => (JsonNode)name)]);
        return new()
        {
            ["description"] = "Rejected, or the outcome is unknown. See the code.",
            ["headers"] = new JsonObject
            {
                ["Retry-After"] = new JsonObject { ["description"] = "With 429 and 503: the seconds until the next attempt.", ["schema"] = Number() },
            },
            ["content"] = Content("Error", components.ExampleOf("Error")),
        };
    }

    private static JsonObject Header(string name, string description) => new() { ["name"] = name, ["in"] = "header", ["description"] = description, ["schema"] = Text() };

    private static JsonObject Content(string schema, JsonObject example) => new() { [Json] = new JsonObject { ["schema"] = Named(schema), ["example"] = example } };
}
