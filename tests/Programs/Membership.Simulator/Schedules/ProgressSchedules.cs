using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Simulator.Rules;
using Membership.Testing.Transport;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Membership.Simulator.Schedules.LinkSchedules;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A leader stays exactly as long as a majority gets changes committed through it, or their bytes move.</summary>
internal static class ProgressSchedules
{
    private const int FollowerStandsStill = 136;
    private const int GivesWay = 204;
    private const int CannotCallLeader = 205;
    private const int WritesSlowly = 207;
    private const int LargeBytes = 70_000;

    public static IEnumerable<Schedule> All =>
    [
        new("a leader whose links lose large packets gives way", stage => LoseEntryAsync(stage, (from, to) => stage.Links.LoseLargePackets(from, to))),
        new("a leader that cannot call the peer addresses gives way", stage => LoseEntryAsync(stage, (from, to) => stage.Links.Block(from, to, Traffic.Peers))),
        new("a leader that large changes do not reach gives way", LoseForwardsAsync),
        new("a leader with two different majorities gives way", SplitMajoritiesAsync),
        new("a leader that applies nothing gives way", HoldApplyingAsync),
        new("a leader with a much slower disk gives way", SlowDiskAsync),
        new("a leader gives way when its callers are a majority only with a slow disk", NeedSlowCallerAsync),
        new("large changes commit beside frozen followers", stage => CommitBesideSilentAsync(stage, machine => machine.Life!.Process.Pause())),
        new("large changes commit beside followers with slow disks", stage => CommitBesideSilentAsync(stage, machine => machine.SlowDiskBy(ElectionTimeout))),
        new("a leader gives way when its only callers get no entries", StarveCallerAsync),
        new("a leader gives way when its only callers get no snapshot", StarveFetchAsync),
        new("a leader stays while the largest changes arrive from all followers", ForwardLargestAsync),
        new("a leader stays when only its old connections are slow", ReplaceConnectionsAsync),
        new("a former leader lets the others stand first", DeferAsync),
        new("a former leader that alone can win does not wait longer because the timeouts grow", DeferAloneAsync),
        new("a former leader's wait does not grow with a pause, beside a hung disk", stage => DeferAfterPauseAsync(stage, HangDisk)),
        new("a former leader's wait does not grow with a pause, beside an emptied folder", stage => DeferAfterPauseAsync(stage, EmptyFolder)),
        new("a former leader's wait does not grow with a pause, beside a firewalled voter", stage => DeferAfterPauseAsync(stage, CutRaftLinks)),
        new("timeouts do not grow while a majority responds only with an emptied folder", WaitBesideEmptiedAsync),
        new("the delay of a former leader shrinks with the timeouts", DeferAfterSlowDisksAsync),
        new("a reader that cannot call the leader reports it", BlockReaderAsync),
    ];

