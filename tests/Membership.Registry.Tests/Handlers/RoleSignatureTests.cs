using System.Net;
using System.Text.Json.Nodes;
using Membership.Protocol.Answers;
using Membership.Protocol.Signing;
using Membership.Registry.Admission;
using Membership.Registry.Tests.Endpoint;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>The legacy signatures with which stock clients use the role of a node in a network.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class RoleSignatureTests(SharedReplica shared)
{
    private const string Policy = """{"version":1,"rules":[{"name":"a"}]}""";

    private static readonly string[] Tags = ["b", "a", "b"];
    private static readonly uint[] Ports = [443, 80, 443];

    private readonly RegistryClient _off = shared.Host.Client();
    private readonly RegistryClient _on = shared.Host.Client(new() { LegacySignatures = true });

    [Fact]
    public async Task An_owner_manages_its_network()
    {
        var (net, owner, member) = await NetworkAsync();
        var guest = await _on.JoinAsync(net.Value);
        var spare = new NetworkId((ushort)await _on.CreateAsync(owner));
        (string Text, JsonObject Request)[] requests =
        [
            (SignedText.RenameNetwork(owner.Id, net, $"lab-{net}"), Of(owner, net, "rename_network", ("name", $"lab-{net}"))),
            (SignedText.PromoteMember(owner.Id, net, member.Id), Of(owner, net, "promote_member", ("target_node_id", member.Id))),
            (SignedText.DemoteMember(owner.Id, net, member.Id), Of(owner, net, "demote_member", ("target_node_id", member.Id))),
            (SignedText.SetMemberTags(owner.Id, net, member.Id, Tags),
                Of(owner, net, "set_member_tags", ("target_node_id", member.Id), ("tags", Tags))),
            (SignedText.SetNetworkPolicy(owner.Id, net, 9, Ports, "d"),
                Of(owner, net, "set_network_policy", ("max_members", 9), ("allowed_ports", Ports), ("description", "d"))),
            (SignedText.SetNetworkPolicy(owner.Id, net, null, null, ""), Of(owner, net, "set_network_policy", ("description", ""))),
            (SignedText.SetExprPolicy(owner.Id, net, Policy), Of(owner, net, "set_expr_policy", ("expr_policy", JsonNode.Parse(Policy)))),
            (SignedText.SetExprPolicy(owner.Id, net, ""), Of(owner, net, "set_expr_policy", ("expr_policy", ""))),
            (SignedText.KickMember(owner.Id, net, guest.Id), Of(owner, net, "kick_member", ("target_node_id", guest.Id))),
            (SignedText.TransferOwnership(owner.Id, net, member.Id), Of(owner, net, "transfer_ownership", ("new_owner_id", member.Id))),
            (SignedText.DeleteNetwork(owner.Id, spare), Of(owner, spare, "delete_network")),
        ];
        foreach (var (text, request) in requests)
        {
            Refused(Code.LegacyDisabled, await _off.SendAsync(Signed(request, owner, text)));
            Refused(Code.SignatureInvalid, await _on.SendAsync(Signed(request, owner, text + "0")));
            Refused(Code.SignatureInvalid, await _on.SendAsync(Signed(request, member, text)));
            Ok(await _on.SendAsync(Signed(request, owner, text)));
        }
    }

    [Fact]
    public async Task A_signature_alone_gives_no_role()
    {
        var (net, _, member) = await NetworkAsync();
        Refused(Code.RoleRequired, await _on.SendAsync(Signed(
            Of(member, net, "rename_network", ("name", "taken-over")), member, SignedText.RenameNetwork(member.Id, net, "taken-over"))));
    }

    [Fact]
    public async Task A_valid_signature_over_invalid_values_leads_to_their_code()
    {
        var (net, owner, member) = await NetworkAsync();
        var ports = Enumerable.Range(1, 1024).Select(port => (uint)port).ToArray();
        var tags = ports.Select(port => $"t{port}").ToArray();
        Refused(Code.PolicyInvalid, await _on.SendAsync(Signed(
            Of(owner, net, "set_network_policy", ("allowed_ports", ports)), owner, SignedText.SetNetworkPolicy(owner.Id, net, null, ports, null))));
        Refused(Code.TooManyTags, await _on.SendAsync(Signed(
            Of(owner, net, "set_member_tags", ("target_node_id", member.Id), ("tags", tags)),
            owner,
            SignedText.SetMemberTags(owner.Id, net, member.Id, tags))));
        Refused(Code.ExprPolicyInvalid, await _on.SendAsync(Signed(
            Of(owner, net, "set_expr_policy", ("expr_policy", "nonsense")), owner, SignedText.SetExprPolicy(owner.Id, net, "nonsense"))));
    }

    [Fact]
    public async Task A_valid_token_beside_the_signature_counts()
    {
        // Stock clients of an admin sign with the key of their own node, which may have no role in the network.
        var (net, _, member) = await NetworkAsync(("join_rule", "invite"), ("network_admin_token", "net"));
        var stranger = await _on.RegisterAsync();
        foreach (var token in new[] { AdminToken, "net" })
        {
            var rename = Of(stranger, net, "rename_network", ("name", $"lab-{net}"), ("admin_token", token));
            Ok(await _on.SendAsync(Signed(rename, stranger, SignedText.RenameNetwork(stranger.Id, net, $"lab-{net}"))));
        }

        var invite = Fields(
            "invite_to_network", ("network_id", net.Value), ("inviter_id", member.Id), ("target_node_id", stranger.Id), ("admin_token", "net"));
        Ok(await _on.SendAsync(Signed(invite, member, SignedText.Invite(member.Id, net, stranger.Id))));
    }

    [Fact]
    public async Task A_wrong_token_beside_the_signature_is_a_failed_guess()
    {
        var (net, owner, _) = await NetworkAsync();
        using var budgets = new Budgets(new() { EndPoint = TestServer.Loopback, FailedCredentialsPerMinute = 1 }, new FakeTimeProvider());
        var source = new RequestSource(IPAddress.Loopback, IsEncrypted: false) { BudgetsOfPort = budgets };
        var rename = Of(owner, net, "rename_network", ("name", $"lab-{net}"));
        foreach (var (token, isGuess) in new[] { ("", false), ("guess", true) })
        {
            rename["admin_token"] = token;
            for (var i = 0; i < 3; i++)
                Ok(await _on.SendAsync(Signed(rename, owner, SignedText.RenameNetwork(owner.Id, net, $"lab-{net}")), source));
            Assert.Equal(!isGuess, budgets.Tokens.MayCheckAtOnce(IPAddress.Loopback));
        }
    }

    [Fact]
    public async Task A_recorded_request_works_again_until_the_node_replaces_its_key()
    {
        var (net, owner, member) = await NetworkAsync();
        var recorded = Signed(
            Of(owner, net, "promote_member", ("target_node_id", member.Id)), owner, SignedText.PromoteMember(owner.Id, net, member.Id));
        Ok(await _on.SendAsync(recorded));
        Refused(Code.AlreadyAdmin, await _on.SendAsync(recorded));
        Ok(await _on.SignedAsync(owner, "demote_member", ("network_id", net.Value), ("target_node_id", member.Id)));
        Ok(await _on.SendAsync(recorded));

        using var next = TestNode.NewKey();
        var proof = next.SignText(SignedText.RotateNodeKey(ReplicaHost.ClusterId, owner.Id, next.PublicKey.ToString()));
        Ok(await _on.SignedAsync(
            owner, "rotate_node_key", ("node_id", owner.Id), ("public_key", next.PublicKey.ToString()), ("new_key_proof", proof)));
        Refused(Code.SignatureInvalid, await _on.SendAsync(recorded));
    }

    private static JsonObject Of(TestNode node, NetworkId net, string type, params (string Name, object? Value)[] fields) =>
        Fields(type, [("node_id", node.Id), ("network_id", net.Value), .. fields]);

    private static JsonObject Signed(JsonObject request, TestNode signer, string text)
    {
        request["signature"] = signer.Key.SignText(text);
        return request;
    }

    private async Task<(NetworkId Net, TestNode Owner, TestNode Member)> NetworkAsync(params (string Name, object? Value)[] fields)
    {
        var owner = await _on.RegisterAsync();
        var net = await _on.CreateAsync(owner, ("enterprise", true));
        var member = await _on.JoinAsync(net);
        foreach (var (name, value) in fields) Ok(await _on.SignedAsync(owner, $"set_{name}", ("network_id", net), (name, value)));
        return (new((ushort)net), owner, member);
    }
}
