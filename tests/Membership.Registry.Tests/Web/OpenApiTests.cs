using Membership.Protocol.Requests;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Requests;
using Microsoft.AspNetCore.Builder;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;

namespace Membership.Registry.Tests.Web;

/// <summary>The OpenAPI document, from which tools generate clients.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class OpenApiTests(SharedReplica shared)
{
    [Fact]
    public async Task The_document_has_every_command_with_its_fields()
    {
        await using var application = await ServedApplication.StartAsync(shared.Host, web => web.MapGroup("/registry").MapMembershipApi());
        await using var served = await application.Http.GetStreamAsync("/registry/v1/openapi.json");
        using var bytes = new MemoryStream();
        await served.CopyToAsync(bytes);
        bytes.Position = 0;
        var (document, diagnostic) = await OpenApiDocument.LoadAsync(bytes, "json");
        Assert.Empty(diagnostic!.Errors);
        Assert.Empty(diagnostic.Warnings);
        Assert.Equal("/registry/v1", Assert.Single(document!.Servers!).Url);
        Assert.Equal(RequestParser.Types.Order(), document.Paths.Keys.Select(path => path[1..]).Order());
        foreach (var (command, fields) in CommandTable.Commands)
        {
            var operation = document.Paths[$"/{command}"].Operations![HttpMethod.Post];
            Assert.Equal(command, operation.OperationId);
            var schema = operation.RequestBody!.Content!["application/json"].Schema!;
            foreach (var field in fields.Concat(CommandTable.Shared).Where(field => field.Name != "call"))
            {
                Assert.True(schema.Properties!.TryGetValue(field.Name, out var property), $"{command} lacks {field.Name}");
                Assert.True(IsRequired(command, field) == (schema.Required?.Contains(field.Name) is true),
                    $"{command} is wrong on whether {field.Name} is required");
                Assert.True(Takes(property!, field.Kind), $"{command} does not say that {field.Name} is of kind {field.Kind}");
            }
        }
    }

    [Fact]
    public void The_values_of_enumerations_are_listed()
    {
        var schemas = RequestParser.Schemas.ToDictionary();
        Assert.Equal(["open", "token", "invite"], WordsOf("create_network", "join_rule"));
        Assert.Equal(["open", "token", "invite"], WordsOf("set_join_rule", "join_rule"));
        Assert.Equal(["linearizable", "leader", "stale"], WordsOf("get_network", "consistency"));

        IEnumerable<string> WordsOf(string command, string field) =>
            schemas[command].ToJson()["properties"]![field]!["enum"]!.AsArray().Select(word => (string)word!);
    }

    // These commands need one of several fields, which the table cannot express.
    private static bool IsRequired(string command, CommandField field) =>
        !field.IsOptional && (command, field.Name) is not (("set_network_policy", "max_members") or (_, "text"));

    private static bool Takes(IOpenApiSchema schema, string kind)
    {
        var types = schema.OneOf is { Count: > 0 } several ? several.Aggregate((JsonSchemaType)0, (all, one) => all | one.Type!.Value) : schema.Type;
        return types == kind switch
        {
            "flag" => JsonSchemaType.Boolean,
            "ports" or "texts" or "roles" or "steps" or "conditions" => JsonSchemaType.Array,
            "document" or "clearable" => JsonSchemaType.Object | JsonSchemaType.String,
            "member" or "inbox" => JsonSchemaType.Integer | JsonSchemaType.String,
            "text" or "token" or "request_id" or "settled" or "consistency" or "access" or "value" => JsonSchemaType.String,
            _ => JsonSchemaType.Integer,
        };
    }
}