    private static async Task LoseEntryAsync(Stage stage, Action<string, string> fault)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage);
        var term = TermOf(leader);
        foreach (var follower in followers) fault(leader.Id, follower.Id);
        await stage.ChangeAsync(followers[0]);
        await stage.KeepLeaderAsync(leader, term);

        var large = ProposeBallastAsync(followers[0], LargeBytes);
        await stage.UntilAsync(() => leader.Life!.Engine!.Progress.StandsStill, "the leader notices the entry");
        await RequireFindingAsync(leader, "applies", HealthStatus.Unhealthy);
        await RequireSuccessorAsync(stage, leader, "link");
        await large;
    }

    // The followers fail one after the other, and the small changes of the first one succeed again meanwhile.
    private static async Task LoseForwardsAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage, options => options.RequestLimitMs = 5_000);
        foreach (var follower in followers) stage.Links.LoseLargePackets(follower.Id, leader.Id);
        foreach (var follower in followers)
        {
            await stage.ChangeAsync(follower);
            var outcome = await follower.Life!.Replica.ProposeAsync(Probe.Ballast(5_000), Actor.Admin());
            Require(outcome.Code == Code.OutcomeUnknown || !Leads(leader), "the large change does not arrive");
            await stage.UntilAsync(() => stage.HasLogged(follower, CannotCallLeader) || !Leads(leader), "the follower warns");
        }

        await RequireSuccessorAsync(stage, leader, "link");
        foreach (var follower in followers) await ProposeBallastAsync(follower, 5_000);
    }

    private static async Task NeedSlowCallerAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(5);
        followers[0].SlowDiskBy(2 * ElectionTimeout);
        foreach (var follower in followers[1..3]) stage.Cut(leader, follower, Traffic.Peers);
        stage.TimeoutsToWait = 20;
        await stage.RepeatAsync(async () => !(await stage.ProposeAsync(leader, "load")).IsOk || !Leads(leader), "the load ends");
        await stage.UntilAsync(() => stage.HasLogged(leader, GivesWay), "the leader gives way");
    }

    private static async Task SplitMajoritiesAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        stage.Links.Block(followers[0].Id, leader.Id);
        stage.Links.Block(leader.Id, followers[1].Id);
        await RequireSuccessorAsync(stage, leader, $"the calls of '{followers[0]}' do not arrive");
    }

    private static async Task HoldApplyingAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(3);
        leader.Life!.Disk.Applying = new TaskCompletionSource().Task;
        _ = stage.ProposeAsync(leader, "pending");
        await RequireSuccessorAsync(stage, leader, "it has stopped applying");
    }

    // The writes are too short for a missed heartbeat, but each change would wait for one.
    private static async Task SlowDiskAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage);
        leader.SlowDiskBy(ElectionTimeout / 4);
        for (var i = 0; i < 3; i++) await stage.ChangeAsync(followers[0]);
        await RequireSuccessorAsync(stage, leader, "its disk");
        Require(stage.HasLogged(leader, WritesSlowly), "the voter warns of its disk");
    }

    // One follower has the entry, and another one only a part. The Raft package would then wait for the whole backlog of the silent voters.
    private static async Task CommitBesideSilentAsync(Stage stage, Action<Machine> silence)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage, voters: 5);
        var term = TermOf(leader);
        stage.Links.Throttle(leader.Id, followers[0].Id, bytesPerSecond: 1_000_000);
        Array.ForEach(followers[2..], silence);
        for (var round = 0; round < 12; round++)
        {
            await stage.KeepLeaderAsync(leader, term, timeouts: 2);
            for (var i = 0; i < round; i++) await stage.ChangeAsync(leader);
            var large = ProposeBallastAsync(leader, 3 * LargeBytes);
            await stage.UntilAsync(() => large.IsCompleted, "the large change is committed", timeouts: 3);
            await large;
        }

        Require(Leads(leader) && TermOf(leader) == term, "the leader stays");
    }

    // The leader commits with the follower that cannot call it. The other one answers heartbeats and calls, but lacks a large entry.
    private static async Task StarveCallerAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage);
        stage.Links.LoseLargePackets(leader.Id, followers[1].Id, Traffic.Peers);
        await ProposeBallastAsync(leader, LargeBytes);
        await stage.UntilAsync(() => stage.HasLogged(leader, FollowerStandsStill), "the leader names the follower");
        await RequireFindingAsync(followers[1], "applies", HealthStatus.Unhealthy);
        stage.Links.Block(followers[0].Id, leader.Id);
        await RequireSuccessorAsync(stage, leader, $"'{followers[1]}' reports");
    }

    // Each attempt to fetch the snapshot fails, and the next one begins at once.
    private static async Task StarveFetchAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.SnapshotBytes = 65_536;
        var (leader, followers) = await stage.FoundAsync(3);
        followers[1].Crash();
        for (var i = 0; i < 100; i++)
        {
            _ = await leader.Life!.Replica.ProposeAsync(new SetValue(Scope.Cluster, $"v{i}", $"{stage.Cluster.Chance.NextDouble()}"), Actor.Admin());
            await stage.ChangeAsync(leader);
            await ProposeBallastAsync(leader, 5_000);
        }

        stage.Links.LoseLargePackets(leader.Id, followers[1].Id, Traffic.Peers);
        await followers[1].StartAsync();
        await stage.UntilAsync(() => stage.HasLogged(followers[1], "Fetching the snapshot"), "the fetch begins");
        await stage.UntilAsync(() => followers[1].Life!.Engine!.Progress.StalledInTerm > 0, "the follower notices that nothing arrives");
        await stage.UntilAsync(() => leader.Life!.Engine!.Progress.Stalled.Any(), "the leader learns of it", timeouts: 2);
        stage.Links.Block(followers[0].Id, leader.Id);
        await RequireSuccessorAsync(stage, leader, $"'{followers[1]}'");
    }

    private static async Task ForwardLargestAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage);
        var term = TermOf(leader);
        new LastingLinks(stage.Cluster).ThrottleAll(stage.Voters);
        var large = Task.WhenAll(followers.Select(follower => ProposeBallastAsync(follower, Limits.Production.MutationBytesMax - 4_000)));
        await stage.Cluster.WaitAsync(10, 20);
        foreach (var follower in followers) _ = stage.ProposeAsync(follower, "behind");
        await large;
        Require(!stage.HasLogged(leader, "closed in the middle of a message"), "no small change ends the transfer of a large one");
        Require(Leads(leader) && TermOf(stage.Voters) == term, "the leader stays");
    }

    private static async Task ReplaceConnectionsAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage);
        var term = TermOf(leader);
        await stage.KeepLeaderAsync(leader, term);
        foreach (var machine in stage.Voters) Array.ForEach(stage.Voters, other => machine.Life!.Network.StallLargeWrites(other.Address.PeerEndPoint));

        await ProposeBallastAsync(leader, LargeBytes);
        await Task.WhenAll(followers.Select(follower => ProposeBallastAsync(follower, 2 * LargeBytes)).Prepend(ProposeBallastAsync(leader, LargeBytes)));
        Require(Leads(leader) && TermOf(stage.Voters) == term, "the leader stays");
    }

    // The former leader has the longest log, so each of its candidacies would succeed.
    private static async Task DeferAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(3);
        for (var i = 0; i < 8; i++)
        {
            var former = leader;
            await stage.KeepLeaderAsync(former, TermOf(former), ProgressRules.TimeoutsMax / 2);
            await former.Life!.Engine!.Voter!.Elections.StepDownAsync(CancellationToken.None);
            leader = await stage.AgreeAsync(stage.Voters);
            Require(leader != former, "another voter leads");
        }
    }

    // The follower lacks an entry, and the third voter is dead. The timeouts double while the former leader lets the follower stand first.
    private static async Task DeferAloneAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        stage.Cut(leader, followers[0], Traffic.Raft);
        for (var i = 0; i < 3; i++) await stage.ChangeAsync(leader);
        followers[1].Crash();
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down");
        stage.Mend();
        await stage.UntilAsync(() => Leads(leader), "the former leader leads again", timeouts: 5);
    }

    // The paused follower lacks entries, and briefly names its old leader when it wakes up.
    private static async Task DeferAfterPauseAsync(Stage stage, Action<Stage, Machine> disable)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        followers[0].Life!.Process.Pause();
        for (var i = 0; i < 3; i++) await stage.ChangeAsync(leader);
        disable(stage, followers[1]);
        _ = stage.ProposeAsync(leader, "pending");
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down");
        await stage.Cluster.WaitAsync(15_000, 16_000);
        followers[0].Life!.Process.Resume(stage.Cluster.Chance);
        await stage.UntilAsync(() => Leads(leader), "the former leader leads again", ProgressRules.TimeoutsMax);
        await stage.ServeAsync(leader, followers[0]);
    }

    // With longer timeouts, the former leader would wait for many seconds after the next election that it loses.
    private static async Task WaitBesideEmptiedAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);

        // The timeouts may grow right after a won pre-vote.
        await stage.KeepLeaderAsync(leader, TermOf(leader));
        followers[0].Life!.Process.Pause();
        EmptyFolder(stage, followers[1]);
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down");
        await stage.Cluster.WaitAsync(15_000, 16_000);
        Require(leader.Life!.Engine!.Cluster.Stretch == 1, "the timeouts stay as configured");
        followers[0].Life!.Process.Resume(stage.Cluster.Chance);
        await stage.ServeAsync(leader, followers[0]);
    }

    private static void HangDisk(Stage stage, Machine machine) => machine.LogWrites.Hangs = machine.VoteWrites.Hangs = true;

    private static void EmptyFolder(Stage stage, Machine machine) => machine.Install(stage.Voters, bootstrap: false);

    private static void CutRaftLinks(Stage stage, Machine machine) => stage.Links.Isolate(machine.Id, Traffic.Raft);

    private static async Task DeferAfterSlowDisksAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 30_000;
        var (leader, followers) = await stage.FoundAsync(3);
        stage.TimeoutsToWait = 200;
        foreach (var machine in stage.Voters) machine.SlowDiskBy(2 * ElectionTimeout);
        for (var i = 0; i < 3; i++) await stage.ChangeAsync(leader);
        leader = await stage.AgreeAsync(stage.Voters);
        followers = [.. stage.Voters.Except([leader])];
        stage.Cut(leader, followers[0], Traffic.Raft);
        for (var i = 0; i < 3; i++) await stage.ChangeAsync(leader);
        followers[1].Crash();
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down");
        foreach (var machine in stage.Voters) machine.SlowDiskBy(TimeSpan.Zero);
        stage.Mend();
        await stage.UntilAsync(() => Leads(leader), "the former leader leads again", timeouts: 15);
    }

    private static async Task BlockReaderAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(3);
        var reader = await stage.AddReaderAsync(leader);
        stage.Links.Block(reader.Id, leader.Id);
        await stage.UntilAsync(() => stage.HasLogged(reader, CannotCallLeader), "the reader warns", ProgressRules.TimeoutsMax);
        await RequireFindingAsync(reader, "calls_leader", HealthStatus.Degraded);
        stage.Mend();
        await stage.RepeatAsync(async () => (await reader.Life!.CheckReadyAsync()).Data["calls_leader"] is "ok", "the finding ends");
    }

    private static async Task RequireSuccessorAsync(Stage stage, Machine leader, string cause)
    {
        Machine[] others = [.. stage.Voters.Except([leader])];
        await stage.UntilAsync(() => others.Any(Leads), "another voter leads", ProgressRules.TimeoutsMax);
        await stage.ServeAsync(others);
        Require(
            stage.Log.Exists(line => line.Replica == leader.Id && line.Id == GivesWay && line.Message.Contains(cause, StringComparison.Ordinal)),
            "the leader names the cause");
    }

    private static async Task RequireFindingAsync(Machine machine, string finding, HealthStatus status)
    {
        var health = await machine.Life!.CheckReadyAsync();
        Require(health.Status == status && health.Data[finding] is not "ok", $"{machine} is {status} because of {finding}");
    }
}
