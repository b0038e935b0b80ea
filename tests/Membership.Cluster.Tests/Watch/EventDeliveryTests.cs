using System.Collections.Immutable;
using Membership.Events;
using Membership.Replication;
using Membership.Replication.Watch;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Watch;

/// <summary>Many consumers that wait for events at the same time.</summary>
[Trait("Category", "Extended")]
public sealed class EventDeliveryTests : IDisposable
{
    private static readonly TimeSpan Long = Wait.Limit;
    private readonly EventRing _ring = new(0, 10_000, long.MaxValue);
    private readonly CancellationTokenSource _stop = new();
    private readonly EventDelivery _delivery;

    // With a clock that stands still, the order of consumers does not depend on the speed of the machine.
    private readonly EventDelivery _frozen;
    private ulong _revision;

    public EventDeliveryTests()
    {
        _delivery = new(_ring, _ => [new(7)], TimeProvider.System, _stop.Token);
        _frozen = new(_ring, _ => [], new FakeTimeProvider(), _stop.Token);
    }

    public void Dispose() => _stop.Dispose();

    [Fact]
    public async Task An_event_wakes_only_the_consumers_that_it_concerns()
    {
        var all = ReadAsync(1, new());
        var ofNetwork = ReadAsync(1, new() { Network = new(7) });
        var ofNode = ReadAsync(1, new() { Node = new(3) });
        var ofBoth = ReadAsync(1, new() { Network = new(7), Node = new(3) });
        var ofAction = ReadAsync(1, new() { Network = new(7), Actions = ImmutableHashSet.Create("network.left") });
        var (ofOtherNetwork, ofOtherNode) = (ReadAsync(1, new() { Network = new(8) }), ReadAsync(1, new() { Node = new(4) }));
        var joined = Happen(new NetworkJoined(new(3), new(7), Role.Member));
        foreach (var reading in new[] { all, ofNetwork, ofNode, ofBoth })
        {
            var page = await reading.WaitAsync(Long);
            Assert.Equal(joined, Assert.Single(page.Events));
            Assert.Equal(2UL, page.NextRevision);
        }

        Assert.False(ofAction.IsCompleted || ofOtherNetwork.IsCompleted || ofOtherNode.IsCompleted);
        var left = Happen(new NetworkLeft(new(3), new(7)));
        Assert.Equal(left, Assert.Single((await ofAction.WaitAsync(Long)).Events));
    }

    [Fact]
    public async Task A_correction_of_cluster_time_reaches_waiting_and_later_consumers_of_each_network()
    {
        var waiting = ReadAsync(1, new() { Network = new(7) });
        var corrected = Happen(new ClusterTimeCorrected(2_000, 1_000));

        Assert.Equal(corrected, Assert.Single((await waiting.WaitAsync(Long)).Events));
        Assert.Equal(corrected, Assert.Single((await ReadAsync(1, new() { Network = new(8) }).WaitAsync(Long)).Events));
    }

    [Fact]
    public void A_correction_of_cluster_time_has_the_id_of_each_watched_network()
    {
        var corrected = Happen(new ClusterTimeCorrected(2_000, 1_000));
        var shared = new SharedPage(new([corrected], 2));
        foreach (var network in new NetworkId?[] { new(7), new(8), null })
        {
            var delivered = Assert.Single(shared.For(network).Page.Events);
            Assert.Equal(corrected, delivered);
            Assert.Equal(new Scope(network, null), new Delivery("", delivered).Scope);
            Assert.Equal((ulong?)network?.Value, delivered.Event.ReadAttributes().GetValueOrDefault("network_id"));
        }
    }

    [Fact]
    public async Task Consumers_with_the_same_filter_get_the_same_page()
    {
        var readings = Enumerable.Range(0, 100).Select(_ => ReadAsync(1, new() { Network = new(7) })).ToArray();
        Happen(new NetworkJoined(new(3), new(7), Role.Member));
        var pages = await Task.WhenAll(readings).WaitAsync(Long);
        Assert.All(pages, page => Assert.Same(pages[0], page));
    }

