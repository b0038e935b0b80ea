using System.Text;
using System.Text.Json.Nodes;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using Membership.Registry.Tests.Handlers;
using Membership.Registry.Tests.Requests;
using Membership.Web.OpenApi;
using Microsoft.AspNetCore.Builder;
using Microsoft.OpenApi;
using Microsoft.OpenApi.Reader;
using static Membership.Registry.Tests.Handlers.RegistryClient;
using OpenApiDocument = Microsoft.OpenApi.OpenApiDocument;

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
            var schema = operation.RequestBody!.Content!["application/json"].Schema!.AnyOf![0];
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
    public void Each_example_fits_its_schema_and_the_parser_accepts_each_request()
    {
        var document = Membership.Web.OpenApi.OpenApiDocument.Build();
        foreach (var command in AllCommands.Rows)
        {
            var operation = document["paths"]![$"/{command.Name}"]!["post"]!;
            var examples = operation["requestBody"]!["content"]!["application/json"]!["examples"]!;
            var (request, signed) = (examples["plain"]!["value"]!, examples["signed"]!["value"]!);
            Assert.Null(DocumentedSchemas.FindProblem("Signed", signed));
            AssertParsed(signed);
            Assert.Null(DocumentedSchemas.FindProblem(Components.RequestOf(command), request));
            Assert.Null(DocumentedSchemas.FindProblem(Components.AnswerOf(command), operation["responses"]!["200"]!["content"]!["application/json"]!["example"]));
            request["type"] = command.Name;
            AssertParsed(request);
        }

        static void AssertParsed(JsonNode request) =>
            Assert.True(new RequestParser().TryParse(Encoding.UTF8.GetBytes(request.ToJsonString()), out _, out var fault), $"{request}: {fault}");
    }

    [Theory]
    [InlineData("""{"type":"delete_network_ok","revision":1}""")]
    [InlineData("""{"type":"delete_network_ok","revision":1,"network_id":"1"}""")]
    [InlineData("""{"type":"delete_network_ok","revision":1,"network_id":1,"name":"ops"}""")]
    public void The_check_of_answers_finds_a_missing_a_wrong_and_a_further_field(string answer) =>
        Assert.NotNull(DocumentedSchemas.FindProblem("DeleteNetworkAnswer", JsonNode.Parse(answer)));

    [Fact]
    public void A_code_of_a_later_release_fits_the_schema() =>
        Assert.Null(DocumentedSchemas.FindProblem("Error", JsonNode.Parse("""{"type":"error","error":"new","code":"of_a_later_release"}""")));

    // RegistryClient checks each answer that it receives. GoldenCommandTests checks one for every command.
    [Fact]
    public async Task The_answers_to_transactions_values_and_operators_fit_their_schemas()
    {
        var client = shared.Host.Client();
        var (owner, guest, self) = (await client.RegisterAsync(), await client.RegisterAsync(), shared.Host.Replica.Status.ReplicaId);
        var steps = JsonNode.Parse($$$"""
            [{"type":"create_network","node_id":{{{owner.Id}}},"name":"described","join_rule":"open","enterprise":true,"rules":{"links":3,"cycle":"24h"}},
             {"type":"join_network","node_id":{{{guest.Id}}},"network_id":{"step":0}},
             {"type":"set_network_policy","network_id":{"step":0},"allowed_ports":[22]}]
            """);
        Assert.Null(DocumentedSchemas.FindProblem("RunTransactionRequest", new JsonObject { ["steps"] = steps!.DeepClone() }));
        Ok(await client.AdminAsync("dry_run", ("steps", steps)));
        var made = Ok(await client.AdminAsync("run_transaction", ("steps", steps)));
        var network = ("network_id", (object)made.Fields.GetProperty("steps")[0].GetProperty("network_id").GetInt32());
        foreach (var command in new[] { "add_member_tags", "remove_member_tags" })
            Ok(await client.AdminAsync(command, network, ("target_node_id", guest.Id), ("tags", new JsonArray("web"))));
        Ok(await client.AdminAsync("declare_value", ("name", "described"), ("unique", true)));
        Ok(await client.AdminAsync("set_value", network, ("name", "described"), ("text", "one")));
        Ok(await client.AdminAsync("set_value", network, ("name", "document"), ("json", new JsonArray(1))));
        Ok(await client.AdminAsync("find_value", ("name", "described"), ("text", "one")));
        foreach (var command in new[] { "get_value", "list_values", "remove_value" })
            Ok(await client.AdminAsync(command, network, ("name", "described")));
        Ok(await client.AdminAsync("list_value_declarations"));
        Ok(await client.AdminAsync("watch", network, ("from_revision", made.Revision - 2), ("max", 100), ("wait_ms", 0)));
        foreach (var command in new[] { "list_peers", "watch_peers" }) Ok(await client.AdminAsync(command, ("node_id", guest.Id)));
        Ok(await client.AdminAsync("are_peers", ("node_id", guest.Id), ("target_node_id", owner.Id)));
        Ok(await client.AdminAsync("snapshot_read", ("offset", 0), ("length", 16)));
        Ok(await client.AdminAsync("cluster_transfer", ("replica", self)));
        var replica = Ok(await client.AdminAsync("cluster_status")).Fields.GetProperty("replicas")[0];
        Ok(await client.AdminAsync(
            "cluster_add", ("replica", self), ("raft_address", replica.GetProperty("raft_address")), ("peer_address", replica.GetProperty("peer_address"))));
        using var closed = new ClosedPort();
        Ok(await client.AdminAsync("cluster_add_reader", ("replica", "far"), ("peer_address", $"{closed}")));
        Ok(await client.AdminAsync("cluster_status"));
        Ok(await client.AdminAsync("cluster_remove", ("replica", "far")));
    }

    [Fact]
    public void The_answer_to_a_query_can_have_the_age_of_a_reader()
    {
        var schemas = Membership.Web.OpenApi.OpenApiDocument.Build()["components"]!["schemas"]!;
        var query = AllCommands.Rows.Single(command => command.Name == "get_node");
        Assert.NotNull(schemas[Components.AnswerOf(query)]!["properties"]!["age_ms"]);
    }

    [Fact]
    public async Task The_document_without_signatures_has_one_schema_for_each_body()
    {
        await using var application = await ServedApplication.StartAsync(shared.Host, web => web.MapMembershipApi());
        var document = JsonNode.Parse(await application.Http.GetStringAsync("/v1/openapi.json?signed=false"))!;
        Assert.All(AllCommands.Rows, command => Assert.Equal(
            $"#/components/schemas/{Components.RequestOf(command)}",
            (string?)document["paths"]![$"/{command.Name}"]!["post"]!["requestBody"]!["content"]!["application/json"]!["schema"]!["$ref"]));

        var schemas = document["components"]!["schemas"]!;
        Assert.Null(schemas["Step"]!["oneOf"]);
        Assert.DoesNotContain("4XX", document.ToJsonString(), StringComparison.Ordinal);
        Assert.Equal("#/components/schemas/JoinNetworkStep", (string?)schemas["Step"]!["discriminator"]!["mapping"]!["join_network"]);
        Assert.Equal("#/components/schemas/Step", (string?)schemas["JoinNetworkStep"]!["allOf"]![0]!["$ref"]);
    }

    [Theory]
    [InlineData("Step", "join_network", "JoinNetworkStep")]
    [InlineData("StepAnswer", "create_network_ok", "CreateNetworkStepAnswer")]
    public void Each_kind_of_step_has_a_name_and_a_discriminator(string union, string type, string name)
    {
        var schema = Membership.Web.OpenApi.OpenApiDocument.Build()["components"]!["schemas"]![union]!;
        var mapping = schema["discriminator"]!["mapping"]!.AsObject();
        Assert.Equal($"#/components/schemas/{name}", (string?)mapping[type]);
        Assert.Equal(schema["oneOf"]!.AsArray().Select(kind => (string?)kind!["$ref"]), mapping.Select(kind => (string?)kind.Value));
    }

    [Fact]
    public void The_values_of_enumerations_are_listed()
    {
        var schemas = AllCommands.Rows.ToDictionary(row => row.Name, row => RequestParser.SchemaOf(row));
        Assert.Equal(["open", "token", "invite", "approval"], WordsOf("create_network", "join_rule"));
        Assert.Equal(["open", "token", "invite", "approval"], WordsOf("set_join_rule", "join_rule"));
        Assert.Equal(["linearizable", "leader", "stale"], WordsOf("get_network", "consistency"));

        IEnumerable<string> WordsOf(string command, string field) =>
            schemas[command].ToJson()["properties"]![field]!["enum"]!.AsArray().Select(word => (string)word!);
    }

    // These commands need one of several fields, which the table cannot express.
    private static bool IsRequired(string command, CommandField field) =>
        !field.IsOptional && (command, field.Name) is not (
            ("set_network_policy", "max_members") or ("transfer_ownership", "new_owner_id") or (_, "text" or "expires_in_s") or ("list_join_requests", _));

    private static bool Takes(IOpenApiSchema schema, string kind)
    {
        var types = schema.OneOf is { Count: > 0 } several ? several.Aggregate((JsonSchemaType)0, (all, one) => all | one.Type!.Value) : schema.Type;
        return types == kind switch
        {
            "flag" => JsonSchemaType.Boolean,
            "enrolment" => JsonSchemaType.Boolean | JsonSchemaType.String,
            "ports" or "texts" or "actions" or "pairs" or "roles" or "steps" or "conditions" => JsonSchemaType.Array,
            "document" or "clearable" => JsonSchemaType.Object | JsonSchemaType.String,
            "member" or "inbox" => JsonSchemaType.Integer | JsonSchemaType.String,
            "text" or "action" or "token" or "request_id" or "settled" or "consistency" or "access" or "value" or "role" or "join_key" or "public_key"
                or "range" or "ip_address" => JsonSchemaType.String,
            _ => JsonSchemaType.Integer,
        };
    }
}
