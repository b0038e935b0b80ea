using Membership.Simulator.Cluster;
using Membership.Testing.Transport;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A linearizable read has every acknowledged change, and only a leader with a majority confirms it.</summary>
internal static class ReadSchedules
{
    public static IEnumerable<Schedule> All =>
    [
        new("the leader, a lagging follower and a lagging reader have the last change", ReadEverywhereAsync),
        new("a new leader answers none before it has committed an entry", WaitForFirstCommitAsync),
        new("a partitioned leader of 3 answers none", stage => RefuseInMinorityAsync(stage, 3)),
        new("a partitioned leader of 5 and its follower answer none", stage => RefuseInMinorityAsync(stage, 5)),
        new("the term of one follower of 5 confirms none", RefuseOneWitnessAsync),
        new("a deposed leader of 3 answers none", stage => RefuseWhenDeposedAsync(stage, 3)),
        new("a deposed leader of 5 and its follower answer none", stage => RefuseWhenDeposedAsync(stage, 5)),
        new("a cancelled one at a partitioned leader confirms no other", CancelOneAsync),
        new("a leader that only the peer channel reaches answers no old state", AskSuccessorAsync),
        new("each has the last change while the voters change", ReadDuringChangesAsync),
        new("a majority of the former voters answers none", RefuseFormerMajorityAsync),
    ];

    private static async Task ReadEverywhereAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (follower, reader, term) = (followers[0], await stage.AddReaderAsync(leader), TermOf(leader));
        stage.Cluster.Network.Links.Delay(ElectionTimeout / 4, Traffic.Raft, follower.Id);
        stage.Cluster.Network.Links.Delay(ElectionTimeout / 4, to: reader.Id);
        foreach (var machine in new[] { leader, follower, reader })
        {
            var name = await stage.ChangeAsync(leader);
            Require(machine == leader || !Has(machine.Life!.Replica.State, name), $"{machine} lags");
            await stage.ReadAsync(machine, name);
        }

        Require(TermOf(stage.Voters) == term, "the reads need no election");
    }

    // The followers do not know that the last change is committed. The voters can still ask each other for their terms.
    private static async Task WaitForFirstCommitAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var name = await stage.ChangeAsync(leader);
        var last = StatusOf(leader).LastIndex;
        leader.Crash();
        await stage.UntilAsync(() => followers.Any(machine => StatusOf(machine).LastIndex > last), "a new leader appends an entry");
        stage.Cut(followers[0], followers[1], Traffic.Raft);
        Require(followers.All(machine => StatusOf(machine).CommitIndex <= last), "no entry of the new term is committed");
        await stage.RefuseReadsAsync(followers);

        stage.Mend();
        foreach (var machine in followers) await stage.ReadAsync(machine, name);
    }

    private static async Task RefuseInMinorityAsync(Stage stage, int count)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        Machine[] minority = [leader, .. followers[..(count / 2 - 1)], await stage.AddReaderAsync(leader)];
        stage.Separate(minority);
        await stage.RefuseReadsAsync(minority);
        await RejoinAsync(stage, minority, await ChangeWithoutAsync(stage, minority));
    }

    // Only on a fast network does a term arrive before the leader falls back on a round.
    private static Task RefuseOneWitnessAsync(Stage stage)
    {
        stage.RemoveJitter();
        return RefuseInMinorityAsync(stage, 5);
    }

    // The minority is paused during the election, so it still names the former leader.
    private static async Task RefuseWhenDeposedAsync(Stage stage, int count)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        Machine[] minority = [leader, .. followers[..(count / 2 - 1)]];
        stage.Separate(minority);
        foreach (var machine in minority) machine.Life!.Process.Pause();
        var name = await ChangeWithoutAsync(stage, minority);
        foreach (var machine in minority) machine.Life!.Process.Resume(stage.Cluster.Chance);
        await stage.RefuseReadsAsync(minority);
        await RejoinAsync(stage, minority, name);
    }

    // The reads share one confirmation.
    private static async Task CancelOneAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(3);
        stage.Separate(leader);
        using var cancel = new CancellationTokenSource(ElectionTimeout / 30, stage.Cluster.Time);
        var first = leader.Life!.Replica.ReadAsync(cancel.Token);
        await stage.RefuseReadsAsync([.. Enumerable.Repeat(leader, 8)]);
        Require(first.IsCanceled, "the first read is cancelled");
    }

    // The former leader may ask its successor. It must not confirm a read by itself.
    private static async Task AskSuccessorAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(3);
        stage.Links.Isolate(leader.Id, Traffic.Raft);
        leader.Life!.Process.Pause();
        var name = await ChangeWithoutAsync(stage, [leader]);
        leader.Life.Process.Resume(stage.Cluster.Chance);
        await stage.RefuseReadsAsync(leader);
        await RejoinAsync(stage, [leader], name);
    }

    private static async Task ReadDuringChangesAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (changes, rounds) = (ChangeVotersAsync(), 0);
        for (; !changes.IsCompleted; rounds++) await stage.ReadAsync(followers[rounds % 2], await stage.ChangeAsync(followers[(rounds + 1) % 2]));
        await changes;
        Require(rounds > 1, "reads overlap with the changes");

        async Task ChangeVotersAsync()
        {
            var added = await GrowAsync(stage, leader);
            await followers[0].Life!.Replica.RemoveReplicaAsync(added.Id);
            await followers[0].Life!.Replica.RemoveReplicaAsync(leader.Id);
        }
    }

    private static async Task RefuseFormerMajorityAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        await GrowAsync(stage, leader);
        await stage.ServeAsync([.. stage.Cluster.InUse]);
        Machine[] minority = [leader, followers[0]];
        stage.Separate(minority);
        await stage.RefuseReadsAsync(minority);
        await RejoinAsync(stage, minority, await ChangeWithoutAsync(stage, minority));
    }

    // Adds two voters, and returns the second one.
    private static async Task<Machine> GrowAsync(Stage stage, Machine leader)
    {
        Machine[] added = [await stage.InstallStandbyAsync(), await stage.InstallStandbyAsync()];
        foreach (var machine in added) await leader.Life!.Replica.AddReplicaAsync(machine.Address);
        return added[1];
    }

    private static async Task<string> ChangeWithoutAsync(Stage stage, Machine[] minority) =>
        await stage.ChangeAsync(await stage.AgreeAsync([.. stage.Cluster.InUse.Except(minority)]));

    private static async Task RejoinAsync(Stage stage, Machine[] minority, string name)
    {
        stage.Mend();
        foreach (var machine in minority) await stage.ReadAsync(machine, name);
    }
}
