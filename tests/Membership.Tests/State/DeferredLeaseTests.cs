using Membership.Queries;
using Membership.Snapshots;
using Membership.State;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Deferring the indexing of leases must bound the work of each entry, and must not change any result.</summary>
[Trait("Category", "Extended")]
public sealed class DeferredLeaseTests
{
    private const int Networks = 4;

    [Fact]
    public void Logs_with_mass_expiry_give_the_results_of_the_release_that_indexed_every_lease() =>
        GoldenFile.Demand("leases.version12", [.. Enumerable.Range(0, 100).Select(seed => new LeaseLog(seed).Run())]);

    [Fact]
    public void Peer_streams_and_snapshots_do_not_depend_on_which_leases_are_indexed()
    {
        var (lagging, held) = (0, 0);
        foreach (var (seed, expected) in GoldenFile.ReadLines("leases.version12").Take(20).Index())
        {
            var (log, cursors) = (new LeaseLog(seed), new Dictionary<NodeId, PeerCursor?>());
            Assert.Equal(expected, log.Run(_ =>
            {
                var state = log.Store.Current;
                var indexed = IndexAll(state);
                foreach (var node in log.RecentNodes.Take(6)) cursors[node] = RequireSamePage(state, indexed, node, cursors.GetValueOrDefault(node));
                if (!state.HasUnindexedExpiries) return;
                lagging++;
                if (state.Header.Hold.IsActive) held++;
                Assert.Empty(Invariants.Check(state));
                if (lagging % 5 == 0) Restart(log.Store);
            }));
        }

        Assert.True(lagging >= 100 && held >= 10, $"The indexes lagged after only {lagging} entries, {held} of them during a hold.");
    }

    [Theory]
    [InlineData(1)]
    [InlineData(8)]
    [InlineData(500)]
    public void An_entry_indexes_a_limited_number_of_expired_leases(int leasesPerMs)
    {
        var local = Lease(nodes: 500, leasesPerMs);
        while (local.State.TimeToNextEnd is not null)
        {
            var deferred = local.State.Tables.Ends.Deferred.Count;
            local.Leap(9_000);
            Assert.InRange(deferred - local.State.Tables.Ends.Deferred.Count, 0, 20);
        }

        Assert.Equal((1, Networks), (local.State.NodeCount, local.State.MemberCount));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_renewal_leaves_the_indexes_of_memberships_alone(bool hasFixedExpiry)
    {
        var local = Lease(nodes: 1, leasesPerMs: 1);
        if (hasFixedExpiry) local.Change(new SetNodeExpiry(new(2), TimeSpan.FromDays(1)));
        var before = local.State.Tables.Ends;

        local.Leap(5_000);
        local.Change(new RenewNode(new(2)));

        var after = local.State.Tables.Ends;
        Assert.Equal(local.Clock + 30_000, after.First);
        Assert.Equal((before.MembersByEnd, before.MembersByNetwork), (after.MembersByEnd, after.MembersByNetwork));
    }

    private static LocalState Lease(int nodes, int leasesPerMs)
    {
        var local = new LocalState(new() { ExpiredMax = 4 });
        local.Register(1 + nodes);
        local.Change(Enumerable.Range(1, Networks).Select(id => Permissive.Network(new(1), $"net-{id}")));
        for (uint node = 2; node < 2 + nodes; node++)
        {
            local.Change(new SetNodeEphemeral(new(node), 30));
            local.Change(Enumerable.Range(1, Networks).Select(id => new JoinNetwork(new(node), new((ushort)id))));
            if (node % leasesPerMs == 0) local.Leap(1);
        }

        return local;
    }

    private static MembershipState IndexAll(MembershipState state)
    {
        var draft = new Draft(state);
        draft.IndexLeases(after: -1, ExpiryTables.WithLease, long.MaxValue);
        return draft.Publish(state.AppliedIndex, state.AppliedTerm);
    }

    // Without events, a page contains only what the stream has concluded from expiries.
    private static PeerCursor? RequireSamePage(MembershipState state, MembershipState indexed, NodeId node, PeerCursor? cursor)
    {
        var (expected, actual) = (Read(indexed), Read(state));
        Assert.Equal(expected?.Cursor, actual?.Cursor);
        Assert.Equal(expected?.Removed.ToArray(), actual?.Removed.ToArray());
        return actual?.Cursor;

        PeerPage? Read(MembershipState from) => new Viewer(from, Actor.Admin()).ViewPeers(new(node)).Answer?.Continue(cursor, _ => []);
    }

    private static void Restart(MembershipStore store)
    {
        using var snapshot = new MemoryStream();
        SnapshotWriter.Write(store.Current, snapshot);
        snapshot.Position = 0;
        store.ReplaceState(snapshot);
    }
}
