using System.Collections.Concurrent;
using Membership.Cluster.Tests.Support;
using Membership.Registry.Tests;
using Membership.Replication;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

public sealed class ClockTests(ITestOutputHelper output)
{
    private const double YearMinutes = 365 * 24 * 60;

    [Theory]
    [InlineData(YearMinutes)]
    [InlineData(-10)]
    public async Task A_leader_whose_clock_changes_gives_up_leadership_and_cluster_time_stays_right(double minutes)
    {
        await using var group = new ReplicaGroup(output, 3) { Configure = options => options.ClockEntryPeriodMs = 100 };
        await group.StartAllAsync();
        var wrong = await group.LeaderAsync();
        Assert.True((await wrong.RegisterAsync()).IsOk);
        var times = new ClusterTimes(group.Running.First(replica => replica != wrong));
        var id = wrong.Status.ReplicaId;
        group.Clocks[id].Offset = TimeSpan.FromMinutes(minutes);
        await Wait.UntilAsync(() => wrong.Status is { HasClockSkew: true, Role: not ReplicaRole.Leader }, "the wrong clock to be noticed");
        var health = await wrong.CheckReadyAsync();
        Assert.NotEqual(HealthStatus.Healthy, health.Status);
        Assert.Contains("set it by NTP", (string)health.Data["clock_agrees"], StringComparison.Ordinal);

        await Wait.UntilAsync(() => group.Running.Any(replica => replica != wrong && replica.Status.Role == ReplicaRole.Leader), "a right clock to lead");
        var leader = group.Running.First(replica => replica.Status.Role == ReplicaRole.Leader);
        Assert.False(leader.Status.HasClockSkew);
        Assert.True((await wrong.RegisterAsync()).IsOk);
        var since = leader.Status.ClusterTime;
        await Wait.UntilAsync(() => leader.Status.ClusterTime > since + 500, "cluster time to go on");
        times.AssertRight();

        group.Clocks[id].Offset = TimeSpan.Zero;
        await Wait.UntilAsync(() => wrong.Status is { HasClockSkew: false, Role: ReplicaRole.Follower }, "the right clock to be noticed");
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_clock_that_changes_just_before_the_election_does_not_move_cluster_time()
    {
        // The election ends before the clocks are compared again, and the new leader writes the time at once.
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts)
        {
            Configure = options => (options.ClockEntryPeriodMs, options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs) = (10, 200, 400),
        };
        await group.StartAllAsync();
        var leader = (await group.LeaderAsync()).Status.ReplicaId;
        Assert.True((await group[leader].RegisterAsync()).IsOk);
        var (next, other) = leader == "r1" ? ("r2", "r3") : ("r1", leader == "r2" ? "r3" : "r2");
        var times = new ClusterTimes(group[other]);
        group.Clocks[next].Offset = TimeSpan.FromMinutes(YearMinutes);
        await group.StopAsync(leader);
        await Wait.UntilAsync(() => group[next].Status is { HasClockSkew: true, Role: not ReplicaRole.Leader }, "the wrong clock to be noticed");

        // Two clocks that differ are not a majority.
        await group.StartAsync(leader);
        await Wait.UntilAsync(() => group.Running.Any(replica => replica.Status is { Role: ReplicaRole.Leader, HasClockSkew: false }), "a right clock to lead");
        Assert.True((await group[next].RegisterAsync()).IsOk);

        // A majority is enough for the change, so the observed replica may not have applied any entry yet.
        await Wait.UntilAsync(() => times.Revision >= group[next].Status.Revision, "the observed replica to apply the change");
        times.AssertRight();
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task The_clock_of_a_replica_without_a_vote_does_not_count()
    {
        await using var group = new ReplicaGroup(output, 4, Real.Timeouts);
        group.Configure = options => options.Replicas.RemoveAt(3);
        foreach (var id in new[] { "r1", "r2", "r3" }) await group.StartAsync(id);
        Assert.True((await (await group.LeaderAsync()).RegisterAsync()).IsOk);
        foreach (var id in new[] { "r1", "r2", "r3" }) await group.StopAsync(id);
        group.Configure = null;

        // Two of four clocks are wrong by the same amount, and one of the two replicas has no vote.
        group.Clocks["r1"].Offset = group.Clocks["r4"].Offset = TimeSpan.FromHours(1);
        foreach (var id in new[] { "r1", "r2", "r3", "r4" }) await group.StartAsync(id, bootstrap: false);
        Assert.Equal(ReplicaRole.Standby, group["r4"].Status.Role);
        await Wait.UntilAsync(() => group["r1"].Status.HasClockSkew, "the wrong clock to be noticed");
        await Wait.UntilAsync(() => group["r2"].Status.Role == ReplicaRole.Leader || group["r3"].Status.Role == ReplicaRole.Leader, "a right clock to lead");
        Assert.NotEqual(ReplicaRole.Leader, group["r1"].Status.Role);
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_replica_that_starts_with_a_wrong_clock_never_leads()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        await group.StartAllAsync();
        await group.LeaderAsync();
        await group.StopAsync("r1");
        group.Clocks["r1"].Offset = TimeSpan.FromSeconds(-10);
        await group.LeaderAsync();
        var wrong = await group.StartAsync("r1");
        await Wait.UntilAsync(() => wrong.Status.HasClockSkew, "the wrong clock to be noticed");
        await group.StopAsync((await group.LeaderAsync()).Status.ReplicaId);
        var other = group.Running.Single(replica => replica != wrong);
        await Wait.UntilAsync(() => other.Status.Role == ReplicaRole.Leader || other.Status.HasClockSkew, "the other one to decide");
        Assert.NotEqual(ReplicaRole.Leader, wrong.Status.Role);
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_wrong_clock_does_not_move_cluster_time_while_no_peer_reports_the_time()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        await group.StartAllAsync();
        await group.LeaderAsync();
        await group.StopAllAsync();
        group.Clocks["r1"].Offset = TimeSpan.FromHours(1);

        // Raft reaches the other replicas, but the peer channel does not.
        using var closedOfR2 = new ClosedPort();
        using var closedOfR3 = new ClosedPort();
        group.Configure = options =>
        {
            if (options.ReplicaId != "r1") return;
            options.RequestLimitMs = 3_000;
            options.Replicas[1] = options.Replicas[1] with { PeerEndPoint = closedOfR2.EndPoint };
            options.Replicas[2] = options.Replicas[2] with { PeerEndPoint = closedOfR3.EndPoint };
        };
        var wrong = await group.StartAsync("r1");
        var right = await group.StartAsync("r2");
        Assert.False((await wrong.RegisterAsync()).IsOk);

        await group.StartAsync("r3");
        await Wait.UntilAsync(() => group.Running.Any(replica => replica != wrong && replica.Status.Role == ReplicaRole.Leader), "a right clock to lead");
        Assert.True((await right.RegisterAsync()).IsOk);
        Assert.InRange(right.Status.ClusterTime, 1, DateTimeOffset.UtcNow.AddSeconds(1).ToUnixTimeMilliseconds());
    }

    /// <summary>Records the cluster time of each state that a replica applied.</summary>
    private sealed class ClusterTimes
    {
        private readonly ConcurrentQueue<(long ClusterTime, long TrueTime, ulong Revision)> _seen = [];

        public ClusterTimes(MembershipReplica replica) =>
            replica.Applied += _ => _seen.Enqueue((replica.Status.ClusterTime, DateTimeOffset.UtcNow.ToUnixTimeMilliseconds(), replica.Status.Revision));

        /// <summary>The revision of the last recorded state.</summary>
        public ulong Revision => _seen.LastOrDefault().Revision;

        public void AssertRight()
        {
            Assert.NotEmpty(_seen);
            Assert.All(_seen, time => Assert.InRange(time.ClusterTime, time.TrueTime - 60_000, time.TrueTime + 1_000));
        }
    }
}
