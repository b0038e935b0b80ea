using System.Net;
using Membership.Protocol.Answers;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>The requests that a connection accepts in the name of a node that it remembers.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class ConnectionSignerTests(SharedReplica shared)
{
    private readonly RegistryClient _client = shared.Host.Client();
    private readonly RequestSource _connection = NewConnection();

    [Fact]
    public async Task Only_the_proved_node_counts_and_only_on_its_connection()
    {
        var (node, other) = (await _client.RegisterAsync(), await _client.RegisterAsync());
        Refused(Code.SignatureRequired, await PollAsync(node, _connection));

        Assert.Equal(node.Id.Value, Ok(await ProveAsync(node, _connection)).Number("remembered_signer"));

        Assert.Equal(node.Id.Value, Ok(await PollAsync(node, _connection)).Number("remembered_signer"));
        Refused(Code.SignatureRequired, await PollAsync(other, _connection));
        Refused(Code.SignatureRequired, await PollAsync(node, NewConnection()));
    }

    [Fact]
    public async Task A_signature_proves_nothing_for_later_unless_it_is_valid_and_names_the_connection()
    {
        var node = await _client.RegisterAsync();

        Ok(await _client.SendAsync(Sign(node, _client.Payload(node, "poll_invites", ("node_id", node.Id.Value))), _connection));
        var id = Ok(await OfferAsync(node, _connection, "")).Text("connection_id")!;
        Refused(Code.SignatureInvalid, await OfferAsync(node with { Key = TestNode.NewKey() }, _connection, id));
        Ok(await OfferAsync(node, _connection, Ok(await OfferAsync(node, NewConnection(), "")).Text("connection_id")!));

        Refused(Code.SignatureRequired, await PollAsync(node, _connection));
    }

    // HTTP connections and those without TLS are such sources.
    [Fact]
    public async Task Another_source_remembers_nobody()
    {
        var (node, source) = (await _client.RegisterAsync(), _connection with { Signer = null });

        Assert.Null(Ok(await ProveAsync(node, source)).Number("remembered_signer"));

        Refused(Code.SignatureRequired, await PollAsync(node, source));
    }

    [Theory]
    [InlineData("leave_network")]
    [InlineData("get_certificate")]
    [InlineData("watch")]
    [InlineData("watch_peers")]
    [InlineData("status")]
    public async Task Other_commands_need_a_signature(string type)
    {
        var node = await _client.RegisterAsync();
        Ok(await ProveAsync(node, _connection));

        (string, object?)[] all = [("node_id", node.Id.Value), ("network_id", 1), ("from_revision", 1), ("max", 1), ("wait_ms", 0)];
        var own = all.Where(field => Requests.CommandTable.Commands[type].Any(known => known.Name == field.Item1));
        var request = Fields(type, [.. own, ("remembered_signer", node.Id.Value)]);

        Refused(Code.SignatureRequired, await _client.SendAsync(request, _connection));
    }

    private static RequestSource NewConnection() => new(IPAddress.Loopback, IsEncrypted: true) { Signer = new() };

    private async Task<Answer> ProveAsync(TestNode node, RequestSource source) =>
        await OfferAsync(node, source, (await OfferAsync(node, source, "")).Text("connection_id") ?? "");

    private Task<Answer> OfferAsync(TestNode node, RequestSource source, string connection) =>
        _client.SendAsync(Sign(node, _client.Payload(node, "poll_invites", ("node_id", node.Id.Value), ("remember_signer", connection))), source);

    private Task<Answer> PollAsync(TestNode node, RequestSource source) =>
        _client.SendAsync(Fields("poll_invites", ("node_id", node.Id.Value), ("remembered_signer", node.Id.Value)), source);
}
