using Membership.Client;
using Membership.Protocol.Tokens;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>Which requests count as a repetition, and which of them get the text of a join key.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class RepetitionTests(SharedReplica shared)
{
    private const string OtherToken = "another-admin-token";

    private readonly ReplicaHost _host = shared.Host;
    private readonly RegistryClient _client = shared.Host.Client(null, AdminToken, OtherToken);
    private readonly string _key = $"{Guid.NewGuid()}";

    private MembershipClient Once => _client.Handlers.CreateClient().WithIdempotencyKey(_key);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task One_key_works_through_both_embedded_APIs(bool isProposedFirst)
    {
        var (owner, name) = (await _client.RegisterAsync(), $"n{Guid.NewGuid():n}");
        var mutation = new CreateNetwork { Creator = owner.Id, Name = name, JoinRule = JoinRule.Token, JoinToken = _host.Secret.MakeVerifier("first") };
        var proposed = isProposedFirst ? await _host.Replica.ProposeOnceAsync(_key, mutation, Actor.Admin()) : default;
        var created = await Once.CreateNetworkAsync(new() { Creator = owner.Id, Name = name, JoinRule = JoinRule.Token, JoinToken = "first" });
        if (!isProposedFirst) proposed = await _host.Replica.OpenLane().ProposeAsync(new Proposal(RequestId.ForKey(_key), default, Actor.Admin(), mutation));

        Assert.Equal((created.Require().Network, created.Revision), (proposed.Results.Network, proposed.Revision));
        Assert.Equal(Code.RequestIdReused, (await _host.Replica.ProposeOnceAsync(_key, mutation with { Name = "other" }, Actor.Admin())).Code);
        Assert.Equal(Code.RequestIdReused, (await Once.CreateNetworkAsync(new() { Creator = owner.Id, Name = name })).Code);
    }

    [Fact]
    public async Task Another_token_or_document_is_another_change()
    {
        var net = new NetworkId((ushort)await _client.CreateAsync(await _client.RegisterAsync()));
        (await Once.SetNetworkAdminTokenAsync(net, "first")).Require();
        Assert.Equal(Code.RequestIdReused, (await Once.SetNetworkAdminTokenAsync(net, "second")).Code);

        var document = Once.WithIdempotencyKey($"{_key}.2");
        (await document.SetExprPolicyAsync(net, """{"version":1,"rules":["a","b"]}""")).Require();
        (await document.SetExprPolicyAsync(net, """{ "rules": ["\u0061", "b"], "version": 1 }""")).Require();
        foreach (var rules in new[] { """["b","a"]""", """["ab"]""", """["a ","b"]""", """[["a","b"]]""", """[{"a":"b"}]""" })
            Assert.Equal(Code.RequestIdReused, (await document.SetExprPolicyAsync(net, $$"""{"version":1,"rules":{{rules}}}""")).Code);
    }

    [Fact]
    public async Task A_join_key_with_the_secret_of_its_proposer_gets_no_other_text()
    {
        var net = new NetworkId((ushort)await _client.CreateAsync(await _client.RegisterAsync()));
        Assert.True((await _host.Replica.ProposeOnceAsync(_key, new CreateJoinKey(net, 7, _host.Secret.MakeVerifier("own")), Actor.Admin())).IsOk);
        var repeated = (await Once.CreateJoinKeyAsync(net, new())).Require();
        Assert.Equal((net, 7u, ""), (repeated.Network, repeated.KeyId, repeated.Key));
    }

    [Theory]
    [InlineData("idempotency_key", true)]
    [InlineData("request_id", false)]
    public async Task Another_admin_token_gets_a_join_key_only_by_an_id_that_no_audit_record_reveals(string field, bool isShown)
    {
        var (net, id) = (await _client.CreateAsync(await _client.RegisterAsync()), $"{Random.Shared.NextInt64():x16}{1:x16}");
        var first = await CreateKeyAsync(_client, net, (field, id), AdminToken);

        Assert.Equal(first, await CreateKeyAsync(_client, net, (field, id), AdminToken));
        Assert.Equal(first with { Text = isShown ? first.Text : null }, await CreateKeyAsync(_client, net, (field, id), OtherToken));
        Assert.NotEqual(first.Text, (await CreateKeyAsync(_client, net, ("request_id", await ShownIdAsync(_client, first.Revision)), AdminToken)).Text);
    }

    [Fact]
    public async Task The_client_does_not_create_a_join_key_in_the_session_that_its_other_audit_records_show()
    {
        var net = new NetworkId((ushort)await _client.CreateAsync(await _client.RegisterAsync()));
        var admin = _client.Handlers.CreateClient();
        var shown = RequestId.Parse(await ShownIdAsync(_client, (await admin.RenameNetworkAsync(net, $"n{Guid.NewGuid():n}")).Revision));
        var created = await admin.CreateJoinKeyAsync(net, new());

        Assert.False(new Queries.SessionRecords(_host.Replica.State).IsDecided(Actor.Admin(), shown with { Sequence = shown.Sequence + 1 }));
        Assert.Equal(created.Require(), (await admin.RepeatAsync(created)).Require());
    }

    private static async Task<ShownKey> CreateKeyAsync(RegistryClient client, int net, (string, object?) id, string token)
    {
        var answer = Ok(await client.SendAsync(Fields("create_join_key", ("network_id", net), id, ("admin_token", token))));
        return new(answer.Revision, answer.Fields.TryGetProperty("key", out var text) ? text.GetString() : null);
    }

    private static async Task<string> ShownIdAsync(RegistryClient client, ulong revision) =>
        Ok(await client.AdminAsync("get_audit", ("from_revision", revision), ("limit", 1))).Fields.GetProperty("records")[0].GetProperty("request_id").GetString()!;

    private sealed record ShownKey(ulong Revision, string? Text);
}
