using Membership.Client;
using Membership.Registry.Tests.Web;

namespace Membership.Registry.Tests.TestClusters;

/// <summary>Peer rules, as the clients of a follower see them.</summary>
[Trait("Category", "Extended")]
public sealed class PeerRuleTests
{
    [Fact]
    public async Task Rules_tags_and_suspensions_reach_open_streams()
    {
        await using var mesh = await Mesh.StartAsync(["server", "laptop", "laptop"]);
        var (admin, network) = (mesh.Cluster.Client, mesh.Network);
        var lists = await Task.WhenAll(mesh.Nodes.Select(node => PeerList.StartAsync(mesh.As(node), new(node))));
        var streams = await Task.WhenAll(mesh.Nodes.Select(node => mesh.OpenAsync(node)));
        var copies = mesh.Nodes.Select(_ => new SortedSet<uint>()).ToArray();
        await ExpectAsync("2 3", "1 3", "1 2");

        (await admin.SetPeerRulesAsync(network, Mesh.Rules("laptop:server"))).Require();
        await ExpectAsync("2 3", "1", "1");
        (await admin.SetMemberTagsAsync(network, mesh.Nodes[2], ["server"])).Require();
        await ExpectAsync("2", "1 3", "2");
        (await admin.SetMemberSuspendedAsync(network, mesh.Nodes[2], suspended: true)).Require();
        await ExpectAsync("2", "1", "");
        (await admin.SetMemberSuspendedAsync(network, mesh.Nodes[2], suspended: false)).Require();
        await ExpectAsync("2", "1 3", "2");
        (await admin.SetNodeSuspendedAsync(mesh.Nodes[1], suspended: true)).Require();
        await ExpectAsync("", "", "");
        (await admin.SetPeerRulesAsync(network, PeerRules.Everybody)).Require();
        await ExpectAsync("3", "", "1");
        (await admin.SetNodeSuspendedAsync(mesh.Nodes[1], suspended: false)).Require();
        await ExpectAsync("2 3", "1 3", "1 2");
        (await admin.SetPeerRulesAsync(network, PeerRules.Nobody)).Require();
        await ExpectAsync("", "", "");

        Assert.All(lists, list => Assert.Null(list.Failure));
        foreach (var open in lists.Concat<IAsyncDisposable>(streams)) await open.DisposeAsync();

        async Task ExpectAsync(params string[] expected)
        {
            foreach (var (i, peers) in expected.Index())
            {
                await Wait.UntilAsync(() => string.Join(' ', lists[i].Current.Keys) == peers, $"the peers {peers} of node {i + 1}");
                using var limit = new CancellationTokenSource(Wait.Limit);
                while (string.Join(' ', copies[i]) != peers) await ReadAsync(streams[i], copies[i]).WaitAsync(limit.Token);
            }
        }
    }

    [Fact]
    public async Task Streams_with_the_same_sight_share_their_work()
    {
        await using var mesh = await Mesh.StartAsync(["server", "server", "laptop", "laptop", "laptop", "laptop"]);
        (await mesh.Admin.SetPeerRulesAsync(mesh.Network, Mesh.Rules("laptop:server"))).Require();
        var streams = await Task.WhenAll(mesh.Nodes.Skip(2).Select(node => mesh.OpenAsync(node)));
        foreach (var stream in streams) Assert.Equal("[1,2]", (await stream.NextAsync())["peers"]!.ToJsonString());
        Assert.Equal(2, mesh.Renderings);

        // A laptop's own number gives only that laptop a new list, whose peers are rendered already.
        (await mesh.Admin.AllocateValueAsync(new(mesh.Network, mesh.Nodes[2]), Mesh.Address, 1, 9)).Require();
        Assert.Equal("1", (string?)(await streams[0].NextChangeAsync())["self"]);
        (await mesh.Admin.AllocateValueAsync(new(mesh.Network, mesh.Nodes[1]), Mesh.Address, 1, 9)).Require();
        foreach (var stream in streams)
        {
            var page = await stream.NextChangeAsync();
            Assert.Equal(("[2]", "[]"), (page["peers"]!.ToJsonString(), page["removed"]!.ToJsonString()));
            await stream.DisposeAsync();
        }

        Assert.Equal(2 + 1, mesh.Renderings);
    }

    [Fact]
    public async Task A_watcher_gets_no_hidden_key_as_the_actor_of_an_event()
    {
        await using var mesh = await Mesh.StartAsync(["hub", "server", "laptop"]);
        (await mesh.Admin.SetPeerRulesAsync(mesh.Network, Mesh.Rules("laptop:server"))).Require();
        var joinKey = await mesh.Admin.CreateJoinKeyAsync(mesh.Network, new() { Enrols = true, Tags = ["laptop"] });
        var key = mesh.Cluster.NewKey();
        var machine = (await mesh.Admin.EnrolNodeAsync(key, joinKey.Require().Key)).Require().Node;
        var last = (await mesh.Admin.RenameNetworkAsync(mesh.Network, "renamed")).Revision;

        Assert.Equal([Actor.ForKey(key.PublicKey).ToString()], await ActorsAsync(mesh.As(mesh.Nodes[1])));
        Assert.Equal([$"node:{machine}"], await ActorsAsync(mesh.As(mesh.Nodes[2])));
        Assert.Equal([$"node:{machine}"], await ActorsAsync(mesh.Admin.As(ClientIdentity.Anonymous)));
        var asked = await Task.WhenAll(mesh.Nodes.Select(node => mesh.As(node).GetNodeAsync(machine)));
        Assert.Equal([Code.Ok, Code.Ok, Code.NotAuthorized], asked.Select(outcome => outcome.Code!.Value));

        async Task<List<string>> ActorsAsync(MembershipClient watcher) => await watcher.WatchAsync(joinKey.Revision + 1).OfType<WatchedEvent>()
            .TakeWhile(happened => happened.Revision < last).Select(happened => happened.Actor).Distinct().ToListAsync();
    }

    [Fact]
    public async Task A_watcher_reads_the_present_state_of_a_hidden_or_suspended_node()
    {
        await using var mesh = await Mesh.StartAsync(["server", "laptop", "laptop"], new() { ConfigureReplica = options => options.WatchEventsMax = 4 });
        var rules = Mesh.Rules("laptop:server");
        (await mesh.Admin.SetPeerRulesAsync(mesh.Network, rules)).Require();
        (await mesh.Admin.SetMemberSuspendedAsync(mesh.Network, mesh.Nodes[2], suspended: true)).Require();

        foreach (var watcher in mesh.Nodes)
        {
            var first = await mesh.As(watcher).WatchAsync(1, new() { Node = mesh.Nodes[2], WithValues = true }).FirstAsync();
            var network = Assert.Single(Assert.IsType<PresentState>(first).Networks);
            Assert.Equal(rules, network.Network.PeerRules);
            Assert.True(Assert.Single(network.Members) is { IsSuspended: true, IsNodeSuspended: false, Address.Node.Value: 3 });
        }
    }

    private static async Task ReadAsync(PeerRouteTests.Events stream, SortedSet<uint> peers)
    {
        var page = await stream.NextAsync();
        if (page["reset"] is not null) peers.Clear();
        peers.ExceptWith(page["removed"]!.AsArray().Select(id => (uint)id!));
        peers.UnionWith(page["peers"]!.AsArray().Select(id => (uint)id!));
    }
}
