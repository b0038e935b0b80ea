using Membership.Replication;
using Membership.Replication.Peers;
using Membership.Replication.Transport;
using Membership.Simulator.Actors;
using Membership.Simulator.Cluster;
using Membership.Testing.Transport;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>Slow, long and one-way links between replicas.</summary>
internal static class LinkSchedules
{
    private const int Megabyte = 1_000_000;
    private const int GivesWay = 204;
    private const int CannotCallLeader = 205;
    private const int SourceFails = 223;

    private static readonly TimeSpan Slowness = TimeSpan.FromMilliseconds(200);

    public static IEnumerable<Schedule> All =>
    [
        new("a follower far behind catches up over a slow one without an election", CatchUpAsync),
        new("a leader stays while its only follower fetches a snapshot over a slow one", FetchSnapshotAsync),
        new("the largest mutation commits over slow ones despite a short limit", CommitLargestAsync),
        new("a call and a small change wait for the large change before them", CallBehindChangeAsync),
        new("a round trip of 30 ms with TLS works with the documented timeouts", stage => ServeFarAsync(stage, 30, electionMinMs: 300)),
        new("a round trip of 100 ms with TLS works with the documented timeouts", stage => ServeFarAsync(stage, 100, electionMinMs: 1_000)),
        new("a round trip of 200 ms with TLS works with the documented timeouts", stage => ServeFarAsync(stage, 200, electionMinMs: 2_000)),
        new("a follower with a long one keeps up", stage => KeepUpAsync(stage, machine => stage.Links.Delay(Slowness / 2, to: machine.Id))),
        new("a follower with a slow disk keeps up", stage => KeepUpAsync(stage, machine => machine.SlowDiskBy(Slowness))),
        new("a leader that cannot send is replaced", stage => CutOneWayAsync(stage, canSend: false)),
        new("a leader that cannot receive is replaced", stage => CutOneWayAsync(stage, canSend: true)),
        new("a leader of 3 that nobody can call gives way", stage => GiveWayAsync(stage, 3, Traffic.All)),
        new("a leader of 5 whose peer address nobody can call gives way", stage => GiveWayAsync(stage, 5, Traffic.Peers)),
        new("a follower that cannot call the leader is not ready, and says why", BlockFollowerAsync),
        new("a distant reader gets several answers without a new pull", PullAheadAsync),
        new("a burst of changes does not overfill the slow one of a reader", BurstAsync),
    ];

