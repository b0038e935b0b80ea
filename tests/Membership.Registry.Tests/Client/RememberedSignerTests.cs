using System.Security.Cryptography.X509Certificates;
using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>Over TLS, a node signs only its first two queries. The answers are the same as with a signature for each query.</summary>
[Collection(SharedReplicaCollection.Name)]
[Trait("Category", "Extended")]
public sealed class RememberedSignerTests(SharedReplica shared) : IDisposable
{
    private readonly X509Certificate2 _certificate = Clients.MakeCertificate();

    public void Dispose() => _certificate.Dispose();

    // A disposed key cannot sign.
    [Fact]
    public async Task Later_queries_need_no_signature_but_changes_and_certificates_do()
    {
        await using var served = await ServedReplica.StartAsync(shared.Host, _certificate);
        var node = await served.RegisterAsync();
        var client = served.As(node);
        await ProveAsync(client, node);

        node.Key.Dispose();

        (await client.PollInvitesAsync(node.Id)).Require();
        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.GetCertificateAsync(new(1), node.Id));
        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.DeregisterNodeAsync(node.Id));
    }

    [Fact]
    public async Task Without_TLS_each_query_is_signed()
    {
        await using var served = await ServedReplica.StartAsync(shared.Host);
        var node = await served.RegisterAsync();
        var client = served.As(node);
        await ProveAsync(client, node);

        node.Key.Dispose();

        await Assert.ThrowsAsync<ObjectDisposedException>(() => client.PollInvitesAsync(node.Id));
    }

    [Fact]
    public async Task A_replaced_key_and_a_deregistered_node_are_refused_at_once()
    {
        await using var served = await ServedReplica.StartAsync(shared.Host, _certificate);
        var node = await served.RegisterAsync();
        var (former, renewed) = (served.As(node), node with { Key = TestNode.NewKey() });
        var present = served.As(renewed);
        await ProveAsync(former, node);

        (await former.RotateNodeKeyAsync(node.Id, renewed.Key)).Require();
        Assert.Equal(Code.StaleCredential, (await former.PollInvitesAsync(node.Id)).Code);
        await ProveAsync(present, node);
        Assert.Equal(Code.StaleCredential, (await former.PollInvitesAsync(node.Id)).Code);

        (await served.Admin.DeregisterNodeAsync(node.Id)).Require();
        Assert.Equal(Code.UnknownSigner, (await present.PollInvitesAsync(node.Id)).Code);
        Assert.Equal(0, present.RetryCount);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task A_follower_or_reader_remembers_a_signer_until_the_key_is_replaced_elsewhere(bool isReader)
    {
        await using var cluster = await Testing.MembershipTestCluster.StartAsync(3);
        var nodes = await cluster.AddNodesAsync(2);
        var replica = isReader ? await cluster.AddReaderAsync() : cluster.Followers[0];
        await using var served = await ServedReplica.StartAsync(replica, _certificate);
        var (kept, replaced) = (new TestNode(nodes[0].Id, nodes[0].Key), new TestNode(nodes[1].Id, nodes[1].Key));
        var (keptClient, replacedClient) = (served.As(kept), served.As(replaced));
        await ProveAsync(keptClient, kept);
        await ProveAsync(replacedClient, replaced);
        kept.Key.Dispose();

        await replica.CutOffAsync();
        (await nodes[1].Client.RotateNodeKeyAsync(replaced.Id, cluster.NewKey())).Require();
        await cluster.HealAsync();

        Assert.Equal(Code.StaleCredential, (await replacedClient.PollInvitesAsync(replaced.Id)).Code);
        (await keptClient.PollInvitesAsync(kept.Id)).Require();
    }

    [Fact]
    public async Task Nodes_that_share_a_connection_keep_their_own_rights()
    {
        await using var served = await ServedReplica.StartAsync(shared.Host, _certificate);
        TestNode[] nodes = [await served.RegisterAsync(), await served.RegisterAsync()];

        await Task.WhenAll(nodes.Select(async (node, i) =>
        {
            var client = served.As(node);
            for (var turn = 0; turn < 5; turn++)
            {
                (await client.PollInvitesAsync(node.Id)).Require();
                Assert.Equal(Code.NotAuthorized, (await client.PollInvitesAsync(nodes[1 - i].Id)).Code);
            }
        }));

        Assert.Equal(Code.SignatureRequired, (await served.Admin.As(ClientIdentity.Anonymous).PollInvitesAsync(nodes[0].Id)).Code);
    }

    // A replica of an older release ignores the field, and answers as for a caller without a credential.
    [Fact]
    public async Task An_answer_that_does_not_name_the_signer_is_asked_again_with_a_signature()
    {
        var asked = 0;
        await using var replica = ScriptedReplica.Start(
            request => request.Ok($"\"network_id\":7,\"target_node_id\":1001,\"tags\":[\"{++asked}\"]" + (asked == 1 ? ",\"remembered_signer\":1001" : "")), _certificate);
        var options = Clients.Options(replica) with { Tls = new() { Authorities = [_certificate], ServerName = "replica.test" } };
        await using var client = new MembershipClient(options, ClientIdentity.Node(Clients.Alice, Clients.Key));
        (await client.GetMemberTagsAsync(Clients.Ops, Clients.Alice)).Require();

        Assert.Equal("3", Assert.Single((await client.GetMemberTagsAsync(Clients.Ops, Clients.Alice)).Require().Tags));

        Assert.Equal([true, false, true], replica.Requests.Select(request => request.Text.Contains("signatures", StringComparison.Ordinal)));
    }

    private static async Task ProveAsync(MembershipClient client, TestNode node)
    {
        for (var i = 0; i < 2; i++) (await client.PollInvitesAsync(node.Id)).Require();
    }
}