    [Fact]
    public async Task Each_consumer_receives_each_event_of_its_network_once_in_order()
    {
        const int Events = 3_000;
        const int Networks = 5;
        var consumers = Enumerable.Range(0, 50).Select(i => FollowAsync(new((ushort)(1 + i % Networks)), max: 1 + i)).ToArray();
        for (var i = 0; i < Events; i++)
        {
            Happen(new NetworkJoined(new((uint)i + 1), new((ushort)(1 + i % Networks)), Role.Member));
            if (i % 100 == 0) await Task.Yield();
        }

        foreach (var (heard, i) in (await Task.WhenAll(consumers).WaitAsync(Long)).Select((heard, i) => (heard, i)))
            Assert.Equal(Enumerable.Range(0, Events).Where(e => e % Networks == i % Networks).Select(e => (uint)e + 1), heard);

        async Task<List<uint>> FollowAsync(NetworkId network, int max)
        {
            var (heard, next) = (new List<uint>(), 1UL);
            while (heard.Count < Events / Networks)
            {
                var page = await ReadAsync(next, new() { Network = network }, max);
                Assert.Null(page.OldestRevision);
                Assert.InRange(page.Events.Length, 1, max);
                heard.AddRange(page.Events.Select(applied => ((NetworkJoined)applied.Event).Node.Value));
                next = page.NextRevision;
            }

            return heard;
        }
    }

    [Fact]
    public async Task A_consumer_whose_time_is_over_continues_after_events_that_it_skipped()
    {
        using var end = new CancellationTokenSource();
        var (reading, other) = (ReadAsync(1, new() { Network = new(8) }, end: end.Token), ReadAsync(1, new()));
        Happen(new NetworkJoined(new(3), new(7), Role.Member));
        await other.WaitAsync(Long);
        await end.CancelAsync();
        var page = await reading.WaitAsync(Long);
        Assert.Empty(page.Events);
        Assert.InRange(page.NextRevision, 1UL, 2UL);

        // Existing events are still returned.
        Assert.Single((await ReadAsync(1, new(), end: end.Token)).Events);
    }

    [Fact]
    public async Task A_consumer_that_cancels_during_a_round_misses_nothing()
    {
        const int Networks = 200;
        var others = Enumerable.Range(2, Networks).Select(i => ReadAsync(1, new() { Network = new((ushort)i) })).ToArray();
        using var end = new CancellationTokenSource();
        var reading = ReadAsync(1, new() { Network = new(1) }, end: end.Token);
        _ring.Append([.. Enumerable.Range(0, Networks).Select(i => Joined((ushort)(2 + i))), Joined(1)], ++_revision);
        await Task.WhenAny(others);
        await end.CancelAsync();
        var page = await reading.WaitAsync(Long);
        if (page.Events.IsEmpty) page = await ReadAsync(page.NextRevision, new() { Network = new(1) }).WaitAsync(Long);
        Assert.Single(page.Events);

        static AppliedEvent Joined(ushort network) => new(1, 0, Actor.System, "system", null, new NetworkJoined(new(3), new(network), Role.Member));
    }

    [Fact]
    public async Task A_consumer_that_blocks_does_not_delay_the_others()
    {
        using var free = new ManualResetEventSlim();
        var blocking = BlockAsync();
        var reading = ReadAsync(1, new() { Network = new(7) });
        Happen(new NetworkJoined(new(3), new(7), Role.Member));
        Assert.Single((await reading.WaitAsync(Long)).Events);
        Assert.False(blocking.IsCompleted);
        free.Set();
        await blocking.WaitAsync(Long);

        async Task BlockAsync()
        {
            await _delivery.ReadAsync(1, 1_000, new(), isPrompt: false, CancellationToken.None, CancellationToken.None);
            free.Wait(Long);
        }
    }

    [Fact]
    public async Task A_waiting_consumer_with_a_small_page_receives_nothing_twice()
    {
        var (reading, other) = (ReadAsync(10, new(), max: 1), ReadAsync(1, new()));
        for (var i = 0; i < 5; i++) Happen(new NetworkJoined(new(3), new(7), Role.Member));
        await other.WaitAsync(Long);
        _revision = 9;
        for (var i = 0; i < 3; i++) Happen(new NetworkJoined(new(3), new(7), Role.Member));
        var page = await reading.WaitAsync(Long);
        Assert.Equal(10UL, Assert.Single(page.Events).Revision);
    }

