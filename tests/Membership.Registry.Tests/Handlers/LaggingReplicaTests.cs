using System.Text;
using Membership.Protocol.Requests;
using Membership.Protocol.Signing;
using Membership.Registry.Authentication;
using Membership.Registry.Handling;
using Membership.State;
using Microsoft.Extensions.Logging.Abstractions;
using static Membership.Registry.Tests.Handlers.RegistryClient;

namespace Membership.Registry.Tests.Handlers;

/// <summary>A replica whose state is behind confirms the state before it refuses a credential.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class LaggingReplicaTests(SharedReplica shared)
{
    private readonly ReplicaHost _host = shared.Host;
    private readonly RegistryClient _client = shared.Host.Client();

    [Fact]
    public async Task An_unknown_node_may_be_new()
    {
        var behind = _host.Replica.State;
        var node = await _client.RegisterAsync();
        var request = Read(Sign(node, _client.Payload(node, "poll_invites", ("node_id", node.Id))));
        await JudgeAsync(request, behind, Code.UnknownSigner, Actor.ForNode(node.Id));
        var legacy = Fields("poll_invites", ("node_id", node.Id), ("signature", node.Key.SignText(SignedText.PollInvites(node.Id))));
        await JudgeAsync(Read(legacy.ToJsonString()), behind, Code.UnknownSigner, Actor.ForNode(node.Id));

        // The request also has an admin token. The replica must not use it before it has checked the signature with the newest state.
        legacy["admin_token"] = AdminToken;
        await JudgeAsync(Read(legacy.ToJsonString()), behind, Code.UnknownSigner, Actor.ForNode(node.Id));
    }

    [Fact]
    public async Task An_unknown_key_may_be_the_nodes_new_key()
    {
        var node = await _client.RegisterAsync();
        var behind = _host.Replica.State;
        using var next = TestNode.NewKey();
        var proof = next.SignText(SignedText.RotateNodeKey(ReplicaHost.ClusterId, node.Id, next.PublicKey.ToString()));
        Ok(await _client.SignedAsync(node, "rotate_node_key", ("node_id", node.Id), ("public_key", next.PublicKey.ToString()), ("new_key_proof", proof)));
        var request = Read(Sign(node with { Key = next }, _client.Payload(node, "poll_invites", ("node_id", node.Id))));
        await JudgeAsync(request, behind, Code.SignatureInvalid, Actor.ForNode(node.Id, 2));
    }

    [Fact]
    public async Task An_unknown_network_token_may_be_new()
    {
        var owner = await _client.RegisterAsync();
        var net = await _client.CreateAsync(owner, ("join_rule", "token"), ("token", "first"));
        var behind = _host.Replica.State;
        var set = Ok(await _client.SignedAsync(owner, "set_network_admin_token", ("network_id", net), ("network_admin_token", "net")));
        var request = Read(Fields("delete_network", ("network_id", net), ("admin_token", "net")).ToJsonString());
        await JudgeAsync(request, behind, Code.AdminTokenInvalid, Actor.NetworkAdmin(new((ushort)net), set.Revision));
        Ok(await _client.SignedAsync(owner, "set_join_rule", ("network_id", net), ("join_rule", "token"), ("token", "second")));
        Assert.True(RefusesJoinToken(behind, net, "second"));
        Assert.False(RefusesJoinToken(behind, net, "first"));
        Assert.False(RefusesJoinToken(_host.Replica.State, net, "second"));
        Assert.True(RefusesJoinToken(_host.Replica.State, 65_000, "second"));
    }

    [Fact]
    public async Task A_credential_replaced_during_a_request_is_checked_again()
    {
        var owner = await _client.RegisterAsync();
        var net = await _client.CreateAsync(owner, ("network_admin_token", "net"), ("enterprise", true));
        var (requests, stale, tokens) = (0, 0, 0);
        var first = _host.Replica.State.Revision;
        using var end = new CancellationTokenSource(Wait.Limit);
        int Retried() => (int)(_host.Replica.State.Revision - first) - tokens - requests - stale;

        // Setting the same token again creates a new version, so running requests have the old one.
        while (Retried() == 0)
        {
            end.Token.ThrowIfCancellationRequested();
            var replacing = _client.SignedAsync(owner, "set_network_admin_token", ("network_id", net), ("network_admin_token", "net"));
            var writes = Enumerable.Range(0, 16).Select(_ => _host.Client().SendAsync(
                Fields("set_network_policy", ("network_id", net), ("description", "d"), ("admin_token", "net"))));
            foreach (var answer in await Task.WhenAll([.. writes, replacing]))
            {
                Assert.True(answer.Code is Code.Ok or Code.StaleCredential, answer.ToString());
                if (answer.Code == Code.StaleCredential) stale++;
            }

            (requests, tokens) = (requests + 16, tokens + 1);
        }
    }

    private async Task JudgeAsync(Request request, MembershipState behind, Code refusal, Actor actor)
    {
        var options = new RegistryOptions { LegacySignatures = true, AdminTokens = { AdminToken } };
        var authenticator = new Authenticator(_host.Replica, options, new(options, _host.Secret, TimeProvider.System, NullLogger.Instance));
        var unsure = authenticator.Identify(request, new(behind), isConfirmed: false);
        Assert.Equal((refusal, true, false), (unsure.Code, unsure.DependsOnState, unsure.IsProven));
        Assert.Equal(Identity.Proven(actor), await authenticator.IdentifyConfirmedAsync(request, CancellationToken.None));
    }

    private bool RefusesJoinToken(MembershipState state, int net, string token)
    {
        var inputs = new StateInputs(() => new(state), _host.Secret);
        inputs.MakeProof(new((ushort)net), token);
        return inputs.HasInvalidToken;
    }

    private static Request Read(string json)
    {
        Assert.True(new RequestParser().TryParse(Encoding.UTF8.GetBytes(json), out var request, out _));
        return request;
    }
}
