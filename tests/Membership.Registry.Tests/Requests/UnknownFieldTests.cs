using System.Text;
using System.Text.Json.Nodes;
using Membership.Protocol.Requests;

namespace Membership.Registry.Tests.Requests;

/// <summary>An unknown field is rejected and named wherever it is, unless the request may come from a stock Pilot client.</summary>
public sealed class UnknownFieldTests
{
    private const string Key = """ "type":"create_join_key","network_id":1 """;
    private const string Renew = """{"type":"renew_node","node_id":1}""";

    private static readonly string[] Literals = ["null", "true", "false", "0", "\"\"", "[]", """{"deep":1}"""];

    public static TheoryData<string> Commands => [.. CommandTable.Commands.Keys];

    /// <summary>Returns a random name with each kind of value. The digit keeps a name from being a known one.</summary>
    internal static IEnumerable<(string Name, string Literal)> RandomFields(string salt)
    {
        var random = new Random(Seed.Value ^ salt.Sum(letter => letter));
        return Literals.Select(literal => ($"{random.GetString("abcdefghijklmnopqrstuvwxyzXYZ_-ö", random.Next(1, 20))}{random.Next(10)}", literal));
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void Every_command_rejects_a_random_field(string command)
    {
        foreach (var field in RandomFields(command))
        {
            // Stock clients send no request id, so Pilot mode does not exempt this request.
            var request = CommandTable.Request(command, field);
            AssertNames(field.Name, Wire.Refuse(request));
            AssertNames(field.Name, Wire.Refuse(request, stock: true));
            AssertNames(field.Name, Wire.Refuse(WithoutRequestId(command, field)));
        }
    }

    [Fact]
    public void Every_step_rejects_a_random_field()
    {
        var steps = CommandTable.Commands.Keys.Where(command => Parses(new(), Transaction("run_transaction", StepOf(command)))).ToList();
        Assert.InRange(steps.Count, 35, CommandTable.Commands.Count);
        foreach (var (command, field) in steps.SelectMany(command => RandomFields(command).Select(field => (command, field))))
        {
            foreach (var (type, stock) in new[] { ("run_transaction", false), ("run_transaction", true), ("dry_run", false) })
            {
                var fault = Wire.Refuse(Transaction(type, StepOf(command, field)), stock);
                Assert.Equal((command, Code.InvalidArgument, field.Name, 1), (command, fault.Code, fault.Field, fault.Step));
            }
        }

        static string Transaction(string type, string step) => $$"""{"type":"{{type}}","steps":[{{Renew}},{{step}}]}""";

        static string StepOf(string command, params (string, string?)[] more) =>
            CommandTable.Request(command, [.. CommandTable.Shared.Select(shared => (shared.Name, (string?)null)), .. more]);
    }

    [Theory]
    [InlineData("", $$"""{"type":"run_transaction","steps":[{{Renew}}],"conditions":[{"check":"exists","node_id":1@}]}""")]
    [InlineData("rules.", """{"type":"create_network","node_id":1,"name":"a","join_rule":"open","rules":{"links":1,"cycle":"1h"@}}""")]
    [InlineData("roles.", """{"type":"set_rbac_preassignments","network_id":1,"roles":[{"external_id":"a","role":"admin"@}]}""")]
    [InlineData("rules.", """{"type":"dry_run","steps":[{"type":"create_network","name":"a","join_rule":"open","rules":{"links":1,"cycle":"1h"@}}]}""")]
    [InlineData("roles.", """{"type":"dry_run","steps":[{"type":"set_rbac_preassignments","network_id":1,"roles":[{"external_id":"a","role":"admin"@}]}]}""")]
    public void Every_nested_object_rejects_a_random_field(string path, string template)
    {
        Wire.Read(template.Replace("@", "", StringComparison.Ordinal));
        foreach (var (name, literal) in RandomFields(template))
            AssertNames(path + name, Wire.Refuse(template.Replace("@", $",\"{name}\":{literal}", StringComparison.Ordinal)));
    }

    [Theory]
    [InlineData("""{"type":"set_member","network_id":1,"target_node_id":2,"role":"member","expires_in_s":60}""", "expires_in_s")]
    [InlineData("""{"type":"set_value","network_id":1,"target_node_id":2,"name":"a","text":""}""", "target_node_id")]
    [InlineData("""{"type":"get_value","network_id":1,"target_node_id":2,"name":"a"}""", "target_node_id")]
    [InlineData("""{"type":"get_certificate","network_id":1,"node_id":2,"lifetime_s":5}""", "lifetime_s")]
    [InlineData("""{"type":"delete_network","network_id":1,"dry_run":true}""", "dry_run")]
    [InlineData("""{"type":"delete_network","network_id":1,"conditions":[]}""", "conditions")]
    [InlineData($$"""{{{Key}},"expiresAt":5}""", "expiresAt")]
    [InlineData($$"""{{{Key}},"limit":5}""", "limit")]
    [InlineData($$"""{"type":"run_transaction","steps":[{{Renew}}],"condition":[]}""", "condition")]
    [InlineData("""{"type":"run_transaction","steps":[{"type":"renew_node","node_id":1,"cluster":"prod"}]}""", "cluster")]
    [InlineData("""{"type":"run_transaction","steps":[],"conditions":[{"check":"exists","network_id":1,"target_node_id":2}]}""", "target_node_id")]
    [InlineData("""{"type":"run_transaction","steps":[],"conditions":[{"check":"exists","network_id":1,"node_id":2,"role":"owner"}]}""", "role")]
    public void A_field_of_another_command_is_rejected_in_Pilot_mode_too(string request, string field)
    {
        Assert.Equal(field, Wire.Refuse(request).Field);
        Assert.Equal(field, Wire.Refuse(request, stock: true).Field);
    }

    [Theory]
    [InlineData("""{"type":"join_network","network_id":1,"node_id":2,"expires_at":5}""", "expires_at")]
    [InlineData("""{"type":"create_network","node_id":1,"name":"a","join_rule":"open","max_members":5}""", "max_members")]
    [InlineData("""{"type":"create_network","node_id":1,"name":"a","join_rule":"open","rules":{"links":1,"cycle":"1h","max_links":2}}""", "rules.max_links")]
    [InlineData("""{"type":"set_rbac_preassignments","network_id":1,"roles":[{"external_id":"a","role":"admin","until":5}]}""", "roles.until")]
    [InlineData("""{"type":"list_nodes","network_id":1,"networkId":null}""", "networkId")]
    public void Only_Pilot_mode_ignores_the_fields_of_a_stock_client(string request, string field)
    {
        Assert.Equal(field, Wire.Refuse(request).Field);
        Wire.Read(request, stock: true);
    }

    [Fact]
    public void Pilot_mode_ignores_random_fields_in_every_recorded_call_of_a_stock_client()
    {
        var stock = new RequestParser(takesStockWords: true);
        var calls = Pilot.PilotCall.All.Select(call => JsonNode.Parse(call.ToJson())!).Where(request => Parses(stock, request.ToJsonString())).ToList();
        Assert.NotEmpty(calls);
        foreach (var call in calls)
        {
            var request = call.DeepClone();
            foreach (var (name, literal) in RandomFields($"{call["type"]}")) request[name] = JsonNode.Parse(literal);
            Assert.Equal(Wire.Read(call.ToJsonString(), stock: true).Type, Wire.Read(request.ToJsonString(), stock: true).Type);
        }
    }

    [Fact]
    public void Any_query_may_have_a_limit() => Assert.Equal("list_join_keys", Wire.Read("""{"type":"list_join_keys","network_id":1,"limit":5}""").Type);

    [Fact]
    public void An_error_repeats_only_the_start_of_a_long_name() =>
        AssertNames(new('x', 64), Wire.Refuse($$"""{"type":"status","{{new string('x', 1000)}}":1}"""));

    private static string WithoutRequestId(string command, (string, string?) field) =>
        CommandTable.Request(command, ("request_id", null), ("settled", null), field);

    private static bool Parses(RequestParser parser, string request) => parser.TryParse(Encoding.UTF8.GetBytes(request), out _, out _);

    private static void AssertNames(string field, RequestFault fault) => Assert.Equal((Code.InvalidArgument, field), (fault.Code, fault.Field));
}
