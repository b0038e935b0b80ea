using Membership.Cluster.Tests.Support;
using Membership.Replication.Maintenance;
using Membership.Replication.Transport;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Snapshots;

public sealed class StandstillTests
{
    private static readonly PeerStatus behind = new() { ReplicaId = "r2", Incarnation = 2, CommitIndex = 10, Digest = new byte[16] };

    [Fact]
    public void A_follower_that_answers_without_progress_is_stalled() => Assert.True(ShowsAfter(behind, behind));

    [Fact]
    public void A_follower_with_progress_is_not_stalled() => Assert.False(ShowsAfter(behind, behind with { CommitIndex = 11 }));

    [Fact]
    public void A_follower_with_all_entries_is_not_stalled() => Assert.False(ShowsAfter(behind with { CommitIndex = 20 }, behind with { CommitIndex = 20 }));

    [Fact]
    public void A_follower_that_fetches_a_snapshot_has_stopped_or_is_starting_is_not_stalled()
    {
        foreach (var excused in new[] { behind with { IsFetchingSnapshot = true }, behind with { Fault = "disk_slow" }, behind with { Digest = [] } })
            Assert.False(ShowsAfter(excused, excused));
    }

    [Fact]
    public void A_new_leadership_restarts_the_time()
    {
        var time = new FakeTimeProvider();
        var standstill = new SnapshotStall(time);
        standstill.Shows(behind, commitIndex: 20);
        time.Advance(SnapshotStall.Max);
        standstill.Forget();
        Assert.False(standstill.Shows(behind, commitIndex: 20));
    }

    private static bool ShowsAfter(PeerStatus first, PeerStatus second)
    {
        var time = new FakeTimeProvider();
        var standstill = new SnapshotStall(time);
        Assert.False(standstill.Shows(first, commitIndex: 20));
        time.Advance(SnapshotStall.Max);
        return standstill.Shows(second, commitIndex: 20);
    }
}
