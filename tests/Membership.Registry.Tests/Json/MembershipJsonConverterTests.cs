using System.Collections.Immutable;
using System.Net;
using System.Text.Json;
using Membership.Protocol.Json;
using Membership.Queries;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Registry.Tests.Json;

/// <summary>Values of the library in the JSON of a web application.</summary>
public sealed class MembershipJsonConverterTests
{
    private static readonly PublicKey Key = PublicKey.Parse("jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4=");
    private static readonly JsonSerializerOptions Web = new(JsonSerializerDefaults.Web) { Converters = { new MembershipJsonConverter() } };

    [Fact]
    public void An_outcome_has_the_name_of_its_code_and_no_empty_results()
    {
        AssertJson(
            """{"code":"ok","revision":2,"results":{"network":1},"repeated":false,"isOk":true}""",
            new Outcome(Code.Ok, 2, new(Network: new(1))));
        AssertJson(
            """{"code":"name_taken","revision":3,"results":{},"repeated":true,"isOk":false}""",
            new Outcome(Code.NameTaken, 3, default, Repeated: true));
        AssertJson(
            """{"node":7,"network":1,"role":"owner","number":4,"flag":true}""",
            new MutationResults(new(7), new(1), Role.Owner, 4, Flag: true));
    }

    [Fact]
    public void The_content_of_a_value_has_the_form_of_requests()
    {
        AssertJson("""{"text":"gate"}""", ValueContent.FromText("gate"));
        AssertJson("""{"json":[80,443]}""", ValueContent.FromJson("[80,443]"));
        AssertJson("""{"bytes":"AP8="}""", ValueContent.FromBytes([0, 255]));
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<ValueContent>("""{"text":"a","bytes":""}""", Web));
    }

    [Fact]
    public void Query_answers_have_numbers_for_ids_and_texts_for_keys()
    {
        AssertJson(
            """{"address":"1:0001.0000.0007","role":"admin","tags":["web"],"taskExec":false,"joinedAt":5,"name":null,"ipAddress":null,"lastSeen":null,"""
                + """ "claimedName":null,"admittedBy":null,"earlierRemoval":null,"awaitsSteps":false,"publicKey":null,"externalId":null,""".TrimStart()
                + """ "renewedAt":null,"expiresAt":null,"isTemporary":false,"ownExpiresAt":null,"tagsSetBy":"node:3","expirySetBy":null,""".TrimStart()
                + """ "isSuspended":false,"isNodeSuspended":false,"awaitsApproval":false}""".TrimStart(),
            new MemberAnswer(new(new(1), new(7)), Role.Admin, ["web"], false, 5) { TagsSetBy = new(SetterKind.Node, new(3)) });
        AssertJson(
            $$"""{"publicKey":"{{Key}}","node":7,"cause":"kicked","removedAt":5,"keyIds":[9],"refusedFrom":null}""",
            new RemovalAnswer(Key, new NodeId(7), RemovalCause.Kicked, 5, [9]));
        AssertJson(
            $$"""{"id":7,"publicKey":"{{Key}}","keyVersion":1,"taskExec":true,"registeredAt":5,"networks":[1,2],"externalId":null,"formerKeys":[],"""
                + """ "expiresAt":null,"lifetimeS":0,"renewedAt":null,"lastSeen":null,"lifetimeSetBy":null,"isSuspended":false}""".TrimStart(),
            new NodeAnswer(new(7), Key, 1, true, 5, [new(1), new(2)], null));
        AssertJson(
            """
            {"id":1,"name":"ops","joinRule":"invite","enterprise":true,"createdAt":5,"members":2,
            "policy":{"maxMembers":0,"allowedPorts":[],"description":""},
            "rules":{"links":4,"cycle":"24h","prune":1,"fill":1,"prune_by":"score"},"hasExprPolicy":false,"joinTokenSetBy":null,"adminTokenSetBy":null,
            "peerRules":["*:*"],"isOwnedByRegistry":false}
            """.ReplaceLineEndings(""),
            new NetworkAnswer(new(1), "ops", JoinRule.Invite, true, 5, 2, NetworkPolicy.None, Rules, false));
        AssertJson("""{"items":[{"network":1,"inviter":7,"createdAt":5}],"next":1}""", new Page<InboxAnswer, NetworkId>([new(new(1), new(7), 5)], new(1)));
    }

    [Fact]
    public void Peer_rules_are_a_list_of_texts_even_without_the_converter()
    {
        var rules = new PeerRules(new TagPair("server", "laptop"), new TagPair("hub", "*"));
        AssertJson("""["*:hub","laptop:server"]""", rules);
        Assert.Equal(rules, JsonSerializer.Deserialize<PeerRules>(JsonSerializer.Serialize(rules)));
        Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<PeerRules>("""["laptop"]"""));
    }

    [Fact]
    public void Ids_can_be_property_names()
    {
        AssertJson("""{"7":"owner"}""", new SortedDictionary<NodeId, Role> { [new(7)] = Role.Owner });
        AssertJson("""{"member":[1]}""", new SortedDictionary<Role, ImmutableArray<NetworkId>> { [Role.Member] = [new(1)] });
    }

    [Fact]
    public void Names_follow_the_naming_policy()
    {
        var options = new JsonSerializerOptions { PropertyNamingPolicy = JsonNamingPolicy.SnakeCaseUpper, Converters = { new MembershipJsonConverter() } };
        var json = JsonSerializer.Serialize(new MutationResults(new(7)), options);
        Assert.Equal("""{"NODE":7}""", json);
        Assert.Equal(new(new(7)), JsonSerializer.Deserialize<MutationResults>(json, options));
        Assert.Equal(default, JsonSerializer.Deserialize<MutationResults>("""{"Node":7,"more":[{}]}""", options));
    }

    [Theory]
    [InlineData("""{"id":-1}""")]
    [InlineData("""{"id":1.5}""")]
    [InlineData("""{"id":4294967296}""")]
    [InlineData("""{"id":"seven"}""")]
    [InlineData("""{"id":null}""")]
    [InlineData("""{"network":65536}""")]
    [InlineData("""{"key":"jatI"}""")]
    [InlineData("""{"key":7}""")]
    [InlineData("""{"role":"chief"}""")]
    [InlineData("""{"results":7}""")]
    [InlineData("""{"results":{"number":"many"}}""")]
    [InlineData("""{"rules":{"links":0}}""")]
    public void An_invalid_value_is_an_error_with_its_position(string json)
    {
        var error = Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Everything>(json, Web));
        Assert.StartsWith("$." + json.Split('"')[1], error.Path, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_web_application_uses_ids_in_routes_and_answers()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.Converters.Add(new MembershipJsonConverter()));
        await using var app = builder.Build();
        app.MapGet("/networks/{network}/nodes/{node}", (NetworkId network, NodeId node) => new RoleAnswer(network, node, Role.Member));
        app.MapGet("/keys/{key}", (PublicKey key) => key);
        app.MapPost("/results", (Outcome outcome) => outcome.Results);
        await app.StartAsync();
        using var http = new HttpClient { BaseAddress = new(app.Urls.Single()) };

        Assert.Equal("""{"network":1,"target":7,"role":"member","isSuspended":false}""", await http.GetStringAsync("networks/1/nodes/7"));
        Assert.Equal(Key, JsonSerializer.Deserialize<PublicKey>(await http.GetStringAsync("keys/" + Key.ToString().Replace('/', '_').Replace('+', '-')), Web));
        using var wrong = await http.GetAsync("networks/ops/nodes/7");
        Assert.Equal(StatusCodes.Status400BadRequest, (int)wrong.StatusCode);
        using var body = new StringContent("""{"code":"ok","results":{"node":"7"}}""", System.Text.Encoding.UTF8, "application/json");
        using var posted = await http.PostAsync("results", body);
        Assert.Equal("""{"node":7}""", await posted.Content.ReadAsStringAsync());
    }

    private static RuleSet Rules => new(4, new("24h", 86_400_000_000_000), 1, 1, PruneBy.Score, FillHow.Unset, null);

    private static void AssertJson<T>(string json, T value)
    {
        var written = JsonSerializer.Serialize(value, Web);
        Assert.Equal(json, written.Replace("\\u002B", "+", StringComparison.Ordinal));
        Assert.Equal(json, JsonSerializer.Serialize(JsonSerializer.Deserialize<T>(written, Web), Web).Replace("\\u002B", "+", StringComparison.Ordinal));
    }

    private sealed record Everything(NodeId Id, NetworkId Network, PublicKey Key, Role Role, MutationResults Results, RuleSet? Rules);
}
