using Membership.Replication;
using Membership.Simulator.Cluster;
using Membership.Testing.Transport;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>Replicas wait as long as their timeouts say. The timeouts grow only while a majority is too slow for them.</summary>
internal static class TimeoutSchedules
{
    private static readonly int[][] Factors = [[1, 4, 4], [1, 10, 10], [1, 1, 10], [4, 1, 1]];

    public static IEnumerable<Schedule> All =>
    [
        new("they grow until a leader is elected, and shrink when answers are fast again", GrowAndShrinkAsync),
        new("a follower that alone misses the leader keeps them", KeepAloneAsync),
        new("a leader that is cut off keeps them", KeepInPartitionAsync),
        new("a voter whose only peer is still starting keeps them", KeepBesideStartingAsync),
        new("a candidate that does not know the slow disks of the others does not keep them from a leader", OutrunSlowVotersAsync),
        new("a voter that keeps raising its term does not outrun a candidate", OutrunByTermsAsync),
        new("voters with slow peer channels replace a lost leader", ReplaceOverSlowChannelsAsync),
        .. Factors.Select(factors => Unequal("that nobody can call", (stage, leader, other) => stage.Links.Block(other.Id, leader.Id), factors)),
        .. Factors.Select(factors => Unequal("that can call nobody", (stage, leader, other) => stage.Links.Block(leader.Id, other.Id), factors)),
        .. Factors.Select(factors => Unequal("that receives nothing", (stage, leader, other) => stage.Links.Cut(other.Id, leader.Id), factors)),
        .. Factors.Select(factors => Unequal("whose polls also fail at times", BlockAndFlap, factors)),
        new("a former leader stops waiting for voters with longer ones when these shrink", StandAfterShrinkingAsync),
        new("a former leader whose own have grown does not keep voters with short ones waiting", StandAfterShortTimeoutsAsync),
        new("a leader whose followers become silent one by one steps down in time", StepDownInTimeAsync),
        new("an isolated leader sends clients elsewhere long before their limit", RefuseEarlyAsync),
        new("a reader that is cut off after the report of a commit sends the client elsewhere", RefuseAtReaderAsync),
    ];

    private static int StretchOf(Machine machine) => machine.Life!.Engine!.Cluster.Stretch;

    // A round trip takes longer than the timeout of a request.
    private static async Task GrowAndShrinkAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 10_000;
        await stage.FoundAsync(3);
        stage.Links.ConnectsAtOnce = true;
        stage.Links.Delay(ElectionTimeout * 0.3, Traffic.Raft);
        foreach (var machine in stage.Voters) machine.Crash();
        foreach (var machine in stage.Voters) await machine.StartAsync();
        await stage.UntilAsync(() => stage.Voters.Any(Leads), "a voter leads", timeouts: 40);
        var leader = await stage.ServeAsync(stage.Voters);
        Require(StretchOf(leader) > 1, "the timeouts have grown");

