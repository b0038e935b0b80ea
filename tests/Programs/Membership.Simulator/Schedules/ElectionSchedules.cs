using Membership.Simulator.Cluster;
using static Membership.Simulator.Schedules.Stage;
using EmptyLogEntry = DotNext.Net.Cluster.Consensus.Raft.EmptyLogEntry;

namespace Membership.Simulator.Schedules;

/// <summary>A majority elects a leader, and only a voter with all committed entries wins.</summary>
internal static class ElectionSchedules
{
    public static IEnumerable<Schedule> All =>
    [
        .. Enumerable.Range(1, 5).Select(voters => new Schedule($"of {voters} voters, only a majority elects a leader", stage => NeedMajorityAsync(stage, voters))),
        new("each voter can lead in turn", CycleAsync),
        new("a voter grants its vote long before its own timeout", GrantEarlyAsync),
        new("simultaneous candidates settle on one", DuelAsync),
        new("candidates that cannot reach each other settle on one", DuelAcrossCutAsync),
        new("the longest log wins although its term is smaller", WinWithSmallerTermAsync),
        new("an outdated log of 3 does not win", stage => RefuseOutdatedAsync(stage, 3)),
        new("two outdated logs of 5 do not win", stage => RefuseOutdatedAsync(stage, 5)),
        new("a leader overwrites an uncommitted entry of an older term", OverwriteOlderAsync),
        new("a leader overwrites an uncommitted entry of a newer term", OverwriteNewerAsync),
        new("a snapshot replaces a log that conflicts with it", ReplaceConflictingAsync),
        new("of two simultaneous candidates one waits, so one term is enough", WaitForRivalAsync),
    ];

    private static async Task NeedMajorityAsync(Stage stage, int count)
    {
        await stage.FoundAsync(count);
        var (voters, term) = (stage.Voters, TermOf(stage.Voters));
        foreach (var machine in voters) machine.Crash();
        var minority = voters[..(count / 2)];
        foreach (var machine in minority) machine.Start();
        await stage.KeepAsync(() => minority.All(machine => !machine.Life!.Serves || (!Leads(machine) && TermOf(machine) == term)), "a minority stays in its term");

        voters[count / 2].Start();
        var leader = await stage.ServeAsync(voters[..(count / 2 + 1)]);
        Require(TermOf(leader) > term, "the leader has a new term");
    }

