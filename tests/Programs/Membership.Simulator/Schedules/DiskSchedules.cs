using Membership.Replication;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A replica whose disk blocks reports the pause, delays no majority, and recovers by itself.</summary>
internal static class DiskSchedules
{
    public static IEnumerable<Schedule> All =>
    [
        new("a blocked leader steps down in time, and its change completes", BlockLeaderAsync),
        new("a blocked follower delays no change, and catches up", BlockFollowerAsync),
        new("a blocked sole voter recovers", stage => BlockAllAsync(stage, 1)),
        new("3 voters that block at once recover", stage => BlockAllAsync(stage, 3)),
        new("a blocked vote counts as a pause", BlockVoteAsync),
        new("a replica that is blocked beyond the limit stops", ExceedLimitAsync),
        new("a blocked voter grants no pre-vote, so the term stays", RefusePreVotesAsync),
        new("the timeouts shrink soon after slow ones have recovered", stage => RecoverAsync(stage, machine => [machine.LogWrites, machine.VoteWrites])),
        new("the timeouts shrink soon after slow votes have recovered", stage => RecoverAsync(stage, machine => [machine.VoteWrites])),
        new("the measurement of a slow one keeps the vote", MeasureVoteAsync),
        new("the measurement of a slow one commits nothing", MeasureLogAsync),
    ];

    private static async Task BlockLeaderAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 60_000;
        var (leader, followers) = await stage.FoundAsync(3);
        leader.LogWrites.Hangs = true;
        var pending = stage.ProposeAsync(leader, "pending");
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down", timeouts: 3);
        await RequireUnreadyAsync(stage, leader);
        var next = await stage.ServeAsync(followers);
        Require((await pending).IsOk, "the next leader completes the change");
        Require((await next.ReportOfAsync(leader)).Health.Contains("disk_paused"), "the cluster's status names the disk");

