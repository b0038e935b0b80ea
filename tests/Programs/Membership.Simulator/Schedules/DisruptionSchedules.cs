using Membership.Replication;
using Membership.Replication.Transport;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A leader keeps its leadership exactly as long as it has a majority.</summary>
internal static class DisruptionSchedules
{
    public static IEnumerable<Schedule> All =>
    [
        new("an isolated follower keeps its term, and returns without an election", ReturnQuietlyAsync),
        new("a leader of 3 without a follower steps down", stage => StepDownAsync(stage, 3)),
        new("a leader of 2 without its follower steps down", stage => LoseHalfAsync(stage, 2)),
        new("a leader of 4 with one follower steps down", stage => LoseHalfAsync(stage, 4)),
        new("a leader of 5 with one follower steps down", stage => StepDownAsync(stage, 5)),
        new("3 voters protect a living leader", stage => ProtectAsync(stage, 3)),
        new("5 voters protect a living leader", stage => ProtectAsync(stage, 5)),
        new("a voter with a higher term and an outdated log rejoins", FreeStuckAsync),
        new("a voter that has missed its removal learns of it, and causes no election", IgnoreRemovedAsync),
        new("a voter that has missed the replacement of all others helps to elect a leader", RejoinStrangersAsync),
        new("replicas without a vote do not stand", StayPassiveAsync),
    ];

    private static async Task ReturnQuietlyAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        stage.Separate(followers[0]);
        await stage.KeepLeaderAsync(leader, term);
        Require(StatusOf(followers[0]).Leader is null, "the isolated follower has lost its leader");
        stage.Mend();
        await stage.KeepLeaderAsync(leader, term);
        await stage.ServeAsync(stage.Voters);
    }

    private static async Task StepDownAsync(Stage stage, int count)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        var (term, beside) = (TermOf(leader), followers[..(count / 2 - 1)]);
        stage.Separate([leader, .. beside]);
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down", timeouts: 3);
        var next = await stage.ServeAsync([.. followers.Except(beside)]);
        Require(TermOf([leader, .. beside]) == term, "the minority keeps its term");

        stage.Mend();
        await stage.KeepLeaderAsync(next, TermOf(next));
        await stage.ServeAsync(stage.Voters);
    }

    private static async Task LoseHalfAsync(Stage stage, int count)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        stage.Separate(followers[..(count / 2)]);
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down", timeouts: 2);
        await stage.UntilAsync(() => stage.HasLogged(leader, "no majority has responded"), "the leader names the cause", timeouts: 1);
        stage.Mend();
        await stage.ServeAsync(stage.Voters);
    }

    // No change is made, so the candidates' logs are complete.
    private static async Task ProtectAsync(Stage stage, int count)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        var candidates = followers[..(count / 2)];
        foreach (var candidate in candidates) stage.Cut(leader, candidate);
        await stage.KeepLeaderAsync(leader, TermOf(leader));
        Require(candidates.All(stage.HasAsked), "the followers without a leader have stood");
        await stage.ServeAsync([leader, .. followers.Except(candidates)]);
    }

    // The voter can neither win nor accept the leader's term. A request for its vote stands for the failed elections that have raised its term.
    private static async Task FreeStuckAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (stuck, term) = (followers[0], TermOf(leader) + 5);
        stage.Separate(stuck);
        var name = await stage.ChangeAsync(leader);
        await stage.Cluster.WaitAsync(ElectionTimeout);
        var (sender, request) = stage.Candidacies.FindLast(one => one.From == leader && one.Request.Kind == RaftRequestKind.Vote);
        await stuck.Life!.Engine!.Cluster.AnswerAsync(sender.Id, request with { Term = term }, CancellationToken.None);
        Require(TermOf(stuck) == term && Leads(leader), "only the isolated voter has the higher term");

        stage.Mend();
        await stage.ServeAsync(stage.Voters);
        await stage.ReadAsync(stuck, name);
    }

    private static async Task IgnoreRemovedAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (term, removed) = (TermOf(leader), followers[0]);
        removed.Crash();
        await leader.Life!.Replica.RemoveReplicaAsync(removed.Id);
        removed.Start();
        await stage.KeepLeaderAsync(leader, term);
        await stage.UntilAsync(() => FaultOf(removed) == ReplicaFaultKind.Removed, "the removed voter stops");
        await stage.ServeAsync(leader, followers[1]);

        // Together with the last voter, the removed one would be a majority of its own list.
        leader.Crash();
        await stage.KeepAsync(() => !followers.Any(Leads) && TermOf(followers) == term, "the removed voter neither stands nor votes");

        await removed.RequireRefusedFolderAsync();
    }

    private static async Task RejoinStrangersAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        followers[0].Crash();
        Cluster.Machine[] added = [await stage.InstallStandbyAsync(), await stage.InstallStandbyAsync()];
        foreach (var machine in added) await leader.Life!.Replica.AddReplicaAsync(machine.Address);
        await leader.Life!.Replica.TransferLeadershipAsync(added[0].Id);
        foreach (var machine in new[] { leader, followers[1] })
        {
            await added[0].Life!.Replica.RemoveReplicaAsync(machine.Id);
            machine.Retire();
        }

        await stage.ServeAsync(added);
        added[0].Crash();
        await stage.UntilAsync(() => StatusOf(added[1]).Leader is null, "the leader is lost");
        followers[0].Start();
        await stage.ServeAsync(added[1], followers[0]);
    }

    private static async Task StayPassiveAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (reader, standby, term) = (await stage.AddReaderAsync(leader), await stage.InstallStandbyAsync(), TermOf(leader));
        leader.Crash();
        followers[0].Crash();
        await stage.KeepAsync(() => !stage.Cluster.InUse.Any(Leads) && TermOf(followers[1], reader, standby) == term, "the term stays without a leader");
        Require(!stage.Candidacies.Exists(one => one.From == reader || one.From == standby), "only voters ask for votes");
    }
}
