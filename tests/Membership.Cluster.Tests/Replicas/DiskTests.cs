using System.Diagnostics;
using System.Globalization;
using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>A disk that does not answer or is full, under a real log.</summary>
public sealed class DiskTests(ITestOutputHelper output)
{
    // The limits for a replica with these options. The tolerance covers a busy machine.
    private static readonly TimeSpan TwoElectionTimeouts = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan Tolerance = TimeSpan.FromSeconds(8);

    // MEMBERSHIP_DISK_PAUSE sets a longer pause of all disks, in seconds.
    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(
        double.TryParse(Environment.GetEnvironmentVariable("MEMBERSHIP_DISK_PAUSE"), CultureInfo.InvariantCulture, out var seconds) ? seconds : 0.5);

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_leader_with_a_blocked_disk_gives_up_leadership_in_time_and_recovers()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        group.Configure = options => options.RequestLimitMs = 60_000;
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var acknowledged = await RegisterAsync(leader, 20);
        using (BadDisk.Hang(group.Disks[leader.Status.ReplicaId]))
        {
            var hung = Stopwatch.GetTimestamp();
            var pending = leader.RegisterAsync();
            await Wait.UntilAsync(() => leader.Status.Role != ReplicaRole.Leader, "the leader to give up", TwoElectionTimeouts + Tolerance);
            output.WriteLine($"gave up after {Stopwatch.GetElapsedTime(hung).TotalMilliseconds:F0} ms");
            await Wait.UntilAsync(() => leader.Status.DiskPause is not null, "the pause to be named");
            var health = await leader.CheckReadyAsync();
            Assert.Equal(HealthStatus.Unhealthy, health.Status);
            Assert.Contains("disk_answers: The disk has not responded for ", health.Description, StringComparison.Ordinal);

            // The next leader completes the change that was in progress when the disk blocked.
            var other = await OtherLeaderAsync(group, leader);
            acknowledged.Add((await pending).Results.Node);
            acknowledged.AddRange(await RegisterAsync(other, 20));
            await Wait.ForAsync(
                async () => (await other.ClusterStatusAsync()).Single(report => report.Address.Id == leader.Status.ReplicaId).Health,
                findings => findings.Contains("disk_paused"),
                "the paused disk in the cluster's status");
        }