        leader.LogWrites.Hangs = false;
        await stage.UntilAsync(() => StatusOf(leader) is { DiskPause: null, Role: ReplicaRole.Follower }, "the disk is seen to answer");
        await stage.ReadAsync(leader, "pending");
    }

    private static async Task BlockFollowerAsync(Stage stage)
    {
        stage.RemoveJitter();
        var (leader, followers) = await stage.FoundAsync(3);
        var (term, began, name) = (TermOf(leader), stage.Cluster.Time.Now, "");
        followers[0].LogWrites.Hangs = true;
        for (var i = 0; i < 20; i++) name = await stage.ChangeAsync(leader);
        Require(stage.Cluster.Time.Now - began < ElectionTimeout / 2, "no change waits for the follower");
        await RequireUnreadyAsync(stage, followers[0]);
        await stage.KeepLeaderAsync(leader, term);

        followers[0].LogWrites.Hangs = false;
        await stage.ReadAsync(followers[0], name);
    }

    private static async Task BlockAllAsync(Stage stage, int count)
    {
        var (leader, _) = await stage.FoundAsync(count);
        var name = await stage.ChangeAsync(leader);
        foreach (var machine in stage.Voters) machine.LogWrites.Hangs = true;
        var pending = stage.ProposeAsync(leader, "pending");
        await stage.UntilAsync(() => StatusOf(leader).DiskPause is not null && !Leads(leader), "the leader steps down", timeouts: 3);
        await stage.KeepAsync(() => !stage.Voters.Any(Leads), "no blocked replica leads", timeouts: 20);
        Require(!(await pending).IsOk, "the change is not acknowledged");
        Require(count > 1 || leader.Life!.Engine!.Cluster.Stretch == 1, "a blocked disk does not lengthen the timeouts");

        foreach (var machine in stage.Voters) machine.LogWrites.Hangs = false;
        await stage.UntilAsync(() => stage.Voters.Any(Leads), "a voter leads", timeouts: 60);
        await stage.ReadAsync(await stage.ServeAsync(stage.Voters), name);
    }

    // Both remaining voters have to store the next term.
    private static async Task BlockVoteAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        followers[0].VoteWrites.Hangs = true;
        leader.Crash();
        await RequireUnreadyAsync(stage, followers[0]);
    }

    private static async Task ExceedLimitAsync(Stage stage)
    {
        const int LimitTimeouts = 5;
        stage.Cluster.Configure = options => options.DiskWaitLimitMs = (int)(LimitTimeouts * ElectionTimeout).TotalMilliseconds;
        var (sole, _) = await stage.FoundAsync(1);
        (sole.LogWrites.Hangs, sole.ExpectedFault) = (true, ReplicaFaultKind.DiskSlow);
        _ = stage.ProposeAsync(sole, "pending");
        await stage.KeepAsync(() => FaultOf(sole) is null, "the replica waits until the limit", LimitTimeouts);
        await stage.UntilAsync(() => FaultOf(sole) == ReplicaFaultKind.DiskSlow, "the replica stops", timeouts: 1);
    }

    private static async Task RefusePreVotesAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        followers[0].LogWrites.Hangs = true;
        await stage.ChangeAsync(leader);
        await stage.UntilAsync(() => StatusOf(followers[0]).DiskPause is not null, "the disk is seen to block");
        leader.Crash();
        await stage.KeepAsync(() => TermOf(followers) == term, "the term stays", timeouts: 10);
    }

    // Without a leader no replica has a reason to write, so only a measurement can show the recovery.
    private static async Task RecoverAsync(Stage stage, Func<Machine, WriteSpeed[]> slowed)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var writes = followers.SelectMany(slowed).ToList();
        writes.ForEach(kind => kind.Delay = TimeSpan.FromSeconds(6));
        leader.Crash();
        await stage.UntilAsync(() => followers.All(machine => machine.Life!.Engine!.Cluster.Stretch > 32), "the timeouts grow", timeouts: 100);
        writes.ForEach(kind => kind.Delay = TimeSpan.Zero);
        await stage.UntilAsync(() => followers.All(machine => machine.Life!.Engine!.Cluster.Stretch <= 16), "the timeouts shrink", timeouts: 30);
        await stage.UntilAsync(() => followers.Any(Leads), "a voter leads", timeouts: 20);
        await stage.ServeAsync(followers);
    }

    // The candidate is cut off, so its vote stays its last write. StorageRules checks the file.
    private static async Task MeasureVoteAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        foreach (var follower in followers) follower.VoteWrites.Delay = ElectionTimeout / 4;
        leader.Crash();
        await stage.UntilAsync(() => TermOf(followers) > term, "a candidate votes for itself");
        var candidate = followers.First(machine => TermOf(machine) > term);
        stage.Separate(candidate);
        var writes = candidate.Life!.Disk.VoteWrites;
        await stage.UntilAsync(() => candidate.Life.Disk.VoteWrites > writes, "the candidate measures its disk");
    }

    private static async Task MeasureLogAsync(Stage stage)
    {
        stage.RemoveJitter();
        var (leader, _) = await stage.FoundAsync(3);
        leader.LogWrites.Delay = ElectionTimeout / 5;
        await stage.ChangeAsync(leader);
        stage.Separate(leader);
        _ = stage.ProposeAsync(leader, "pending");
        var log = leader.Life!.Engine!.Log;
        await stage.UntilAsync(() => log.Flushes.Idle > ElectionTimeout, "the log is idle");
        var end = log.Durable;
        await stage.UntilAsync(() => log.Durable > end, "the replica measures its disk");
        Require(log.LastEntryIndex > log.LastCommittedEntryIndex, "the last entry is not committed");
    }

    private static async Task RequireUnreadyAsync(Stage stage, Machine machine)
    {
        await stage.UntilAsync(() => StatusOf(machine).DiskPause >= TimeSpan.FromSeconds(2), $"{machine} reports the pause");
        var health = await machine.Life!.CheckReadyAsync();
        Require(health.Status == HealthStatus.Unhealthy, $"{machine} is not ready");
        Require(health.Description!.Contains("disk_answers: The disk has not responded for 2.", StringComparison.Ordinal), "the check names the pause");
    }
}
