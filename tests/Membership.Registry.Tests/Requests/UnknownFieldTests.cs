using System.Text.Json;

namespace Membership.Registry.Tests.Requests;

/// <summary>A field that restricts a request works or is refused. Other unknown fields are ignored and named.</summary>
public sealed class UnknownFieldTests
{
    private const string Key = """ "type":"create_join_key","network_id":1 """;
    private const string Renew = """{"type":"renew_node","node_id":1}""";

    private const string Guards = "expires expiry expires_in expiresIn expries_at ttl ttl_s valid_until notAfter lifetime duration ephemeral end max_uses maxuses "
        + "single_use one_time once limit usage_limit count condition conditons if_revision only_if expected_role unless precondition target_node_id node member_id "
        + "network cluster_id";

    [Fact]
    public void A_guard_is_refused_by_name_in_a_request_and_in_a_step()
    {
        foreach (var name in Guards.Split(' '))
        {
            var request = $$"""{{{Key}},"{{name}}":1}""";
            Assert.Equal(name, Wire.Refuse(request).Field);
            Assert.Equal(name, Wire.Refuse(request, stock: true).Field);
            var fault = Wire.Refuse($$"""{"type":"run_transaction","steps":[{{Renew}},{{request}}]}""");
            Assert.Equal((name, 1), (fault.Field, fault.Step));
            Wire.Read($$"""{{{Key}},"{{name}}":null}""");
        }
    }

    [Theory]
    [InlineData("""{"type":"set_member","network_id":1,"target_node_id":2,"role":"member","expires_in_s":60}""", "expires_in_s")]
    [InlineData("""{"type":"set_value","network_id":1,"target_node_id":2,"name":"a","text":""}""", "target_node_id")]
    [InlineData("""{"type":"get_value","network_id":1,"target_node_id":2,"name":"a"}""", "target_node_id")]
    [InlineData("""{"type":"get_certificate","network_id":1,"node_id":2,"lifetime_s":5}""", "lifetime_s")]
    [InlineData("""{"type":"join_network","network_id":1,"node_id":2,"expires_at":5}""", "expires_at")]
    [InlineData("""{"type":"delete_network","network_id":1,"dry_run":true}""", "dry_run")]
    [InlineData("""{"type":"create_network","node_id":1,"name":"a","join_rule":"open","max_members":5}""", "max_members")]
    [InlineData("""{"type":"create_network","node_id":1,"name":"a","join_rule":"open","rules":{"links":1,"cycle":"1h","max_links":2}}""", "rules.max_links")]
    [InlineData("""{"type":"set_rbac_preassignments","network_id":1,"roles":[{"external_id":"a","role":"admin","until":5}]}""", "roles.until")]
    [InlineData($$"""{{{Key}},"expiresAt":5}""", "expiresAt")]
    [InlineData($$"""{"type":"run_transaction","steps":[{{Renew}}],"condition":[]}""", "condition")]
    [InlineData("""{"type":"run_transaction","steps":[{"type":"renew_node","node_id":1,"cluster":"prod"}]}""", "cluster")]
    [InlineData("""{"type":"run_transaction","steps":[],"conditions":[{"check":"exists","network_id":1,"target_node_id":2}]}""", "target_node_id")]
    [InlineData("""{"type":"run_transaction","steps":[],"conditions":[{"check":"exists","network_id":1,"node_id":2,"role":"owner"}]}""", "role")]
    public void Stock_compatibility_does_not_drop_a_guard(string request, string field)
    {
        Assert.Equal(field, Wire.Refuse(request).Field);
        Assert.Equal(field, Wire.Refuse(request, stock: true).Field);
    }

    [Fact]
    public void Other_fields_are_named()
    {
        foreach (var name in "comment note trace_id correlation_id user_agent client_version release sent_at number headers use_tls x-colour größe".Split(' '))
            Assert.Equal([name], Wire.Read($$"""{{{Key}},"{{name}}":1}""").IgnoredFields);

        var transaction = Wire.Read($$"""{"type":"dry_run","why":1,"steps":[{{{Key}},"note":1}],"conditions":[{"check":"exists","node_id":1,"comment":1}]}""");
        Assert.Equal(["why", "steps[0].note", "conditions[0].comment"], transaction.IgnoredFields);
        Assert.Equal(["limit"], Wire.Read("""{"type":"list_join_keys","network_id":1,"limit":5}""").IgnoredFields);
        Assert.Null(Wire.Read(Renew).IgnoredFields);
    }

    [Fact]
    public void The_names_have_a_bounded_size()
    {
        var fields = Enumerable.Range(0, 100).ToDictionary(i => $"{i}{new string('x', 1000)}", _ => "");
        fields["type"] = "status";
        var names = Wire.Read(JsonSerializer.Serialize(fields)).IgnoredFields!;
        Assert.Equal((16, 64), (names.Count, names.Max(name => name.Length)));
    }
}
