using Membership.Client;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>The client within the process of a replica.</summary>
[Collection(SharedReplicaCollection.Name)]
public sealed class EmbeddedTests(SharedReplica shared)
{
    [Fact]
    public async Task An_actor_for_a_node_means_its_current_key()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Embedded);
        var node = await at.RegisterAsync();
        (await at.As(node).RotateNodeKeyAsync(node.Id, TestNode.NewKey())).Require();

        Assert.Equal(Code.Ok, (await at.As(node).SetTaskExecAsync(node.Id, true)).Code);
        Assert.Equal(2U, (await at.As(node).GetNodeAsync(node.Id)).Require().KeyVersion);
        Assert.Equal(Code.StaleCredential, (await at.Admin.As(Actor.ForNode(node.Id, 1)).SetTaskExecAsync(node.Id, false)).Code);
        Assert.Equal(Code.UnknownSigner, (await at.Admin.As(Actor.ForNode(new(9_999_999))).SetTaskExecAsync(node.Id, false)).Code);
    }

    [Fact]
    public async Task Other_identities_do_not_inherit_the_rights_of_the_process()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Embedded);
        var (network, _) = await at.CreateAsync();

        Assert.Equal(Code.SignatureRequired, (await at.Admin.As(ClientIdentity.Anonymous).DeleteNetworkAsync(network)).Code);
        Assert.Equal(Code.AdminTokenInvalid, (await at.Admin.As(ClientIdentity.AdminToken("a guess")).DeleteNetworkAsync(network)).Code);
        Assert.Throws<ArgumentException>(() => at.Admin.As(default(Actor)));
    }

    [Fact]
    public async Task A_remote_client_refuses_an_actor()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Remote);
        Assert.Throws<ArgumentException>(() => at.Admin.As(Actor.Admin()));
    }

    [Fact]
    public async Task A_watch_receives_a_later_change_and_ends_with_its_token()
    {
        await using var at = await Entrance.OpenAsync(shared.Host, Way.Embedded);
        var (network, _) = await at.CreateAsync();
        using var stop = new CancellationTokenSource();
        await using var watch = at.Admin.WatchAsync(shared.Host.Replica.State.Revision + 1, new() { Network = network }, stop.Token).GetAsyncEnumerator();
        var next = watch.MoveNextAsync();

        (await at.Admin.RenameNetworkAsync(network, Entrance.NewName())).Require();

        Assert.True(await next);
        Assert.Equal("network.renamed", Assert.IsType<WatchedEvent>(watch.Current).Action);
        var last = watch.MoveNextAsync().AsTask();
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => last);
    }

    [Fact]
    public async Task The_handlers_count_the_requests_of_a_network()
    {
        var client = shared.Host.Client();
        var network = new NetworkId((ushort)await client.CreateAsync(await client.RegisterAsync()));
        await using var embedded = client.Handlers.CreateClient();

        Assert.All(await Task.WhenAll(embedded.GetNetworkAsync(network), embedded.GetNetworkAsync(network)), outcome => outcome.Require());

        Assert.Equal(2, client.Handlers.CountRequests(network));
    }

    [Fact]
    public void The_interface_has_every_method_except_those_for_the_cluster()
    {
        var missing = typeof(MembershipClient).GetMethods().Select(method => method.Name).Where(name => name.EndsWith("Async", StringComparison.Ordinal))
            .Except(typeof(IMembership).GetMethods().Select(method => method.Name));
        Assert.Equal(
            [
                "AddReaderAsync", "AddReplicaAsync", "ConfirmClusterTimeAsync", "CorrectClusterTimeAsync", "DisposeAsync", "GetClusterStatusAsync",
                "ReadSnapshotAsync", "RemoveReplicaAsync", "TransferLeadershipAsync",
            ],
            missing.Order(StringComparer.Ordinal));
    }
}