    [Fact]
    public async Task Waiting_consumers_are_notified_of_lost_events_and_of_a_stop()
    {
        var reading = ReadAsync(1, new() { Network = new(7) });
        _ring.Restart(50);
        Assert.Equal(51UL, (await reading.WaitAsync(Long)).OldestRevision);
        reading = ReadAsync(51, new());
        _ring.Close();
        await Assert.ThrowsAsync<ReplicaUnavailableException>(() => reading.WaitAsync(Long));
        await Assert.ThrowsAsync<ReplicaUnavailableException>(() => ReadAsync(51, new()).WaitAsync(Long));
    }

    [Fact]
    public async Task After_a_rebuild_a_consumer_waits_for_events_that_others_had_already_received()
    {
        _revision = 99;
        Assert.Equal(100UL, Assert.Single((await FirstAsync()).Events).Revision);
        var ahead = ReadAsync(101, new());
        _ring.Restart(90);
        _revision = 90;

        // The calling thread is not blocked during the wait.
        var reading = await Task.Run(() => new[] { ReadAsync(95, new()) }).WaitAsync(Long);
        for (var i = 0; i < 5; i++) Happen(new NetworkJoined(new(3), new(7), Role.Member));
        Assert.Equal(95UL, Assert.Single((await reading[0].WaitAsync(Long)).Events).Revision);
        using var end = new CancellationTokenSource();
        var ended = await Task.Run(() => new[] { ReadAsync(96, new(), end: end.Token) }).WaitAsync(Long);
        await end.CancelAsync();
        Assert.Equal(96UL, (await ended[0].WaitAsync(Long)).NextRevision);
        for (var i = 0; i < 6; i++) Happen(new NetworkJoined(new(3), new(7), Role.Member));
        Assert.Equal(101UL, Assert.Single((await ahead.WaitAsync(Long)).Events).Revision);

        async Task<EventPage> FirstAsync()
        {
            var first = ReadAsync(1, new());
            Happen(new NetworkJoined(new(3), new(7), Role.Member));
            return await first.WaitAsync(Long);
        }
    }

    [Fact]
    public async Task A_stream_of_peers_wakes_for_its_networks_their_nodes_and_itself_and_skips_other_events()
    {
        Task<ulong> ofNetwork = WaitForPeersAsync(1, network: 8), ofNodes = WaitForPeersAsync(1, network: 7),
            ofItself = WaitForPeersAsync(1, network: 9, node: 5);
        Happen(new NetworkJoined(new(3), new(6), Role.Member));
        await ReadAsync(1, new());

        // The node is a member of network 7.
        Happen(new TaskExecChanged(new(3), false, true));
        Assert.InRange(await ofNodes.WaitAsync(Long), 1UL, 2UL);
        Assert.False(ofNetwork.IsCompleted || ofItself.IsCompleted);
        Happen(new NetworkJoined(new(5), new(8), Role.Member));
        Assert.Equal((3UL, 3UL), (await ofNetwork.WaitAsync(Long), await ofItself.WaitAsync(Long)));
    }

    [Fact]
    public async Task A_stream_of_peers_wakes_for_the_deletion_of_a_required_network_and_not_for_its_other_members()
    {
        var waiting = _delivery.WaitForPeersAsync(1, new(5), [new(8)], _ => true, CancellationToken.None, required: [new(9)]).AsTask();
        var ofMembers = WaitForPeersAsync(1, network: 9);
        Happen(new NetworkJoined(new(3), new(9), Role.Member));
        await ofMembers.WaitAsync(Long);
        Happen(new NetworkDeleted(new(9), "staff", Members: 2, Enterprise: true));
        Assert.Equal(2UL, await waiting.WaitAsync(Long));
    }

    [Fact]
    public async Task A_small_network_does_not_wait_for_the_round_of_a_large_one()
    {
        const int Large = 3_000;
        var (served, servedBefore) = (0, 0);
        var waits = Enumerable.Range(0, Large).Select(_ => CountAsync(network: 1)).Append(CountAsync(network: 2)).ToArray();
        _ring.Append([Joined(1), Joined(2)], ++_revision);
        await Task.WhenAll(waits).WaitAsync(Long);
        Assert.InRange(servedBefore, 0, Large / 10);

        async Task CountAsync(ushort network)
        {
            await _frozen.WaitForPeersAsync(1, new(99), [new(network)], _ => true, CancellationToken.None).ConfigureAwait(false);
            if (network == 2) servedBefore = Volatile.Read(ref served);
            else Interlocked.Increment(ref served);
        }

        static AppliedEvent Joined(ushort network) => Applied(new NetworkJoined(new(3), new(network), Role.Member));
    }

