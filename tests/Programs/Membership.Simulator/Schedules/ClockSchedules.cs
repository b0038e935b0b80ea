using Membership.Replication;
using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Testing.Transport;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A wrong clock of a minority neither leads nor moves the cluster's time.</summary>
internal static class ClockSchedules
{
    private static readonly TimeSpan Year = TimeSpan.FromDays(365);

    public static IEnumerable<Schedule> All =>
    [
        new("one that jumps just before its election does not move the cluster's time", JumpBeforeElectionAsync),
        new("that of a replica without a vote does not count", IgnoreStandbyAsync),
        new("a replica that starts with a wrong one never serves as the leader", StartWrongAsync),
        new("a wrong one does not move the cluster's time while no peer reports the time", HidePeersAsync),
        new("a change with a lost answer is applied once although all jump by ten minutes", stage => RetryAfterJumpAsync(stage, TimeSpan.FromMinutes(10))),
        new("a change with a lost answer is applied once although all jump by a year", stage => RetryAfterJumpAsync(stage, Year)),
    ];

    // The transfer ends before the clocks are compared again, and a leader writes the time every 10 ms.
    private static async Task JumpBeforeElectionAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.ClockEntryPeriodMs = 10;
        var (leader, followers) = await stage.FoundAsync(3);
        var (wrong, term) = (followers[0], TermOf(leader));
        _ = leader.Life!.Replica.TransferLeadershipAsync(wrong.Id);
        await stage.UntilAsync(() => TermOf(wrong) > term, "the vote begins");
        wrong.ClockError = Year;
        await stage.UntilAsync(() => wrong.Life!.Engine!.Cluster.IsElected, "the wrong clock is elected");

        await RequireRightLeaderAsync(stage, wrong);
        await stage.ChangeAsync(wrong);
        RequireRightTime(stage);
    }

    // Two of four clocks are wrong by the same amount, and one of the two replicas has no vote.
    private static async Task IgnoreStandbyAsync(Stage stage)
    {
        var (wrong, _) = await stage.FoundAsync(3);
        var standby = stage.Cluster.Machines[3];
        foreach (var machine in stage.Voters) machine.Crash();
        wrong.ClockError = standby.ClockError = TimeSpan.FromHours(1);
        stage.Cluster.Configure = options =>
        {
            options.Replicas.Add(standby.Address);
            options.Bootstrap = false;
        };
        foreach (var machine in stage.Voters) await machine.StartAsync();
        await standby.InstallAsync(stage.Voters);

        await RequireRightLeaderAsync(stage, wrong);
        Require(StatusOf(standby).Role == ReplicaRole.Standby, "the fourth replica has no vote");
        RequireRightTime(stage);
    }

    // Before its first periodic comparison, the replica can win an election. It then steps down without accepting a request.
    private static async Task StartWrongAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var wrong = followers[0];
        wrong.Crash();
        wrong.ClockError = TimeSpan.FromSeconds(-10);
        await wrong.StartAsync();
        await stage.UntilAsync(() => StatusOf(wrong).HasClockSkew, "the wrong clock is noticed");
        leader.Crash();
        await stage.KeepAsync(() => wrong.Life!.Engine!.Leadership.Current is null, "the wrong clock begins no leadership", timeouts: 20);
    }

    // Raft reaches the other replicas, but the peer channel does not.
    private static async Task HidePeersAsync(Stage stage)
    {
        var (wrong, others) = await stage.FoundAsync(3);
        foreach (var machine in stage.Voters) machine.Crash();
        wrong.ClockError = TimeSpan.FromHours(1);
        foreach (var other in others) stage.Links.Block(wrong.Id, other.Id, Traffic.Peers);
        await wrong.StartAsync();
        await others[0].StartAsync();
        var change = stage.ProposeAsync(wrong, "early");
        await stage.KeepAsync(() => !change.IsCompleted || !change.Result.IsOk, "the wrong clock makes no change", timeouts: 20);

        await others[1].StartAsync();
        await stage.UntilAsync(() => others.Any(Leads), "a right clock leads", timeouts: 40);
        await stage.ServeAsync(others);
        RequireRightTime(stage);
    }

    // The leader's entries arrive, but the answers do not. The next leader has the change, and its clock has jumped in the meantime.
    private static async Task RetryAfterJumpAsync(Stage stage, TimeSpan jump)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 60_000;
        var (leader, followers) = await stage.FoundAsync(3);
        var (replica, keys) = (leader.Life!.Replica, new Keys());
        var node = (await replica.ProposeAsync(new RegisterNode(keys.Next()), Actor.Admin())).Results.Node;
        var ofClient = new Proposal(new(7, 1), default, Actor.Admin(), new RotateNodeKey(node, keys.Next()));
        Require((await replica.ProposeAsync(ofClient)).Results.Number == 2, "the key has its second version");
        await stage.ServeAsync(stage.Voters);

        var last = StatusOf(leader).LastIndex;
        var change = replica.ProposeAsync(new RotateNodeKey(node, keys.Next()), Actor.Admin());
        await stage.UntilAsync(() => followers.Any(machine => StatusOf(machine).LastIndex > last), "a follower has the change");
        foreach (var follower in followers) stage.Links.Cut(follower.Id, leader.Id, Traffic.Raft);
        foreach (var machine in stage.Voters) machine.ClockError = jump;
        await stage.UntilAsync(() => followers.Any(Leads), "another voter leads");
        stage.Mend();
        Require(await change is { IsOk: true, Results.Number: 3 }, "the change is applied once");

        // A client's own retry is not applied again either, although it is not signed.
        var next = await stage.ServeAsync(stage.Voters);
        Require(TimeOf(next) > stage.Cluster.Time.GetUtcNow() + jump - TimeSpan.FromMinutes(1), "the cluster's time has jumped");
        Require(await next.Life!.Replica.ProposeAsync(ofClient) is { IsOk: true, Repeated: true, Results.Number: 2 }, "the retry finds its outcome");
    }

    private static async Task RequireRightLeaderAsync(Stage stage, Machine wrong)
    {
        await stage.UntilAsync(() => StatusOf(wrong).HasClockSkew && !Leads(wrong), "the wrong clock is noticed");
        await stage.ServeAsync([.. stage.Voters.Except([wrong])]);
        Require(!Leads(wrong), "a right clock leads");
    }

    private static void RequireRightTime(Stage stage) => Require(
        stage.Voters.All(machine => TimeOf(machine) <= stage.Cluster.Time.GetUtcNow()), "the cluster's time is not ahead");

    private static DateTimeOffset TimeOf(Machine machine) => DateTimeOffset.FromUnixTimeMilliseconds(StatusOf(machine).ClusterTime);
}