    // The next leader is the only running voter with the last change.
    private static async Task CycleAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        foreach (var next in followers.Append(leader).ToList())
        {
            var third = stage.Voters.Except([leader, next]).Single();
            third.Crash();
            await stage.ServeAsync(leader, next);
            leader.Crash();
            third.Start();
            Require(await stage.ServeAsync(third, next) == next, $"{next} leads");
            leader.Start();
            leader = await stage.ServeAsync(stage.Voters);
        }
    }

    // The timeout of the third voter does not end during the schedule. The candidate needs one timeout of its own, and a few round trips.
    private static async Task GrantEarlyAsync(Stage stage)
    {
        var (leader, candidate, patient) = (stage.Cluster.Machines[0], stage.Cluster.Machines[1], stage.Cluster.Machines[2]);
        stage.RemoveJitter();
        stage.Cluster.Configure = options => options.ElectionTimeoutMaxMs *= options.ReplicaId == patient.Id ? 10_000 : 1;
        await stage.FoundAsync(3);
        await stage.TransferAsync(leader);
        await stage.ServeAsync(stage.Voters);
        var term = TermOf(leader);

        stage.Separate(leader);
        await stage.UntilAsync(() => Leads(candidate), "the candidate leads", timeouts: 2);
        Require(TermOf(candidate) == term + 1, "the first vote succeeds");
    }

    // Both timeouts end during a pause, and the delay lets the requests cross.
    private static async Task DuelAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);

        // A voter that has led has open connections, so no handshake delays its request.
        foreach (var next in followers.Append(leader))
        {
            await leader.Life!.Replica.TransferLeadershipAsync(next.Id);
            await stage.ServeAsync(stage.Voters);
        }

        var term = TermOf(leader);
        leader.Crash();
        await stage.Cluster.WaitAsync(ElectionTimeout / 10);
        foreach (var machine in followers) machine.Life!.Process.Pause();
        await stage.Cluster.WaitAsync(ElectionTimeout);
        stage.Cluster.Network.Links.Delay(ElectionTimeout / 30);
        foreach (var machine in followers) machine.Life!.Process.Resume(stage.Cluster.Chance);

        await stage.ServeAsync(followers);
        Require(followers.All(stage.HasAsked), "both voters have stood");
        Require(TermOf(followers) <= term + 2, "at most one vote is split");
    }

    private static async Task DuelAcrossCutAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (left, right) = (followers[0], followers[1]);
        leader.Crash();
        stage.Cut(left, right);
        await stage.Cluster.WaitAsync(2 * ElectionTimeout);
        leader.Start();

        await stage.UntilAsync(() => stage.Voters.Any(Leads), "a voter leads");
        var winner = await stage.ServeAsync(leader, Leads(left) ? left : right);
        await stage.KeepLeaderAsync(winner, TermOf(winner));
    }

    // One voter refuses the other for its term, and is refused for its log.
    private static async Task WinWithSmallerTermAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        await AppendAloneAsync(stage, leader, "uncommitted");
        var term = TermOf(leader);
        leader.Crash();

        // A candidate raises its term after each pre-vote, and the other voter crashes before it can vote.
        Machine candidate;
        do
        {
            var before = TermOf(followers);
            foreach (var machine in followers) machine.Start();
            await stage.UntilAsync(() => TermOf(followers) > before, "a voter stands");
            candidate = followers.Where(machine => machine.Life!.Serves).MaxBy(machine => TermOf(machine))!;
            followers.Single(machine => machine != candidate).Crash();

            // The candidate repeats its request, which would reach a voter that restarts at once.
            await stage.Cluster.WaitAsync(ElectionTimeout / 4);
        }
        while (TermOf(candidate) < term + 3);

        stage.Mend();
        leader.Start();
        Require(await stage.ServeAsync(leader, candidate) == leader, "the voter with the longer log leads");
        await stage.ReadAsync(candidate, "uncommitted");
    }

    // The outdated voters have waited longer, so they stand first.
    private static async Task RefuseOutdatedAsync(Stage stage, int count)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        var (outdated, current) = (followers[..(count / 2)], followers[^1]);
        foreach (var machine in outdated) machine.Crash();
        var name = await stage.ChangeAsync(leader);
        foreach (var machine in stage.Voters) machine.Crash();
        foreach (var machine in outdated) machine.Start();
        await stage.Cluster.WaitAsync(ElectionTimeout / 2);
        current.Start();

        Require(await stage.ServeAsync([current, .. outdated]) == current, "the voter with the change leads");
        await stage.ReadAsync(outdated[0], name);
    }

    private static async Task OverwriteOlderAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        await AppendAloneAsync(stage, leader, "uncommitted");
        leader.Crash();
        await stage.ServeAsync(followers);
        stage.Mend();
        leader.Start();

        await stage.ServeAsync(stage.Voters);
        Require(!stage.Voters.Any(machine => Has(machine.Life!.Replica.State, "uncommitted")), "no replica has the uncommitted change");
    }

    // The second leader stores the first entry of its term alone. The first leader then returns with another entry at that index.
    private static async Task OverwriteNewerAsync(Stage stage)
    {
        var (first, followers) = await stage.FoundAsync(3);
        var last = StatusOf(first).LastIndex;
        await AppendAloneAsync(stage, first, "older");
        first.Crash();
        await stage.UntilAsync(() => followers.Any(machine => StatusOf(machine).LastIndex > last), "a second leader appends an entry");
        var second = followers.MaxBy(machine => StatusOf(machine).LastIndex)!;
        var third = followers.Single(machine => machine != second);
        third.Crash();
        await stage.Cluster.WaitAsync(ElectionTimeout / 4);
        second.Crash();

        stage.Mend();
        first.Start();
        third.Start();
        Require(await stage.ServeAsync(first, third) == first, "the first leader leads again");
        second.Start();
        await stage.ServeAsync(stage.Voters);
        await stage.ReadAsync(second, "older");
    }

    private static async Task AppendAloneAsync(Stage stage, Machine leader, string name)
    {
        var last = StatusOf(leader).LastIndex;
        await stage.UntilAsync(() => stage.Voters.All(machine => StatusOf(machine).AppliedIndex == last), "all voters have the log");
        stage.Separate(leader);
        _ = stage.ProposeAsync(leader, name);
        await stage.UntilAsync(() => StatusOf(leader).LastIndex > last, "the leader appends the change");
        await stage.Cluster.WaitAsync(ElectionTimeout / 6);
    }

    // The entries of the cut-off leader reach beyond the snapshot. With them, its log would look newer than it is.
    private static async Task ReplaceConflictingAsync(Stage stage)
    {
        stage.RemoveJitter();
        stage.Cluster.Configure = options => (options.SnapshotBytes, options.CheckpointEntries) = (64 << 10, 1_024);
        var (leader, followers) = await stage.FoundAsync(3);
        var (log, term) = (leader.Life!.Engine!.Log, TermOf(leader));
        stage.Separate(leader);
        for (var i = 0; i < 200; i++) await log.AppendAsync(new EmptyLogEntry { Term = term });

        var next = await stage.ServeAsync(followers);
        var conflictAt = log.LastCommittedEntryIndex + 1;
        while (followers.Any(machine => machine.Life!.Engine!.Log.Find(conflictAt + 1) is not null)) await LinkSchedules.ProposeBallastAsync(next, 30_000);
        Require(StatusOf(next).LastIndex < log.LastEntryIndex, "the snapshot lies among the uncommitted entries");

        stage.Mend();
        await stage.UntilAsync(() => log.LastAppliedIndex > conflictAt, "the snapshot is installed");
        Require(log.ReadLastEntry().Term > term, "no entry of the former leader follows the snapshot");
        await stage.ServeAsync(stage.Voters);
    }

    private static async Task WaitForRivalAsync(Stage stage)
    {
        stage.RemoveJitter();
        var (leader, _) = await stage.FoundAsync(3);
        for (var i = 0; i < 8; i++)
        {
            var (former, term) = (leader, TermOf(leader));
            await stage.KeepLeaderAsync(former, term);
            Machine[] rivals = [.. stage.Voters.Except([former])];
            former.Crash();
            await stage.Cluster.WaitAsync(10, 20);
            foreach (var machine in rivals) machine.Life!.Engine!.Cluster.Contact.EndElectionTimeout();
            await Task.WhenAll(rivals.Select(machine => machine.Life!.Engine!.Voter!.Elections.StandAsync(CancellationToken.None)));
            Require(TermOf(await stage.AgreeAsync(rivals)) == term + 1, "the first vote has a winner");
            await former.StartAsync();
            leader = await stage.ServeAsync(stage.Voters);
        }
    }
}