    [Fact]
    public async Task Many_small_topics_get_as_much_time_as_a_large_one()
    {
        const int Each = 1_000;
        var (ofLarge, ofSmall, smallAtEnd) = (0, 0, 0);
        var waits = Enumerable.Range(0, 2 * Each).Select(i => CountAsync(network: (ushort)(i < Each ? 1 : i))).ToArray();
        _ring.Append([.. Enumerable.Range(Each, Each).Prepend(1).Select(network => Applied(new NetworkJoined(new(3), new((ushort)network), Role.Member)))],
            ++_revision);
        await Task.WhenAll(waits).WaitAsync(Long);
        Assert.InRange(smallAtEnd, Each / 2, Each);

        async Task CountAsync(ushort network)
        {
            await _frozen.WaitForPeersAsync(1, new(99), [new(network)], _ => true, CancellationToken.None).ConfigureAwait(false);
            if (network > 1) Interlocked.Increment(ref ofSmall);
            else if (Interlocked.Increment(ref ofLarge) == Each) smallAtEnd = Volatile.Read(ref ofSmall);
        }
    }

    [Fact]
    public void A_node_with_many_lists_gets_one_turn_for_each_turn_of_another_node()
    {
        var (lane, batch) = (new DeliveryLane(), new List<Waiter>());
        foreach (var node in (uint[])[1, 1, 1, 1, 2, 2, 3]) lane.AddInTurn(new PeerWaiter(_delivery, 0, [], _ => false) { Node = new(node) });
        lane.TakeInto(batch);
        Assert.Equal([1u, 2, 3, 1, 2, 1, 1], batch.Select(waiter => waiter.Node!.Value.Value));

        // After costly pages, the other lanes wait for only one of them.
        lane.Charge(took: TimeSpan.FromMilliseconds(140), paced: TimeSpan.FromMilliseconds(2));
        Assert.Equal((1, TimeSpan.FromMilliseconds(140)), (lane.BatchSize, lane.Used));
    }

    // Each consumer waits again with what it has, at a random moment, and sometimes gives up. None may sleep through an event of its networks.
    [Fact]
    public async Task A_stream_of_peers_never_skips_an_event_of_its_networks()
    {
        const int Events = 2_000;
        var consumers = Enumerable.Range(0, 100).Select(i => Task.Run(() => FollowAsync(new(i), [new((ushort)(1 + (i % 3))), new((ushort)(4 + (i % 2)))])))
            .ToArray();
        for (var revision = 1UL; revision <= Events + 5; revision++)
        {
            Happen(new NetworkJoined(new(3), NetworkAt(revision), Role.Member));
            if (revision % 20 == 0) await Task.Yield();
        }

        await Task.WhenAll(consumers).WaitAsync(Long);

        static NetworkId NetworkAt(ulong revision) => new((ushort)(1 + (revision > Events ? revision % 5 : revision / 50 % 9)));

        async Task FollowAsync(Random random, ImmutableArray<NetworkId> networks)
        {
            for (var from = 1UL; from <= Events; from = Math.Max(from, _ring.NextRevision - (ulong)random.Next(2)))
            {
                var unread = await _delivery.WaitForPeersAsync(from, new(99), networks, _ => true, new(canceled: random.Next(10) == 0));
                for (; from < unread; from++) Assert.DoesNotContain(NetworkAt(from), networks);
                if (random.Next(2) == 0) await Task.Yield();
            }
        }
    }

    private static AppliedEvent Applied(Event happened) => new(1, 0, Actor.System, "system", null, happened);

    private Task<ulong> WaitForPeersAsync(ulong from, ushort network, uint node = 99) =>
        _delivery.WaitForPeersAsync(from, new(node), [new(network)], _ => true, CancellationToken.None).AsTask();

    private async Task<EventPage> ReadAsync(ulong from, WatchFilter filter, int max = 1_000, CancellationToken end = default) =>
        (await _delivery.ReadAsync(from, max, filter, isPrompt: true, end, CancellationToken.None)).Page;

    private AppliedEvent Happen(Event happened)
    {
        var applied = new AppliedEvent(++_revision, 0, Actor.System, "system", null, happened);
        _ring.Append([applied], _revision);
        return applied;
    }
}
