using System.Net;
using Membership.Protocol.Answers;
using Membership.Protocol.Signing;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

[Collection(SharedReplicaCollection.Name)]
public sealed class RegistrationTests(SharedReplica shared)
{
    private static readonly RequestSource Elsewhere = new(IPAddress.Parse("192.0.2.9"), IsEncrypted: true);

    private readonly ReplicaHost _host = shared.Host;
    private readonly RegistryClient _admins = shared.Host.Client();
    private readonly RegistryClient _proofs = shared.Host.Client(new() { Registration = RegistrationMode.Proof });
    private readonly RegistryClient _stock = shared.Host.Client(StockOptions.Create());

    [Fact]
    public async Task By_default_only_admins_register_nodes()
    {
        var before = _host.Replica.State.Revision;
        Refused(Code.AdminRequired, await RegisterAsync(_admins));
        Refused(Code.AdminRequired, await _admins.SendAsync(Fields("register_node", ("public_key", "x"))));
        Assert.Equal(before, _host.Replica.State.Revision);
        Refused(Code.KeyInvalid, await _admins.AdminAsync("register_node", ("public_key", "x")));
        Refused(Code.KeyInvalid, await _admins.AdminAsync("register_node", ("public_key", Convert.ToBase64String(new byte[32]))));
    }

    [Fact]
    public async Task An_address_can_register_ten_nodes_a_minute_by_proof()
    {
        var time = new FakeTimeProvider(_host.Time.GetUtcNow());
        var proofs = _host.ClientAt(time, new() { Registration = RegistrationMode.Proof });
        for (var i = 0; i < RegistryOptions.RegistrationsPerMinuteMax; i++)
        {
            Ok(await RegisterAsync(proofs, Elsewhere));
            Assert.False(proofs.Last.HasShownCredential);
        }

        Refused(Code.RateLimited, await RegisterAsync(proofs, Elsewhere));
        Ok(await RegisterAsync(proofs, Remote with { IsEncrypted = true }));
        Ok(await proofs.AdminAsync("register_node", ("public_key", TestNode.NewKey().PublicKey.ToString())));
        time.Advance(TimeSpan.FromSeconds(5));
        Refused(Code.RateLimited, await RegisterAsync(proofs, Elsewhere));
        time.Advance(TimeSpan.FromSeconds(2));
        Ok(await RegisterAsync(proofs, Elsewhere));
        Refused(Code.RateLimited, await RegisterAsync(proofs, Elsewhere));
    }

    [Fact]
    public async Task The_number_of_registrations_is_an_option()
    {
        var many = _host.ClientAt(
            _host.StoppedClock(), new() { Registration = RegistrationMode.Proof, RegistrationsPerMinute = RegistryOptions.RegistrationsPerMinuteMax + 2 });
        for (var i = 0; i < RegistryOptions.RegistrationsPerMinuteMax + 2; i++) Ok(await RegisterAsync(many, Elsewhere));
        Refused(Code.RateLimited, await RegisterAsync(many, Elsewhere));
    }

    [Fact]
    public async Task A_registration_by_proof_must_be_signed_with_the_new_key()
    {
        Refused(Code.SignatureRequired, await _proofs.SendAsync(Fields("register_node", ("public_key", TestNode.NewKey().PublicKey.ToString()))));
        using var other = TestNode.NewKey();
        var node = new TestNode(NodeId.Nobody, TestNode.NewKey());
        var payload = _proofs.Payload(node, "register_node", ("public_key", node.PublicKey));
        Refused(Code.SignatureInvalid, await _proofs.SendAsync(Sign(node with { Key = other }, payload)));
    }

    [Fact]
    public async Task Only_admins_set_an_external_id()
    {
        Refused(Code.AdminRequired, await RegisterAsync(_proofs, null, ("external_id", "alice")));
        var answer = Ok(await _admins.AdminAsync("register_node", ("public_key", TestNode.NewKey().PublicKey.ToString()), ("external_id", "alice")));
        var seen = Ok(await _admins.AdminAsync("get_node", ("node_id", answer.Number("node_id"))));
        Assert.Equal("alice", seen.Text("external_id"));
    }

