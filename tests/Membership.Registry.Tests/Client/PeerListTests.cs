using System.Collections.Immutable;
using System.Net;
using System.Runtime.CompilerServices;
using System.Threading.Channels;
using Membership.Client;
using Membership.Queries;
using Membership.Registry.Tests.Handlers;

namespace Membership.Registry.Tests.Client;

/// <summary>The reaction of a list of peers to each failure, and the differences that it reports.</summary>
[Trait("Category", "Extended")]
public sealed class PeerListTests
{
    private static readonly Code[] EndsOfAccess = [Code.NodeNotFound, Code.UnknownSigner, Code.NotAMember, Code.NetworkNotFound, Code.StaleCredential];
    private static readonly TimeSpan Step = TimeSpan.FromMilliseconds(100);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Only_a_removal_empties_the_list_and_other_refusals_are_retried()
    {
        await Task.WhenAll(Enum.GetValues<Code>().Where(code => code != Code.Ok).Select(async code =>
        {
            var (registry, time) = (new ScriptedPeers(), new FakeTimeProvider());
            await using var list = await registry.StartAsync(time);
            registry.Send(code);
            await Wait.UntilAsync(() => (list.Failure as MembershipRequestException)?.Code == code, $"the refusal {code}");
            Assert.Equal((code, EndsOfAccess.Contains(code)), (code, list.Current.IsEmpty));
            if (EndsOfAccess.Contains(code)) return;

            registry.Send(new PeerUpdate(2, IsReset: false, [PeerOf(2)], [], "second"));
            await time.RunUntilAsync(() => list.Failure is null, Step, "the next attempt");
            Assert.Equal((2, "first"), (list.Current.Count, registry.Cursors[^1]));
        }));
    }

    [Fact]
    public async Task The_pauses_grow_and_begin_anew_after_a_success()
    {
        var (registry, pauses) = (new ScriptedPeers(), new InstantTime());
        await using var list = await registry.StartAsync(pauses);
        for (var i = 0; i < 10; i++) registry.Send(Code.RequestFromFuture);
        registry.Send(new PeerUpdate(2, IsReset: false, [], [], "second"));
        registry.Send(Code.Unavailable);
        await Wait.UntilAsync(() => pauses.Asked.Count == 11, "all pauses");

        double[] longest = [0.25, 0.5, 1, 2, 4, 8, 10, 10, 10, 10, 0.25];
        Assert.All(pauses.Asked.Zip(longest), pause => Assert.InRange(pause.First.TotalSeconds, pause.Second / 2, pause.Second));
        Assert.True(pauses.Asked.Take(6..10).Distinct().Count() > 1);
    }

    [Fact]
    public void The_difference_from_any_earlier_list_is_that_of_the_whole_lists()
    {
        var (random, lists) = (new Random(Seed.Value), new List<PeerHistory> { PeerHistory.Empty });
        for (var i = 0; i < 400; i++)
        {
            var count = random.Next(20) == 0 ? 400 : random.Next(4);
            var ids = Enumerable.Range(0, count).Select(_ => (uint)random.Next(1, 500)).Distinct().Order().ToLookup(_ => random.Next(3) > 0);
            ImmutableArray<Peer> peers = [.. ids[true].Select(id => PeerOf(id, $"t{random.Next(2)}"))];
            var update = new PeerUpdate(0, IsReset: random.Next(60) == 0, peers, [.. ids[false].Select(id => new NodeId(id))], "");
            var (earlier, now) = (lists[^random.Next(1, Math.Min(lists.Count, 30) + 1)], lists[^1].After(update));
            Assert.Equal(update.ApplyTo(lists[^1].Current), now.Current);
            lists.Add(now);

            var changes = now.Since(earlier);
            Assert.Equal(now.Current.Values.Where(peer => !earlier.Current.ContainsKey(peer.Node)), changes.Added);
            Assert.Equal(now.Current.Values.Where(peer => earlier.Current.TryGetValue(peer.Node, out var old) && old != peer), changes.Changed);
            Assert.Equal(earlier.Current.Values.Where(peer => !now.Current.ContainsKey(peer.Node)), changes.Removed);
        }
    }

