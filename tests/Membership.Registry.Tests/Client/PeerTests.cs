using Membership.Client;
using Membership.Queries;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>The peers of a node, embedded and remote. Each change has one update, because the test reads it before the next change.</summary>
[Collection(SharedReplicaCollection.Name)]
[Trait("Category", "Extended")]
public sealed class PeerTests(SharedReplica shared)
{
    public static TheoryData<Way> Ways => [Way.Embedded, Way.Remote];

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_stream_reports_each_change_of_a_peer_and_nothing_else(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var ((network, owner), (other, stranger), name) = (await at.CreateAsync(), await at.CreateAsync(), await DeclareAsync(at));
        var peer = await at.RegisterAsync();
        await using var updates = at.As(owner).WatchPeersAsync(new(owner.Id) { Values = [name] }).GetAsyncEnumerator();
        Assert.True(await NextAsync(updates) is { IsReset: true, Peers: [] });

        var joined = await at.As(peer).JoinNetworkAsync(peer.Id, network);
        var added = await NextAsync(updates);
        Assert.Equal((true, false), (added.Revision >= joined.Revision, added.IsReset));
        Assert.Equal(new(peer.Id, peer.Key.PublicKey, [new(network, Role.Member, [])], []), Assert.Single(added.Peers));

        (await at.As(stranger).SetValueAsync(stranger.Id, name, "hidden")).Require();
        (await at.Admin.SetValueAsync(peer.Id, "not-selected", "hidden")).Require();
        (await at.Admin.JoinNetworkAsync(peer.Id, other)).Require();
        (await at.Admin.RunTransactionAsync(new Transaction().SetValue(peer.Id, name, "here").SetMemberTags(network, peer.Id, ["web"]))).Require();
        var changed = Assert.Single((await NextAsync(updates)).Peers);
        Assert.Equal(("here", "web"), (changed.ValueOf(name).ToString(), Assert.Single(changed.Networks).Tags[0]));
        Assert.Equal(Code.NodeNotFound, (await at.As(owner).GetValueAsync(stranger.Id, name)).Code);
        Assert.Equal((true, false), ((await at.As(owner).ArePeersAsync(owner.Id, peer.Id)).Require(), (await at.Admin.ArePeersAsync(owner.Id, stranger.Id)).Require()));

        var key = TestNode.NewKey();
        (await at.Admin.RotateNodeKeyAsync(peer.Id, key)).Require();
        Assert.Equal(key.PublicKey, Assert.Single((await NextAsync(updates)).Peers).PublicKey);

        // An actor outlasts the key of its node.
        var waiting = NextAsync(updates);
        if (way == Way.Embedded) (await at.Admin.RotateNodeKeyAsync(owner.Id, TestNode.NewKey())).Require();
        (await at.Admin.KickMemberAsync(network, peer.Id)).Require();
        Assert.Equal(peer.Id, Assert.Single((await waiting).Removed));
        Assert.Equal(Code.NodeNotFound, (await at.As(owner).GetValueAsync(peer.Id, name)).Code);

        // The cursor continues at other handlers, with the changes merged.
        await using var second = await Entrance.OpenAsync(shared.Host, way);
        var resumed = await second.Admin.WatchPeersAsync(new(owner.Id) { Values = [name] }, added.Cursor).FirstAsync();
        Assert.True(resumed is { IsReset: false, Peers: [], Removed: [_] });
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_list_becomes_empty_when_the_access_ends(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        await EndsAsync(node => at.Admin.KickMemberAsync(network, node), Code.NotAMember);
        await EndsAsync(node => at.Admin.RotateNodeKeyAsync(node, TestNode.NewKey()), Code.StaleCredential);
        await EndsAsync(node => at.Admin.DeregisterNodeAsync(node), Code.StaleCredential, Code.UnknownSigner);
        await EndsAsync(_ => at.Admin.DeleteNetworkAsync(network), Code.NotAMember);

        async Task EndsAsync<T>(Func<NodeId, Task<ClientOutcome<T>>> change, params Code?[] codes)
        {
            var node = await at.RegisterAsync();
            (await at.Admin.JoinNetworkAsync(node.Id, network)).Require();
            await using var list = await PeerList.StartAsync(at.Admin.As(ClientIdentity.Node(node.Id, node.Key)), new(node.Id) { Network = network });
            await using var changes = list.ReadChangesAsync().GetAsyncEnumerator();
            Assert.Equal(owner.Id, (await NextAsync(changes)).Added[0].Node);

            (await change(node.Id)).Require();

            Assert.Equal(owner.Id, (await NextAsync(changes)).Removed[0].Node);
            Assert.Contains((await Assert.ThrowsAsync<MembershipRequestException>(() => NextAsync(changes))).Code, codes);
            Assert.Empty(list.Current);
        }
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task Large_and_deep_values_of_peers_fit_into_pages(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var (network, owner) = await at.CreateAsync();
        string[] names = [.. new[] { await DeclareAsync(at), await DeclareAsync(at), await DeclareAsync(at), await DeclareAsync(at) }.Order(StringComparer.Ordinal)];
        for (var i = 0; i < 5; i++)
        {
            var node = (await at.RegisterAsync()).Id;
            (await at.Admin.JoinNetworkAsync(node, network)).Require();
            (await at.Admin.SetValueAsync(node, names[0], ValueContent.FromJson(new string('[', 28) + new string(']', 28)))).Require();
            foreach (var name in names[1..]) (await at.Admin.SetValueAsync(node, name, new string('\u0001', 65_536))).Require();
        }

        var selection = new PeerSelection(owner.Id) { Values = [.. names] };
        var all = (await at.As(owner).GetPeersAsync(selection)).Require();

        Assert.Equal(5, all.Count(peer => peer is { IsTruncated: true, Values.Length: 3 }));
        Assert.Equal(all[..2], (await at.Admin.ListPeersAsync(selection, new() { Limit = 5 })).Require().Items.AsEnumerable());
        Assert.Equal(all, (await at.Admin.ListPeersAsync(selection)).Require().Items.AsEnumerable());
        Assert.Equal(all, (await at.As(owner).WatchPeersAsync(selection).FirstAsync()).Peers.AsEnumerable());
    }

    [Theory]
    [MemberData(nameof(Ways))]
    public async Task A_wrong_request_is_refused_at_once(Way way)
    {
        await using var at = await Entrance.OpenAsync(shared.Host, way);
        var ((_, owner), (other, stranger), quiet) = (await at.CreateAsync(), await at.CreateAsync(), Entrance.NewName());
        (await at.Admin.DeclareValueAsync(new(quiet) { Quiet = true })).Require();

        Assert.Equal((Code.NotAuthorized, null), await RefusalAsync(new(stranger.Id)));
        Assert.Equal((Code.NotAMember, null), await RefusalAsync(new(owner.Id) { Network = other }));
        Assert.Equal((Code.NotAMember, null), await RefusalAsync(new(owner.Id) { Network = NetworkId.Backbone }));
        Assert.Equal((Code.InvalidArgument, "cursor"), await RefusalAsync(new(owner.Id), "seven"));
        Assert.Equal((Code.InvalidArgument, "value_names"), await RefusalAsync(new(owner.Id) { Values = [quiet] }));
        Assert.Equal((Code.InvalidArgument, "value_names"), await RefusalAsync(new(owner.Id) { Values = ["Upper"] }));
        Assert.Equal((Code.InvalidArgument, "value_names"), await RefusalAsync(new(owner.Id) { Values = [.. Enumerable.Repeat("a", 17)] }));
        await Assert.ThrowsAsync<MembershipRequestException>(() => PeerList.StartAsync(at.Admin, new(NodeId.Nobody)));

        async Task<(Code?, string?)> RefusalAsync(PeerSelection selection, string? cursor = null) =>
            await Assert.ThrowsAsync<MembershipRequestException>(async () => await at.As(owner).WatchPeersAsync(selection, cursor).FirstAsync()) is var e ? (e.Code, e.Field) : default;
    }

    [Fact]
    public async Task A_cursor_that_is_made_up_or_lost_gets_a_new_list()
    {
        await using var host = await ReplicaHost.StartAsync(configure: options => options.WatchEventsMax = 4);
        await using var at = await Entrance.OpenAsync(host, Way.Embedded);
        var ((network, owner), former, node) = (await at.CreateAsync(), await at.RegisterAsync(), await at.RegisterAsync());
        var before = (await at.Admin.JoinNetworkAsync(former.Id, network)).Revision;
        (await at.Admin.LeaveNetworkAsync(former.Id, network)).Require();
        (await at.Admin.JoinNetworkAsync(node.Id, network)).Require();
        var cursor = (await at.As(node).WatchPeersAsync(new(node.Id)).FirstAsync()).Cursor;

        await IsNewListAsync(At(before));
        await IsNewListAsync(At(ulong.MaxValue));
        for (var i = 0; i < 5; i++) await at.RegisterAsync();
        await IsNewListAsync(cursor);

        async Task IsNewListAsync(string shown) =>
            Assert.True(await at.As(node).WatchPeersAsync(new(node.Id), shown).FirstAsync() is { IsReset: true, Removed: [], Peers: [var only] } && only.Node == owner.Id);

        // The revision has six bytes, after the first four.
        string At(ulong revision)
        {
            var bytes = System.Buffers.Text.Base64Url.DecodeFromChars(cursor);
            for (var i = 0; i < 6; i++) bytes[9 - i] = (byte)(revision >> (8 * i));
            return System.Buffers.Text.Base64Url.EncodeToString(bytes);
        }
    }

    [Fact]
    public async Task A_member_whose_date_has_passed_is_gone_before_an_entry_removes_it()
    {
        await using var host = await ReplicaHost.StartAsync();
        await using var at = await Entrance.OpenAsync(host, Way.Embedded);
        await Wait.UntilAsync(() => host.Replica.Status is var status && status.StateVersion == status.NewestStateVersion, "the state version");
        var ((network, owner), guest) = (await at.CreateAsync(), await at.RegisterAsync());
        (await at.Admin.JoinNetworkAsync(guest.Id, network)).Require();
        (await at.Admin.SetMemberExpiryAsync(network, guest.Id, TimeSpan.FromDays(1))).Require();
        var first = await at.Admin.WatchPeersAsync(new(owner.Id)).FirstAsync();

        // After such a gap, the cluster holds the expired records, and no event reports them.
        host.Time.Advance(TimeSpan.FromDays(2));

        Assert.Empty((await at.Admin.GetPeersAsync(new(owner.Id), QueryOptions.Stale)).Require());
        Assert.False((await at.Admin.ArePeersAsync(owner.Id, guest.Id, QueryOptions.Stale)).Require());
        Assert.Equal(guest.Id, Assert.Single((await at.Admin.WatchPeersAsync(new(owner.Id), first.Cursor).FirstAsync()).Removed));
    }

    [Fact]
    public async Task A_new_node_signs_at_a_follower_and_continues_at_a_reader()
    {
        await using var cluster = await Testing.MembershipTestCluster.StartAsync();
        var (reader, nodes) = (await cluster.AddReaderAsync(), await cluster.AddNodesAsync(2));
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = nodes[0], Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        var identity = ClientIdentity.Node(nodes[0], nodes[0].Key);
        await Wait.UntilAsync(() => cluster.Leader.Replica.State.FoundingId != 0, "the founding id, which a cursor covers");
        var first = await cluster.Followers[0].Client.As(identity).WatchPeersAsync(new(nodes[0])).FirstAsync();

        (await cluster.Client.JoinNetworkAsync(nodes[1], network)).Require();

        Assert.True(await reader.Client.As(identity).WatchPeersAsync(new(nodes[0]), first.Cursor).FirstAsync() is { IsReset: false, Peers: [_] });
    }

    [Fact]
    public async Task A_remote_list_moves_to_another_replica_and_merges_changes_for_a_slow_reader()
    {
        await using var cluster = await Testing.MembershipTestCluster.StartAsync();
        var nodes = await cluster.AddNodesAsync(4);
        var network = (await cluster.Client.CreateNetworkAsync(new() { Creator = nodes[0], Name = "ops", JoinRule = JoinRule.Open })).Require().Network;
        (await cluster.Client.JoinNetworkAsync(nodes[1], network)).Require();
        await using RegistryServer first = Serve(0), second = Serve(1);
        await Task.WhenAll(first.StartAsync(), second.StartAsync());
        var options = new MembershipClientOptions
        {
            Cluster = cluster.Topology.ClusterId,
            Replicas = [new("127.0.0.1", first.EndPoint.Port), new("127.0.0.1", second.EndPoint.Port)],
            RequestLimit = Wait.Limit,
        };
        await using var client = new MembershipClient(options, ClientIdentity.Node(nodes[0], nodes[0].Key));
        await using var list = await PeerList.StartAsync(client, new(nodes[0]));
        await using var changes = list.ReadChangesAsync().GetAsyncEnumerator();
        Assert.Single((await NextAsync(changes)).Added);

        await cluster.Replicas[first.ConnectionCount > 0 ? 0 : 1].KillAsync();
        foreach (var node in nodes.Skip(2)) (await cluster.Client.JoinNetworkAsync(node, network)).Require();
        (await cluster.Client.LeaveNetworkAsync(nodes[3], network)).Require();
        var last = (await cluster.Client.SetMemberTagsAsync(network, nodes[1], ["web"])).Revision;
        await Wait.UntilAsync(() => list.Revision >= last, "the last change");

        var merged = await NextAsync(changes);
        Assert.Equal((nodes[2].Id, nodes[1].Id, 0), (Assert.Single(merged.Added).Node, Assert.Single(merged.Changed).Node, merged.Removed.Length));

        RegistryServer Serve(int replica) => new(cluster.Replicas[replica].Handlers, new() { EndPoint = new(System.Net.IPAddress.Loopback, 0) });
    }

    private static async Task<T> NextAsync<T>(IAsyncEnumerator<T> items)
    {
        Assert.True(await items.MoveNextAsync().AsTask().WaitAsync(Wait.Limit));
        return items.Current;
    }

    private static async Task<string> DeclareAsync(Entrance at)
    {
        var declaration = new ValueDeclaration(Entrance.NewName()) { Readers = ValueAccess.Peers, Writers = ValueAccess.Holder };
        (await at.Admin.DeclareValueAsync(declaration)).Require();
        Assert.Contains(declaration, (await at.Admin.ListValueDeclarationsAsync()).Require());
        return declaration.Name;
    }
}