        await Wait.UntilAsync(() => leader.Status is { DiskPause: null, Role: ReplicaRole.Follower }, "the disk to be seen to answer");
        await group.AgreeAsync((ulong)acknowledged.Count);
        await AssertHoldsAsync(leader, acknowledged);
        Assert.All(group.Running, replica => Assert.Null(replica.Status.Fault));
    }

    [Trait("Category", "Slow")]
    [Theory]
    [InlineData(1)]
    [InlineData(3)]
    public async Task When_all_disks_block_at_once_each_replica_recovers_by_itself(int count)
    {
        await using var group = new ReplicaGroup(output, count, Real.Timeouts);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var acknowledged = await RegisterAsync(leader, 20);
        var disks = group.Disks.Values.Select(BadDisk.Hang).ToArray();
        var pending = leader.RegisterAsync();
        await Wait.UntilAsync(() => leader.Status is { DiskPause: not null, Role: not ReplicaRole.Leader }, "the leader to give up", TwoElectionTimeouts + Tolerance);
        await Task.Delay(Pause);
        Assert.DoesNotContain(group.Running, replica => replica.Status is { Role: ReplicaRole.Leader, DiskPause: not null });
        if (pending.IsCompleted) Assert.False((await pending).IsOk, "it was acknowledged by no disk");
        foreach (var disk in disks) disk.Dispose();

        var next = await group.LeaderAsync();
        acknowledged.AddRange(await RegisterAsync(next, 20));
        Assert.Equal(40, acknowledged.Count);

        // After a long pause the caller has timed out and does not know whether the change was made.
        var last = await pending;
        if (last.IsOk) acknowledged.Add(last.Results.Node);
        await group.AgreeAsync((ulong)acknowledged.Count);
        await AssertHoldsAsync(next, acknowledged, unknown: last.IsOk ? 0 : 1);
        Assert.All(group.Running, replica => Assert.Null(replica.Status.Fault));
    }

    /// <summary>The folder is writable, so the fault must not ask an operator for permissions.</summary>
    [Fact]
    public void A_vote_that_cannot_be_stored_at_the_start_is_a_fault_of_the_log()
    {
        var failure = new LogFailedException("The vote cannot be stored.", new IOException("Input/output error"));
        var fault = Assert.IsType<ReplicaFaultException>(StartFailure.Translate(failure, new())).Fault;
        Assert.Equal((ReplicaFaultKind.LogFailed, ReplicaExitCode.TryAgain), (fault.Kind, ReplicaExitCode.Of(fault.Kind)));
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_blocked_disk_does_not_lengthen_the_timeouts()
    {
        await using var group = new ReplicaGroup(output, 1, Real.Timeouts) { Configure = options => (options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs) = (100, 200) };
        var replica = await group.StartAsync("r1");
        await group.LeaderAsync();
        using (BadDisk.Hang(group.Disks["r1"]))
        {
            _ = replica.RegisterAsync();
            await Wait.UntilAsync(() => replica.Status.DiskPause > TimeSpan.FromSeconds(3), "a long pause");
            Assert.Equal(1, replica.Engine.Cluster.Stretch);
        }

        await group.LeaderAsync();
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_replica_whose_disk_blocks_beyond_the_limit_stops_permanently()
    {
        await using var group = new ReplicaGroup(output, 1, Real.Timeouts) { Configure = options => options.DiskWaitLimitMs = 2_500 };
        var replica = await group.StartAsync("r1");
        await group.LeaderAsync();
        using var disk = BadDisk.Hang(group.Disks["r1"]);
        var hung = Stopwatch.GetTimestamp();
        _ = replica.RegisterAsync();
        var fault = await replica.Fault.WaitAsync(TimeSpan.FromMilliseconds(2_500) + Tolerance);
        Assert.True(Stopwatch.GetElapsedTime(hung) >= TimeSpan.FromMilliseconds(2_500), "it gave up too early");
        Assert.Equal((ReplicaFaultKind.DiskSlow, "disk_slow"), (fault.Kind, fault.Code));

        // The blocked disk must not prevent the replica from closing.
        await replica.DisposeAsync().AsTask().WaitAsync(TimeSpan.FromSeconds(30));
    }

    [FactNeeding(Needs.FullDevice)]
    public void A_full_disk_is_distinguished_from_other_failures()
    {
        var full = Assert.ThrowsAny<IOException>(() => File.WriteAllBytes("/dev/full", [1]));
        Assert.Equal(ReplicaFaultKind.DiskFull, DiskFull.KindOf(new InvalidOperationException("A flush failed.", full), ReplicaFaultKind.LogFailed));
        var other = Assert.ThrowsAny<IOException>(() => File.ReadAllBytes("/nowhere/at/all"));
        Assert.Equal(ReplicaFaultKind.LogFailed, DiskFull.KindOf(other, ReplicaFaultKind.LogFailed));
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task A_follower_with_a_blocked_disk_delays_no_one_and_catches_up()
    {
        await using var group = new ReplicaGroup(output, 3, Real.Timeouts);
        await group.StartAllAsync();
        var leader = await group.LeaderAsync();
        var follower = await group.FollowerAsync();
        var acknowledged = await RegisterAsync(leader, 20);
        await group.AgreeAsync(20);
        using (BadDisk.Hang(group.Disks[follower.Status.ReplicaId]))
        {
            acknowledged.AddRange(await RegisterAsync(leader, 20));
            Assert.Equal(40, acknowledged.Count);
            await Wait.UntilAsync(() => follower.Status.DiskPause is not null, "the pause to be noticed");
            Assert.Equal(ReplicaRole.Leader, leader.Status.Role);
        }

        await group.AgreeAsync(40);
        await AssertHoldsAsync(follower, acknowledged);
        Assert.Null(follower.Status.Fault);
    }

    private static async Task<List<NodeId>> RegisterAsync(MembershipReplica replica, int count)
    {
        var nodes = new List<NodeId>();
        for (var i = 0; i < count; i++)
        {
            if (await replica.RegisterAsync() is { IsOk: true } outcome) nodes.Add(outcome.Results.Node);
        }

        return nodes;
    }

    private static async Task<MembershipReplica> OtherLeaderAsync(ReplicaGroup group, MembershipReplica former)
    {
        await Wait.UntilAsync(() => group.Running.Any(replica => replica != former && replica.Status.Role == ReplicaRole.Leader), "another leader");
        return group.Running.First(replica => replica != former && replica.Status.Role == ReplicaRole.Leader);
    }

    private static async Task AssertHoldsAsync(MembershipReplica replica, List<NodeId> acknowledged, int unknown = 0)
    {
        var state = await replica.ReadAsync();
        Assert.All(acknowledged, node => Assert.True(state.Tables.Nodes.ContainsKey(node), $"{node} was acknowledged and is lost"));
        Assert.InRange(state.NodeCount, acknowledged.Count, acknowledged.Count + unknown);
    }
}

/// <summary>A disk that does not answer.</summary>
internal sealed class BadDisk : IDisposable
{
    private readonly DiskFaults _faults;

    private BadDisk(DiskFaults faults) => _faults = faults;

    /// <summary>Blocks all writes to the log until this is disposed.</summary>
    public static BadDisk Hang(DiskFaults faults)
    {
        faults.Hang();
        return new(faults);
    }

    /// <summary>Releases the writes.</summary>
    public void Dispose() => _faults.Release();
}