    [Fact]
    public void A_change_does_not_cost_the_whole_list()
    {
        var list = PeerHistory.Empty.With(Enumerable.Range(1, 20_000).Select(id => PeerOf((uint)id)));
        var (update, before) = (new PeerUpdate(2, IsReset: false, [PeerOf(7, "web")], [], ""), GC.GetAllocatedBytesForCurrentThread());

        Assert.Single(list.After(update).Since(list).Changed);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 40_000);
    }

    // To a client, a restored cluster has the same nodes at the same address under another id.
    [Fact]
    public async Task A_list_keeps_its_peers_at_an_unrelated_cluster_and_continues_at_a_restored_one()
    {
        await using ReplicaHost first = await StartAsync("one"), unrelated = await StartAsync("other"), restored = await StartAsync("two");
        var (key, address) = (TestNode.NewKey(), LoopbackPorts.Take(1)[0]);
        await FillAsync(first, key.PublicKey, peers: 1);
        var admin = await FillAsync(restored, key.PublicKey, peers: 2);
        var options = new MembershipClientOptions { Cluster = "one", Replicas = [new("127.0.0.1", address.Port)], LearnsReplicas = false };
        await using var client = new MembershipClient(options, ClientIdentity.Node(new(1), key));
        var server = await ServeAsync(first, address.Port);
        await using var list = await PeerList.StartAsync(client, new(new(1)), _time, default);

        await server.DisposeAsync();
        server = await ServeAsync(unrelated, address.Port);
        await _time.RunUntilAsync(() => list.Failure is MembershipRequestException { Code: Code.UnknownSigner }, Step, "the unrelated cluster");
        Assert.Single(list.Current);

        await server.DisposeAsync();
        await using var last = await ServeAsync(restored, address.Port);
        await _time.RunUntilAsync(() => list is { Failure: null, Current.Count: 2 }, Step, "the restored cluster");
        (await admin.DeregisterNodeAsync(new(1))).Require();
        await Wait.UntilAsync(() => list.Current.IsEmpty, "the end of the access");

        static Task<ReplicaHost> StartAsync(string cluster) => ReplicaHost.StartAsync(configure: options => options.ClusterId = cluster);
    }

    // The new registry has the same cluster id and the same admin token. It lacks the node, or has given its id to another machine.
    [Theory]
    [InlineData(false, false)]
    [InlineData(false, true)]
    [InlineData(true, false)]
    [InlineData(true, true)]
    public async Task A_list_keeps_its_peers_at_a_registry_that_was_founded_anew_until_its_data_returns(bool isAdmin, bool isIdTaken)
    {
        await using var own = await ReplicaHost.StartAsync();
        var (key, address) = (TestNode.NewKey(), LoopbackPorts.Take(1)[0]);
        var admin = await FillAsync(own, key.PublicKey, peers: 1);
        var options = new MembershipClientOptions { Cluster = ReplicaHost.ClusterId, Replicas = [new("127.0.0.1", address.Port)], LearnsReplicas = false };
        var identity = isAdmin ? ClientIdentity.AdminToken(RegistryClient.AdminToken) : ClientIdentity.Node(new(1), key);
        await using var client = new MembershipClient(options, identity);
        var server = await ServeAsync(own, address.Port);
        await using var list = await PeerList.StartAsync(client, new(new(1)), _time, default);
        var cursor = (await client.WatchPeersAsync(new(new(1))).FirstAsync()).Cursor;
        await using var mistaken = await ReplicaHost.StartAsync();
        if (isIdTaken) await FillAsync(mistaken, TestNode.NewKey().PublicKey, peers: 3);

        await server.DisposeAsync();
        server = await ServeAsync(mistaken, address.Port);
        await _time.RunUntilAsync(() => list.Failure is MembershipRequestException { Code: Code.WrongCluster }, Step, "the refusal");
        var refusal = list.Failure;
        await _time.RunUntilAsync(() => list.Failure != refusal, Step, "the next refusal");
        Assert.Single(list.Current);
        var thrown = await Assert.ThrowsAsync<MembershipRequestException>(async () => await client.WatchPeersAsync(new(new(1)), cursor).FirstAsync());
        Assert.Equal((Code.WrongCluster, null), (thrown.Code, thrown.Field));

        // The node that signs is removed before its list has resumed.
        await server.DisposeAsync();
        (await admin.DeregisterNodeAsync(new(isAdmin ? 2u : 1u))).Require();
        await using var last = await ServeAsync(own, address.Port);
        await _time.RunUntilAsync(() => list.Current.IsEmpty, Step, "the removal");
        Assert.Equal(isAdmin ? null : Code.UnknownSigner, (list.Failure as MembershipRequestException)?.Code);
    }

    private static async Task<IMembership> FillAsync(ReplicaHost host, PublicKey first, int peers)
    {
        var (filler, change) = (new RegistryHandlers(host.Replica, new(), host.Secret).CreateClient(), new Transaction());
        var network = change.CreateNetwork(new() { Creator = change.RegisterNode(first), Name = "ops", JoinRule = JoinRule.Open });
        for (var i = 0; i < peers; i++) change.JoinNetwork(change.RegisterNode(TestNode.NewKey().PublicKey), network);
        (await filler.RunTransactionAsync(change)).Require();
        return filler;
    }

    private static async Task<RegistryServer> ServeAsync(ReplicaHost host, int port)
    {
        var handlers = new RegistryHandlers(host.Replica, new() { AdminTokens = { RegistryClient.AdminToken } }, host.Secret);
        var served = new RegistryServer(handlers, new() { EndPoint = new(IPAddress.Loopback, port) });
        await served.StartAsync();
        return served;
    }

    private static Peer PeerOf(uint id, string tag = "") => new(new(id), default, [new(new(1), Role.Member, [tag])], []);

    /// <summary>Notes each pause, and ends it at once.</summary>
    private sealed class InstantTime : TimeProvider
    {
        public System.Collections.Concurrent.ConcurrentQueue<TimeSpan> Asked { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Asked.Enqueue(dueTime);
            return base.CreateTimer(callback, state, TimeSpan.Zero, period);
        }
    }

    /// <summary>A registry whose streams have the items and the refusals that the test sends.</summary>
    private sealed class ScriptedPeers() : ForwardingMembership(MembershipClient.InProcess("unused", TimeProvider.System, (_, _, _) => default))
    {
        private readonly Channel<object> _script = Channel.CreateUnbounded<object>();

        public List<string?> Cursors { get; } = [];

        public void Send(object item) => _script.Writer.TryWrite(item);

        public Task<PeerList> StartAsync(TimeProvider time)
        {
            Send(new PeerUpdate(1, IsReset: true, [PeerOf(1)], [], "first"));
            return PeerList.StartAsync(this, new(new(9)), time, default);
        }

        public override async IAsyncEnumerable<PeerUpdate> WatchPeersAsync(
            PeerSelection selection, string? cursor = null, [EnumeratorCancellation] CancellationToken cancel = default)
        {
            Cursors.Add(cursor);
            await foreach (var item in _script.Reader.ReadAllAsync(cancel))
                yield return item as PeerUpdate ?? ClientOutcome.Rejected<PeerUpdate>((Code)item).Require();
        }

        protected override IMembership Wrap(IMembership other) => this;
    }
}