    private static async Task CatchUpAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage);
        var (behind, term) = (followers[0], TermOf(leader));
        behind.Crash();
        for (var i = 0; i < 12; i++) await Task.WhenAll(Enumerable.Range(0, 25).Select(_ => ProposeBallastAsync(leader, 40_000)));
        var last = StatusOf(leader).LastIndex;

        stage.Links.Throttle(behind.Id, 4 * Megabyte);
        await behind.StartAsync();
        await stage.UntilAsync(() => StatusOf(behind).LastIndex >= last, "the follower catches up");
        await stage.KeepLeaderAsync(leader, term);
    }

    // The third voter is down, so each failed request to the follower would cost the leader its majority.
    private static async Task FetchSnapshotAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage, options => options.SnapshotBytes = 64 << 10);
        var (behind, term, content) = (followers[0], TermOf(leader), new byte[60_000]);
        behind.Crash();
        for (var i = 0; i < 60; i++)
        {
            stage.Cluster.Chance.NextBytes(content);
            var value = new SetValue(Scope.Cluster, $"v{i}", ValueContent.FromBytes(content));
            Require((await leader.Life!.Replica.ProposeAsync(value, Actor.Admin())).IsOk, "the value is set");
        }

        stage.Links.Throttle(leader.Id, Megabyte);
        await behind.StartAsync();
        await stage.UntilAsync(() => stage.HasLogged(behind, "Fetching the snapshot"), "the fetch begins");
        var (last, began) = (StatusOf(leader).LastIndex, stage.Cluster.Time.Now);
        followers[1].Crash();
        await stage.UntilAsync(() => StatusOf(behind).AppliedIndex >= last, "the follower catches up", timeouts: 20);
        Require(stage.Cluster.Time.Now - began > 2 * ElectionTimeout, "the fetch takes longer than a leader waits for a majority");
        Require(await stage.ServeAsync(leader, behind) == leader && TermOf(leader) == term, "the leader stays");
    }

    // Such a change takes 4 s to reach a majority, and 4 s more to reach the leader when a follower forwards it.
    private static async Task CommitLargestAsync(Stage stage)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage, options => options.RequestLimitMs = 2_000);
        var term = TermOf(leader);
        foreach (var machine in stage.Voters) stage.Links.Throttle(machine.Id, Megabyte);
        foreach (var machine in new[] { leader, followers[0] }) await ProposeBallastAsync(machine, Limits.Production.MutationBytesMax - 4_000);
        Require(await stage.ServeAsync(stage.Voters) == leader && TermOf(leader) == term, "the leader stays");
    }

    // The change needs a second on the connection, and others may take 0.3 s. A leader accepts calls only from voters, so the caller has its id.
    private static async Task CallBehindChangeAsync(Stage stage)
    {
        var (leader, _) = await FoundWithLargeFilesAsync(stage, voters: 1);
        var options = new PeerOptions { Network = stage.Cluster.Network.For("caller"), CallTimeout = ElectionTimeout / 2 };
        options = options with { ForwardGrace = TimeSpan.Zero };
        await using var peer = new PeerClient(new(leader.Id, leader.Address.PeerEndPoint), new("simulated", leader.Id, 2), null, options, stage.Cluster.Time);
        await peer.GetClockAsync();
        stage.Links.Throttle(leader.Id, Megabyte);
        var began = stage.Cluster.Time.Now;

        var change = peer.ForwardAsync([new byte[Megabyte]], [1], TimeSpan.FromSeconds(30));
        var small = peer.ForwardAsync([new byte[1]], [1], options.CallTimeout);
        await peer.GetClockAsync();

        await Task.WhenAll(change, small);
        Require(stage.Cluster.Time.Now - began > options.CallTimeout, "the call takes longer than its timeout");
    }

    private static async Task ServeFarAsync(Stage stage, int roundTripMs, int electionMinMs)
    {
        stage.RemoveJitter();
        stage.Links.Delay(TimeSpan.FromMilliseconds(roundTripMs / 2.0));
        stage.Cluster.Configure = options =>
            (options.ElectionTimeoutMinMs, options.ElectionTimeoutMaxMs, options.RequestLimitMs) = (electionMinMs, 2 * electionMinMs, 10_000);
        stage.UseTls();
        stage.TimeoutsToWait *= (int)Math.Ceiling(2 * electionMinMs / ElectionTimeout.TotalMilliseconds);
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        for (var i = 0; i < 5; i++) Require((await stage.ProposeAsync(followers[i % 2], $"far-{i}")).IsOk, "a follower makes a change");
        await stage.KeepLeaderAsync(leader, term);
    }

    // The leader commits with the other follower, and starts many rounds while this one handles a single request.
    private static async Task KeepUpAsync(Stage stage, Action<Machine> slowDown)
    {
        var (leader, followers) = await FoundWithLargeFilesAsync(stage);
        slowDown(followers[0]);
        var earlier = new Queue<long>();
        for (var i = 0; i < 150; i++)
        {
            await Task.WhenAll(stage.ChangeAsync(leader), stage.Cluster.WaitAsync(Slowness / 10));
            earlier.Enqueue(StatusOf(leader).AppliedIndex);
            if (earlier.Count > 40) Require(StatusOf(followers[0]).AppliedIndex >= earlier.Dequeue(), "the follower lags by at most four of its requests");
        }
    }

    private static async Task CutOneWayAsync(Stage stage, bool canSend)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        foreach (var follower in followers) stage.Links.Cut((canSend ? follower : leader).Id, (canSend ? leader : follower).Id, Traffic.Raft);
        await stage.ServeAsync(followers);
        stage.Mend();
        await stage.ServeAsync(stage.Voters);
    }

    private static async Task GiveWayAsync(Stage stage, int count, Traffic blocked)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        foreach (var follower in followers) stage.Links.Block(follower.Id, leader.Id, blocked);
        await stage.UntilAsync(() => followers.Any(Leads), "another voter leads", timeouts: 20);
        await stage.ServeAsync(followers);
        Require(stage.HasLogged(leader, GivesWay) && stage.HasLogged(leader, $"'{followers[0]}'"), "the leader names the cause");
    }

    private static async Task BlockFollowerAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (follower, term) = (followers[0], TermOf(leader));
        foreach (var other in stage.Voters) stage.Links.Block(follower.Id, other.Id);
        await stage.UntilAsync(() => stage.HasLogged(follower, CannotCallLeader), "the follower warns");
        var health = await follower.Life!.CheckReadyAsync();
        Require(health.Status == HealthStatus.Unhealthy && health.Data["calls_leader"] is not "ok", "the follower is not ready");
        await stage.ServeAsync(leader, followers[1]);
        await stage.KeepLeaderAsync(leader, term);

        // The other findings include the thread pool, which all replicas of a simulation share.
        stage.Mend();
        await stage.RepeatAsync(async () => (await follower.Life.CheckReadyAsync()).Status != HealthStatus.Unhealthy, "the follower is ready again");
    }

    private static async Task PullAheadAsync(Stage stage)
    {
        var (source, reader) = await AddDistantReaderAsync(stage, changes: 6);
        stage.Links.Cut(reader.Id, source.Id);
        await DeliverOneByOneAsync(stage, source, reader, changes: 3);
    }

    // The link needs 9 s for the burst, and a call may take 5 s.
    private static async Task BurstAsync(Stage stage)
    {
        stage.Links.Throttle(stage.Cluster.Machines[0].Id, bytesPerSecond: 100_000);
        var (source, reader) = await AddDistantReaderAsync(stage, changes: 15);
        stage.Log.Clear();
        for (var i = 0; i < 300; i++) await ProposeBallastAsync(source, 3_000);
        await stage.UntilAsync(() => StatusOf(reader).AppliedIndex >= StatusOf(source).LastIndex, "the reader catches up", timeouts: 25);
        Require(!stage.HasLogged(reader, SourceFails), "no call to the source fails");
    }

    private static async Task<(Machine Source, Machine Reader)> AddDistantReaderAsync(Stage stage, int changes)
    {
        var (source, _) = await FoundWithLargeFilesAsync(stage, voters: 1);
        stage.Links.Delay(TimeSpan.FromMilliseconds(25), to: stage.Cluster.Readers[0].Id);
        var reader = await stage.AddReaderAsync(source);
        await DeliverOneByOneAsync(stage, source, reader, changes);
        return (source, reader);
    }

    // Each change is made after the previous one has arrived, so each needs its own answer.
    private static async Task DeliverOneByOneAsync(Stage stage, Machine source, Machine reader, int changes)
    {
        for (var i = 0; i < changes; i++)
        {
            var name = await stage.ChangeAsync(source);
            await stage.UntilAsync(() => Has(reader.Life!.Replica.State, name), $"the reader gets {name}", timeouts: 1);
        }
    }

    // An entry that is larger than a log file would have to wait for a new file.
    public static Task<(Machine Leader, Machine[] Followers)> FoundWithLargeFilesAsync(
        Stage stage, Action<MembershipReplicaOptions>? configure = null, int voters = 3)
    {
        stage.RemoveJitter();
        stage.Cluster.Configure = options =>
        {
            (options.SegmentBytes, options.SnapshotBytes, options.RequestLimitMs) = (8 << 20, 64 << 20, 10_000);
            configure?.Invoke(options);
        };
        return stage.FoundAsync(voters);
    }

    public static async Task ProposeBallastAsync(Machine machine, int bytes)
    {
        var outcome = await machine.Life!.Replica.ProposeAsync(Probe.Ballast(bytes), Actor.Admin());
        Require(outcome.Code == Code.NetworkNotFound, $"a change of {bytes} bytes at {machine} is committed, and does not end with {outcome.Code}");
    }
}