    [Fact]
    public async Task A_stock_registration_of_a_known_key_is_a_query()
    {
        var node = await _admins.RegisterAsync();
        var request = Fields("register", ("public_key", node.PublicKey), ("listen_addr", "192.0.2.9:4000"));
        var before = _host.Replica.State.Revision;
        for (var i = 0; i <= RegistryOptions.RegistrationsPerMinuteMax; i++)
        {
            var answer = Ok(await _stock.SendAsync(request, Remote));
            var address = new NodeAddress(NetworkId.Backbone, node.Id);
            Assert.Equal(
                $$"""{"type":"register_ok","revision":{{before}},"node_id":{{node.Id}},"network_id":0,"address":"{{address}}","public_key":"{{node.PublicKey}}"}""",
                answer.Fields.GetRawText());
            Assert.False(_stock.Last.HasShownCredential);
        }

        Assert.Equal(before, _host.Replica.State.Revision);

        // Known keys did not count towards the limit of new ones.
        Ok(await RegisterStockAsync(TestNode.NewKey(), Remote with { IsEncrypted = true }));
        Refused(Code.TlsRequired, await RegisterStockAsync(node.Key, Remote));
        Ok(await RegisterStockAsync(node.Key, Remote with { IsEncrypted = true }));
        request["signature"] = "wrong";
        Refused(Code.SignatureInvalid, await _stock.SendAsync(request));
    }

    [Fact]
    public async Task An_unsigned_malformed_key_keeps_its_code_and_is_called_invalid()
    {
        var answer = await _stock.SendAsync(Fields("register", ("public_key", "no key")));
        Assert.Equal((Code.SignatureRequired, "signature required: public key invalid"), (answer.Code, answer.Fields.GetProperty("error").GetString()));
    }

    [Fact]
    public async Task Only_a_present_key_is_known()
    {
        var node = await _admins.RegisterAsync();
        using var next = TestNode.NewKey();
        var proof = next.SignText(SignedText.RotateNodeKey(ReplicaHost.ClusterId, node.Id, next.PublicKey.ToString()));
        Ok(await _admins.SignedAsync(node, "rotate_node_key", ("node_id", node.Id), ("public_key", next.PublicKey.ToString()), ("new_key_proof", proof)));
        Refused(Code.SignatureRequired, await _stock.SendAsync(Fields("register", ("public_key", node.PublicKey))));
        Refused(Code.KeyInUse, await RegisterStockAsync(node.Key));
        Assert.Equal((ulong)node.Id.Value, Ok(await _stock.SendAsync(Fields("register", ("public_key", next.PublicKey.ToString())))).Number("node_id"));
        Ok(await _admins.AdminAsync("deregister_node", ("node_id", node.Id)));
        Refused(Code.SignatureRequired, await _stock.SendAsync(Fields("register", ("public_key", next.PublicKey.ToString()))));
    }

    [Fact]
    public async Task Stock_clients_of_registered_nodes_need_no_open_registration()
    {
        var options = StockOptions.Create();
        options.Registration = RegistrationMode.Admin;
        var closed = _host.Client(options);
        var node = await _admins.RegisterAsync();
        Ok(await closed.SendAsync(Fields("register", ("public_key", node.PublicKey))));
        Refused(Code.AdminRequired, await closed.SendAsync(Fields("register", ("public_key", TestNode.NewKey().PublicKey.ToString()))));
    }

    private Task<Answer> RegisterStockAsync(NodeKey key, RequestSource? source = null)
    {
        var text = key.PublicKey.ToString();
        return _stock.SendAsync(Fields("register", ("public_key", text), ("signature", key.SignText(SignedText.Register("", text)))), source);
    }

    private static Task<Answer> RegisterAsync(RegistryClient client, RequestSource? source = null, params (string Name, object? Value)[] more)
    {
        var node = new TestNode(NodeId.Nobody, TestNode.NewKey());
        return client.SendAsync(Sign(node, client.Payload(node, "register_node", [("public_key", node.PublicKey), .. more])), source);
    }
}