        stage.Links.Delay(SimulatedCluster.UsualDelay);
        await stage.UntilAsync(() => stage.Voters.All(machine => StretchOf(machine) == 1), "the timeouts shrink", timeouts: 100);
    }

    private static async Task KeepAloneAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);

        // A pre-vote that the follower has won in the first election still counts as a failing election for a few timeouts.
        await stage.KeepLeaderAsync(leader, term, timeouts: 4);
        stage.Cut(leader, followers[0], Traffic.Raft);
        await stage.KeepAsync(() => StretchOf(followers[0]) == 1 && Leads(leader) && TermOf(stage.Voters) == term, "timeouts and leader stay", timeouts: 35);
        Require(stage.HasAsked(followers[0]), "the follower has stood");
    }

    private static async Task KeepInPartitionAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(3);
        await stage.KeepLeaderAsync(leader, TermOf(leader));
        stage.Separate(leader);
        await stage.KeepAsync(() => StretchOf(leader) == 1, "the timeouts stay", timeouts: 20);
    }

    // A replica that replays its log answers calls, but cannot vote yet.
    private static async Task KeepBesideStartingAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        await stage.KeepLeaderAsync(leader, TermOf(leader));
        leader.Crash();
        followers[0].Crash();
        stage.Cluster.Starting += life => life.Disk.Applying = new TaskCompletionSource().Task;
        leader.Start();
        await stage.KeepAsync(() => StretchOf(followers[1]) == 1, "the timeouts stay", timeouts: 10);
        Require(!leader.Life!.Started.IsCompleted, "the peer is still starting");
        Require(followers[1].Life!.Engine!.Progress.IsCutOffFor(ElectionTimeout), "the voter counts as cut off");
    }

    // The candidate stands before the others do. They grant each vote too late for it, and then wait for it again.
    private static async Task OutrunSlowVotersAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 10_000;
        var (leader, followers) = await stage.FoundAsync(3);
        Machine[] slow = [leader, followers[0]];
        foreach (var machine in slow) machine.SlowDiskBy(ElectionTimeout);
        foreach (var machine in slow) stage.Cut(machine, followers[1], Traffic.Peers);
        stage.TimeoutsToWait = 150;
        for (var i = 0; i < 3; i++) await stage.ChangeAsync(leader);
        await stage.Cluster.WaitAsync(5 * ElectionTimeout);
        await leader.Life!.Engine!.Voter!.Elections.StepDownAsync(CancellationToken.None);
        await stage.ServeAsync(slow);
    }

    // A voter with a very slow disk does this: each of its campaigns ends with storing a new term. The candidate finds a higher term after every timeout.
    private static async Task OutrunByTermsAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (candidate, rising) = (followers[0].Life!.Engine!.Cluster, followers[1].Life!.Engine!.Cluster);
        rising.IsEligible = () => false;
        leader.Crash();
        for (var round = 0; round < 40 && !candidate.IsElected; round++)
        {
            await rising.RaiseTermAsync(rising.AuditTrail.Term + 1, CancellationToken.None);
            await stage.Cluster.WaitAsync(ElectionTimeout / 3);
        }

        Require(candidate.IsElected, "the candidate wins while the terms still rise");
    }

    private static async Task ReplaceOverSlowChannelsAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 10_000;
        var (leader, followers) = await stage.FoundAsync(3);
        stage.Links.ConnectsAtOnce = true;
        stage.Links.Delay(TimeSpan.FromMilliseconds(700), Traffic.Peers);
        leader.Crash();
        await stage.UntilAsync(() => followers.Any(Leads), "a voter leads", timeouts: 50);
        await stage.ChangeAsync(followers.First(Leads));
    }

    private static Schedule Unequal(string fault, Action<Stage, Machine, Machine> inject, int[] factors) => new(
        $"a leader {fault} does not return when they are {string.Join(", ", factors)} times the default",
        stage => ReplaceWithUnequalTimeoutsAsync(stage, inject, factors));

    // Nobody can call the leader, and its own peer connection to the last voter keeps breaking.
    private static void BlockAndFlap(Stage stage, Machine leader, Machine other)
    {
        if (other == stage.Voters[^1]) _ = FlapAsync();

        async Task FlapAsync()
        {
            stage.Links.CutsBreak = true;
            for (var flap = 0; flap < 100; flap++)
            {
                stage.Links.Mend();
                foreach (var follower in stage.Voters[1..]) stage.Links.Block(follower.Id, leader.Id);
                await stage.Cluster.WaitAsync(1_000, 1_500);
                stage.Links.Block(leader.Id, other.Id, Traffic.Peers);
                await stage.Cluster.WaitAsync(200, 600);
            }
        }
    }

    // GC pauses and slow disks extend the timeouts of only some voters. The first factor is the leader's.
    private static async Task<(Machine Leader, Machine[] Followers)> FoundWithUnequalTimeoutsAsync(Stage stage, int[] factors)
    {
        var factorOf = stage.Cluster.Machines.Zip(factors).ToDictionary(pair => pair.First.Id, pair => pair.Second);
        stage.Cluster.Configure = options =>
        {
            options.ElectionTimeoutMinMs *= factorOf[options.ReplicaId];
            options.ElectionTimeoutMaxMs *= factorOf[options.ReplicaId];
            options.RequestLimitMs = 10_000;
        };
        stage.TimeoutsToWait = 15 * factors.Max();
        var (first, _) = await stage.FoundAsync(3);
        var (leader, followers) = (stage.Voters[0], stage.Voters[1..]);
        if (first != leader) await first.Life!.Replica.TransferLeadershipAsync(leader.Id);
        Require(await stage.ServeAsync(stage.Voters) == leader, "the first voter leads");
        return (leader, followers);
    }

    // The pending write gives the leader the longest log.
    private static async Task ReplaceWithUnequalTimeoutsAsync(Stage stage, Action<Stage, Machine, Machine> inject, int[] factors)
    {
        var (leader, followers) = await FoundWithUnequalTimeoutsAsync(stage, factors);
        var term = TermOf(leader);
        foreach (var follower in followers) inject(stage, leader, follower);
        _ = stage.ProposeAsync(leader, "pending");
        await stage.UntilAsync(() => followers.Any(Leads) || HasReturned(), "another voter leads");
        Require(!HasReturned(), "the former leader is not elected again");
        await stage.ServeAsync(followers);
        await stage.KeepAsync(() => !HasReturned(), "the former leader stays out");

        bool HasReturned() => leader.Life!.Engine!.Cluster.IsElected && TermOf(leader) > term;
    }

    // The followers cannot win, and would get three of their long timeouts to try.
    private static async Task StandAfterShrinkingAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithUnequalTimeoutsAsync(stage, [1, 10, 10]);
        foreach (var follower in followers) follower.Life!.Engine!.Cluster.IsEligible = () => false;
        stage.Links.Isolate(leader.Id, Traffic.Raft);
        await stage.UntilAsync(() => followers.All(follower => follower.Life!.Engine!.Cluster.Contact.IsLost), "the followers miss the leader");
        stage.Mend();
        foreach (var options in followers.Select(follower => follower.Life!.Options))
        {
            options.ElectionTimeoutMinMs /= 10;
            options.ElectionTimeoutMaxMs /= 10;
        }

        await stage.UntilAsync(() => Leads(leader), "the former leader leads again", timeouts: 10);
    }

    // Failed elections extend the leader's timeouts while it alone may stand. Afterwards it is again the only voter that can win.
    private static async Task StandAfterShortTimeoutsAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var elections = leader.Life!.Engine!.Voter!.Elections;
        foreach (var follower in followers) follower.Life!.Engine!.Cluster.IsEligible = () => false;
        stage.Links.Isolate(leader.Id, Traffic.Raft);
        await stage.UntilAsync(() => StretchOf(leader) == 8, "the timeouts grow", timeouts: 40);
        stage.Mend();
        await stage.UntilAsync(() => Leads(leader), "the former leader leads again", timeouts: 20);
        await stage.KeepLeaderAsync(leader, TermOf(leader), timeouts: 1);
        await elections.StepDownAsync(CancellationToken.None);
        await stage.UntilAsync(() => Leads(leader), "the former leader leads a third time", timeouts: 20);
    }

    // Each change sends a request to the silent follower. The leader must not wait for these requests one after another.
    private static async Task StepDownInTimeAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        stage.Links.Isolate(followers[0].Id, Traffic.Raft);
        for (var i = 0; i < 12; i++) await stage.ChangeAsync(leader);
        stage.Links.Isolate(leader.Id, Traffic.Raft);
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down", timeouts: 2);
        stage.Mend();
        await stage.ServeAsync(stage.Voters);
    }

    // A client can go to another replica. An embedded caller cannot, so it waits.
    private static async Task RefuseEarlyAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 60_000;
        var (leader, followers) = await stage.FoundAsync(3);
        var replica = leader.Life!.Replica;
        stage.Links.Isolate(leader.Id, Traffic.Raft);
        var change = replica.ProposeAsync(stage.NewProposal("of-client"), canGoElsewhere: true, CancellationToken.None);
        var embedded = stage.ProposeAsync(leader, "embedded");
        await stage.UntilAsync(() => change.IsCompleted, "the client gets an answer", timeouts: 6);
        Require((await change).Code is Code.OutcomeUnknown or Code.Unavailable, "the change is not acknowledged");
        var read = replica.ConfirmForClientAsync(CancellationToken.None);
        await stage.UntilAsync(() => read.Exception?.InnerException is ReplicaUnavailableException, "a read is refused", timeouts: 1);
        await stage.ServeAsync(followers);
        Require(!embedded.IsCompleted, "the embedded caller waits");

        stage.Mend();
        Require((await embedded).IsOk, "the embedded change succeeds");
    }

    private static async Task RefuseAtReaderAsync(Stage stage)
    {
        stage.Cluster.Configure = options => options.RequestLimitMs = 60_000;
        var (leader, _) = await stage.FoundAsync(1);
        var reader = await stage.AddReaderAsync(leader);
        stage.Separate(reader);
        await stage.ChangeAsync(leader);
        reader.Life!.Engine!.Log.NoteCommit(leader.Life!.Engine!.Log.ReadLastCommitted());

        var read = reader.Life.Replica.ReadNetworkAsync(new(1), StatusOf(leader).Revision, canGoElsewhere: true, CancellationToken.None).AsTask();

        await stage.UntilAsync(() => read.IsCompleted, "the client gets an answer", timeouts: 20);
        var refusal = read.Exception?.InnerException as ReplicaUnavailableException;
        Require(refusal?.Message.Contains("knows no leader", StringComparison.Ordinal) is true, "the reader names the missing leader");
    }
}
