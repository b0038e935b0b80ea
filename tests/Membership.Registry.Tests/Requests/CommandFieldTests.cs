using Membership.Protocol.Requests;

namespace Membership.Registry.Tests.Requests;

public sealed class CommandFieldTests
{
    public static TheoryData<string> Commands => [.. CommandTable.Commands.Keys];

    [Fact]
    public void The_table_has_every_command() =>
        Assert.Equal(RequestParser.Types.Order(StringComparer.Ordinal), CommandTable.Commands.Keys.Order(StringComparer.Ordinal));

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_request_with_all_fields_is_accepted(string command)
    {
        var request = Wire.Read(CommandTable.Request(command));
        Assert.Equal(command, request.Type);
        Assert.Equal(7UL, request.Call);
        Assert.Equal(new RequestId(10, 11), request.RequestId);
        Assert.Equal(10UL, request.Settled);
        Assert.Equal("text", request.AdminToken);
        Assert.Equal("text", request.LegacySignature);
        Assert.Null(request.Claims);
        if (request.Command is MutationCommand { Mutation: var mutation, IsDryRun: false })
            Assert.Equal(command, mutation.Kind.ToText());
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void Each_invalid_field_is_named(string command)
    {
        foreach (var field in CommandTable.Commands[command].Concat(CommandTable.Shared))
        {
            foreach (var literal in field.WrongLiterals)
            {
                var request = CommandTable.Request(command, (field.Name, literal));
                Assert.Equal((request, Wrong(field)), (request, Wire.Refuse(request)));
            }
        }
    }

    [Theory]
    [InlineData("set_address_range", "range", "10.8/16", "is neither a range")]
    [InlineData("set_address_range", "range", "10.8.0.0", "is neither a range")]
    [InlineData("set_address_range", "range", "", "is neither a range")]
    [InlineData("set_address_range", "range", "10.8.0.1/16", "does not begin with the first address")]
    [InlineData("set_address_range", "range", "10.8.0.0/31", "is too small")]
    [InlineData("set_address_range", "range", "fd00::/127", "is too small")]
    [InlineData("list_nodes", "ip_address", "", "must be an IP address")]
    [InlineData("list_nodes", "ip_address", "10.8.1", "must be an IP address")]
    [InlineData("list_nodes", "ip_address", "10.8.0.256", "must be an IP address")]
    [InlineData("list_nodes", "ip_address", "10.8.0.1/32", "must be an IP address")]
    [InlineData("create_join_key", "external_id", "", "must not be empty")]
    public void An_unusable_string_is_named_with_its_problem(string command, string field, string text, string problem)
    {
        var fault = Wire.Refuse(CommandTable.Request(command, (field, $"\"{text}\"")));
        Assert.Equal(field, fault.Field);
        Assert.Contains(problem, fault.Problem, StringComparison.Ordinal);
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_missing_field_equals_null(string command)
    {
        foreach (var field in CommandTable.Commands[command])
        {
            foreach (var literal in new[] { null, "null" })
            {
                var request = CommandTable.Request(command, (field.Name, literal));
                if (command == "create_network" && field.Name == "join_rule")
                    Assert.Equal("join_rule", Wire.Refuse(request).Field);
                else if (literal == "null" && IsSelector(command, field.Name))
                    Assert.Equal(field.Name, Wire.Refuse(request).Field);
                else if ((command, field.Name) is ("create_join_key", "enrols"))
                    Assert.Equal("needs a key that enrols", Wire.Refuse(request).Problem);
                else if (field.Name == "text")
                    Assert.Contains("bytes is required", Wire.Refuse(request).Problem, StringComparison.Ordinal);
                else if (field is { Name: "expires_in_s", IsOptional: false } || command == "list_join_requests")
                    Assert.Equal(field.Name, Wire.Refuse(request).Field);
                else if (field.IsOptional || (field.Kind == "clearable" && literal == "null") || command == "set_network_policy" && field.Name == "max_members")
                    Wire.Read(request);
                else
                    Assert.Equal((request, Wrong(field)), (request, Wire.Refuse(request)));
            }
        }

        Wire.Read(CommandTable.Request(command, ("request_id", null), ("settled", null), ("admin_token", null), ("signature", "null")));
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void The_node_0_in_an_optional_field_equals_a_missing_field(string command)
    {
        foreach (var field in CommandTable.Commands[command].Where(field => field is { Kind: "node", IsOptional: true }))
        {
            Assert.Equal(Read(null), Read("0"));
            Assert.NotEqual(Read(null), Read("7"));

            string Read(string? literal) => Wire.Mutation<Mutation>(CommandTable.Request(command, (field.Name, literal))).ToString();
        }
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void The_first_of_two_invalid_fields_is_named(string command)
    {
        var fields = CommandTable.Commands[command];
        for (var i = 1; i < fields.Count; i++)
        {
            var (first, second) = (fields[i - 1], fields[i]);
            if (first.Kind == "consistency" || second.Name is "limit" or "after") continue;
            var request = CommandTable.Request(command, (first.Name, first.WrongLiterals.First()), (second.Name, second.WrongLiterals.First()));
            Assert.Equal((request, Wrong(first)), (request, Wire.Refuse(request)));
        }
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void A_misspelt_field_is_named(string command)
    {
        Assert.Equal("Admin_Token", Wire.Refuse(CommandTable.Request(command, ("Admin_Token", "\"text\""))).Field);
        foreach (var field in CommandTable.Commands[command])
        {
            var request = CommandTable.Request(command, (field.Name, null), (field.Name.ToUpperInvariant(), field.ValidLiteral));
            Assert.Equal((request, field.Name.ToUpperInvariant()), (request, Wire.Refuse(request).Field));
        }
    }

    [Theory]
    [MemberData(nameof(Commands))]
    public void Only_queries_may_name_the_backbone(string command)
    {
        var fields = CommandTable.Commands[command];
        if (!fields.Any(field => field.Name == "network_id")) return;
        var request = CommandTable.Request(command, ("network_id", "0"));
        if (!fields.Any(field => field.Kind == "network"))
        {
            Wire.Read(request);
            return;
        }

        Assert.Equal(new(Code.Backbone), Wire.Refuse(request));
        foreach (var field in fields.Concat(CommandTable.Shared).Where(field => field.Name != "network_id"))
        {
            var both = CommandTable.Request(command, ("network_id", "0"), (field.Name, field.WrongLiterals.First()));
            Assert.Equal((both, Wrong(field)), (both, Wire.Refuse(both)));
        }
    }

    [Theory]
    [InlineData("""{}""")]
    [InlineData("""{"type":null}""")]
    [InlineData("""{"type":5}""")]
    [InlineData("""{"type":""}""")]
    [InlineData("""{"type":"join"}""")]
    [InlineData("""{"type":"Join_Network","node_id":1,"network_id":0}""")]
    [InlineData("""{"type":"register","public_key":"x"}""")]
    [InlineData("""{"type":"deregister","node_id":1}""")]
    [InlineData("""{"Type":"status"}""")]
    public void An_unknown_command_is_refused_before_its_fields(string json) => Assert.Equal(new(Code.UnknownCommand), Wire.Refuse(json));

    [Fact]
    public void A_fault_contains_nothing_of_the_request()
    {
        var fault = Wire.Refuse("""{"type":"get_node","node_id":"s3cret"}""");
        var text = Membership.Protocol.Answers.ErrorAnswer.From(fault).Text;
        Assert.Contains("invalid", text, StringComparison.Ordinal);
        Assert.Contains("required", text, StringComparison.Ordinal);
        Assert.Contains("node_id", text, StringComparison.Ordinal);
        Assert.DoesNotContain("s3cret", text, StringComparison.Ordinal);
    }

    // A null selector would select everything.
    private static bool IsSelector(string command, string field) =>
        (command, field) is ("list_nodes", "public_key" or "external_id" or "name" or "ip_address") or ("list_networks", "name");

    private static RequestFault Wrong(CommandField field) => new(Code.InvalidArgument, field.Name);
}
