using System.Text;
using System.Text.Json;
using Membership.Client;
using Membership.Protocol.Json;
using Membership.Queries;
using Membership.Testing;
using Microsoft.Extensions.Configuration;

namespace Membership.Registry.Tests.Defaults;

/// <summary>Configuration, JSON and placeholder ids give the right value or an error.</summary>
public sealed class WrongValueTests
{
    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web) { Converters = { new MembershipJsonConverter() } };

    [Fact]
    public void Configuration_replaces_the_defaults()
    {
        var bound = Bind("""
            {
                "Rules": "client:server, server:server",
                "Content": "eu-west",
                "Key": { "Uses": 20, "Expiry": "never", "Tags": ["ci"], "Enrols": true, "NodeLifetime": "01:00:00" },
                "Peers": { "Node": "7", "Values": ["address", "port"] }
            }
            """);

        Assert.Equal(new(new TagPair("client", "server"), new TagPair("server", "server")), bound.Rules);
        Assert.Equal((ValueContent)"eu-west", bound.Content);
        Assert.Equal((20u, Expiry.Never, true, TimeSpan.FromHours(1)), (bound.Key.Uses, bound.Key.Expiry, bound.Key.Enrols, bound.Key.NodeLifetime));
        Assert.Equal(["ci"], bound.Key.Tags);
        Assert.Equal(["address", "port"], bound.Peers!.Values);
    }

    [Fact]
    public void A_configured_key_keeps_the_limits_that_it_omits()
    {
        var key = Bind("""{ "Key": { "Label": "build" } }""").Key;

        Assert.Equal(("build", null, TimeSpan.FromDays(90)), (key.Label, key.Uses, TimeSpan.FromSeconds(key.Expiry.Seconds)));
    }

    [Theory]
    [InlineData("""{ "Rules": "client" }""")]
    [InlineData("""{ "Rules": ["client:server"] }""")]
    [InlineData("""{ "Rules": { "Pairs": ["client:server"] } }""")]
    [InlineData("""{ "Key": { "Uses": -1 } }""")]
    public void Unreadable_configuration_is_an_error(string json) => Assert.Throws<InvalidOperationException>(() => Bind(json));

    [Theory]
    [InlineData(null, null)]
    [InlineData(1, null)]
    [InlineData(null, 0)]
    public void An_outcome_keeps_its_transaction_in_JSON(int? failedStep, int? failedCondition)
    {
        MutationResults[] steps = [new(Node: new(7)), new(Network: new(3))];
        var written = new Outcome(Code.Ok, 9) { Transaction = new() { Steps = [.. steps], FailedStep = failedStep, FailedCondition = failedCondition } };

        var read = JsonSerializer.Deserialize<Outcome>(JsonSerializer.Serialize(written, Json), Json);

        Assert.Equal((Code.Ok, 9ul, failedStep, failedCondition), (read.Code, read.Revision, read.Transaction!.FailedStep, read.Transaction.FailedCondition));
        Assert.Equal(steps, read.Transaction.Steps);
    }

    [Theory]
    [InlineData("{}")]
    [InlineData("""{"title":"Bad Gateway","status":502}""")]
    [InlineData("""{"code":null,"isOk":true}""")]
    public void JSON_without_a_code_is_not_an_outcome(string json) => Assert.Throws<JsonException>(() => JsonSerializer.Deserialize<Outcome>(json, Json));

    [Fact]
    public async Task A_placeholder_id_works_only_in_later_steps()
    {
        await using var cluster = await MembershipTestCluster.StartAsync(1);
        var change = new Transaction();
        var placeholder = change.RegisterNode(cluster.NewKey().PublicKey);
        change.SetExternalId(placeholder, "ann");
        Func<object>[] reads =
        [
            () => placeholder.Value, () => $"{placeholder}", () => $"{new NodeAddress(new(1), placeholder)}",
            () => JsonSerializer.Serialize(placeholder), () => JsonSerializer.Serialize(placeholder, Json),
        ];

        var node = (await cluster.Client.RunTransactionAsync(change)).Require().IdOf(placeholder);

        Assert.All(reads, read => Assert.Throws<InvalidOperationException>(read));
        Assert.Equal("ann", (await cluster.Client.GetNodeAsync(node)).Require().ExternalId);
    }

    private static Settings Bind(string json)
    {
        using var file = new MemoryStream(Encoding.UTF8.GetBytes(json));
        return new ConfigurationBuilder().AddJsonStream(file).Build().Get<Settings>()!;
    }

    private sealed class Settings
    {
        public PeerRules Rules { get; set; } = PeerRules.Everybody;

        public ValueContent Content { get; set; } = "default";

        public NewJoinKey Key { get; set; } = new();

        public PeerSelection? Peers { get; set; }
    }
}
