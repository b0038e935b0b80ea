using Membership.Replication.Requests;
using Xunit;

namespace Membership.Cluster.Tests.Requests;

/// <summary>One network with very many changes does not delay the others.</summary>
[Trait("Category", "Extended")]
public sealed class FairQueueTests
{
    private static readonly Limits Limits = Limits.Production;
    private static readonly NetworkId Noisy = new(1);
    private static readonly NetworkId Quiet = new(2);
    private ulong _sequence;

    [Fact]
    public void Proposals_for_one_entry_are_taken_in_their_order()
    {
        var queue = new FairQueue(65_536, Limits);
        var added = new List<PendingProposal>();
        for (var i = 0; i < 1_000; i++) added.Add(Add(queue, i % 3 == 0 ? Quiet : Noisy));
        Assert.Equal(added, queue.Take());
        Assert.True(queue.IsEmpty);
        Assert.Equal(0, queue.Length);
    }

    [Fact]
    public void In_a_backlog_a_late_and_quiet_network_is_in_the_next_entry()
    {
        var queue = new FairQueue(65_536, Limits);
        for (var i = 0; i < 3 * Limits.EntryMutationsMax; i++) Add(queue, Noisy);
        var late = Enumerable.Range(0, 100).Select(_ => Add(queue, Quiet)).ToList();
        var first = queue.Take();
        Assert.Equal(Limits.EntryMutationsMax, first.Count);
        Assert.Equal(late, first.Where(p => Proposal.NetworkOf(p.Encoded) == Quiet));

        // The rest of the backlog is still complete.
        var rest = 0;
        while (!queue.IsEmpty) rest += queue.Take().Count;
        Assert.Equal(2 * Limits.EntryMutationsMax + 100, rest);
        Assert.Equal(0, queue.Length);
    }

    [Fact]
    public void Renewals_of_100_000_nodes_leave_room_for_a_registration_in_the_next_entry()
    {
        var queue = new FairQueue(65_536, Limits);
        for (uint node = 1; node <= 100_000; node++) queue.Add([Of(new RenewNode(new(node)))]);
        var registration = Of(new RegisterNode(new(new byte[PublicKey.Length])));

        Assert.Equal(1, queue.Add([registration]));
        Assert.Contains(registration, queue.Take());

        PendingProposal Of(Mutation mutation) => new(new Proposal(new(1, ++_sequence), default, Actor.Admin(), mutation).Encode());
    }

    [Theory]
    [InlineData(1)]
    [InlineData(7)]
    [InlineData(500)]
    public void A_group_keeps_its_order_through_a_backlog(int groupSize)
    {
        var queue = new FairQueue(65_536, Limits);
        var groups = new List<PendingProposal[]>();
        for (var count = 0; count < 3 * Limits.EntryMutationsMax; count += groupSize)
        {
            var network = new NetworkId((ushort)(1 + groups.Count % 5));
            var group = Enumerable.Range(0, groupSize).Select(_ => Make(network)).ToArray();
            Assert.Equal(groupSize, queue.Add(group));
            groups.Add(group);
        }

        var places = new Dictionary<PendingProposal, int>();
        while (!queue.IsEmpty)
        {
            var taken = queue.Take();
            Assert.InRange(taken.Count, 1, Limits.EntryMutationsMax);
            foreach (var proposal in taken) places.Add(proposal, places.Count);
        }

        Assert.Equal(groups.Sum(group => group.Length), places.Count);
        Assert.All(groups, group => Assert.Equal(group.OrderBy(p => places[p]), group));
    }

    [Fact]
    public void A_proposal_that_needs_its_own_entry_is_taken_before_a_backlog_ends()
    {
        var queue = new FairQueue(65_536, Limits);
        for (var i = 0; i < 3 * Limits.EntryMutationsMax; i++) Add(queue, Noisy);
        var large = new SetExprPolicy(Quiet, new byte[Limits.EntryBytesMax]);
        var proposal = new PendingProposal(new Proposal(new(1, ++_sequence), default, Actor.Admin(), large).Encode());
        Assert.Equal(1, queue.Add([proposal]));

        // The first entry ends early before the large proposal, which then starts the second entry.
        queue.Take();
        Assert.Equal(proposal, queue.Take()[0]);
        Assert.Equal(Limits.EntryMutationsMax, queue.Take().Count);
    }

    [Fact]
    public void A_network_that_fills_the_queue_leaves_room_for_others()
    {
        const int Room = 1_000;
        var queue = new FairQueue(Room, Limits);
        var noisy = Enumerable.Range(0, 2 * Room).Select(_ => Make(Noisy)).ToArray();
        Assert.Equal(Room * 3 / 4, queue.Add(noisy));
        Assert.Equal(0, queue.Add([Make(Noisy)]));
        Assert.Equal(Room / 4, queue.Add([.. Enumerable.Range(0, Room).Select(_ => Make(Quiet))]));
        Assert.Equal(Room, queue.Length);

        // Taken proposals free their room.
        while (!queue.IsEmpty) queue.Take();
        Assert.Equal(Room * 3 / 4, queue.Add(noisy));
    }

    [Fact]
    public async Task Concurrent_adds_lose_nothing()
    {
        var queue = new FairQueue(65_536, Limits);
        var adding = Enumerable.Range(1, 4).Select(n => Task.Run(() =>
        {
            for (var i = 0; i < 5_000; i++) Assert.Equal(1, queue.Add([Make(new((ushort)n))]));
        })).ToArray();
        var taken = new HashSet<PendingProposal>();
        while (taken.Count < 20_000)
        {
            await queue.WaitAsync(CancellationToken.None);
            foreach (var proposal in queue.Take()) Assert.True(taken.Add(proposal));
        }

        await Task.WhenAll(adding);
        Assert.True(queue.IsEmpty);
    }

    [Fact]
    public void The_queue_is_limited_in_bytes()
    {
        var queue = new FairQueue(65_536, Limits, bytesMax: 10 * Make(Quiet).Encoded.Length);
        Assert.Equal(10, Enumerable.Range(0, 20).Sum(_ => queue.Add([Make(Quiet)])));
        Assert.Equal(10, queue.Take().Count);
        Add(queue, Quiet);
    }

    [Fact]
    public void After_completion_nothing_is_added_and_waiting_proposals_are_taken()
    {
        var queue = new FairQueue(10, Limits);
        var waiting = Add(queue, Quiet);
        queue.Complete();
        Assert.Equal(0, queue.Add([Make(Quiet)]));
        Assert.Equal([waiting], queue.Take());
        Assert.Equal(0, queue.Length);
    }

    private PendingProposal Add(FairQueue queue, NetworkId network)
    {
        var proposal = Make(network);
        Assert.Equal(1, queue.Add([proposal]));
        return proposal;
    }

    private PendingProposal Make(NetworkId network) =>
        new(new Proposal(new(1, Interlocked.Increment(ref _sequence)), default, Actor.Admin(), new LeaveNetwork(new(1), network)).Encode());
}
