using Membership.Replication;
using Membership.Replication.Transport;
using Membership.Simulator.Cluster;
using Membership.Simulator.World;
using Membership.Testing.Transport;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>A transfer of leadership takes exactly one term, and a refused one changes nothing.</summary>
internal static class TransferSchedules
{
    public static IEnumerable<Schedule> All =>
    [
        new("to an up-to-date voter of 3 and back", stage => ThereAndBackAsync(stage, 3)),
        new("to an up-to-date voter of 5 and back", stage => ThereAndBackAsync(stage, 5)),
        new("to a lagging voter", ToLaggingAsync),
        new("to an unreachable voter is refused", ToUnreachableAsync),
        new("to a replica without a vote is refused", ToNonVoterAsync),
        new("to the leader itself changes nothing", ToItselfAsync),
        new("a second one during the first", stage => TwiceAsync(stage, second: 1)),
        new("a second one to the same voter during the first", stage => TwiceAsync(stage, second: 0)),
        new("a change during a transfer succeeds", ChangeMeanwhileAsync),
        new("each of ten under load ends before an election timeout", UnderLoadAsync),
        new("a late request of the former leader does not end the pre-vote", DeliverLateRequestAsync),
        new("a late call to stand does not end the vote", DeliverLateCallAsync),
        new("a stopping leader does not wait for a silent voter", stage => StopBesideSilenceAsync(stage, isVoter: true)),
        new("a stopping leader does not wait for a silent former voter", stage => StopBesideSilenceAsync(stage, isVoter: false)),
    ];

    // The way back is requested at a third voter.
    private static async Task ThereAndBackAsync(Stage stage, int count)
    {
        var (leader, followers) = await stage.FoundAsync(count);
        var term = TermOf(leader);
        Require(await TryAsync(leader, followers[0]), "the transfer succeeds");
        await RequireLeaderAsync(stage, followers[0], term + 1);
        Require(await TryAsync(followers[1], leader), "the transfer back succeeds");
        await RequireLeaderAsync(stage, leader, term + 2);
    }

    private static async Task ToLaggingAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (term, successor) = (TermOf(leader), followers[0]);
        stage.Cut(leader, successor, Traffic.Raft);
        var name = await stage.ChangeAsync(leader);
        Require(StatusOf(successor).LastIndex < StatusOf(leader).LastIndex, "the successor lags");
        var transfer = TryAsync(leader, successor);
        await stage.Cluster.WaitAsync(ElectionTimeout / 4);
        Require(Leads(leader), "the leader waits for its successor");
        stage.Mend();

        Require(await transfer, "the transfer succeeds");
        await RequireLeaderAsync(stage, successor, term + 1);
        await stage.ReadAsync(successor, name);
    }

    private static async Task ToUnreachableAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        stage.Separate(followers[0]);
        Require(!await TryAsync(leader, followers[0]), "the transfer is refused");
        await stage.ServeAsync(leader, followers[1]);

        // The requests that were held back must not begin the transfer now.
        stage.Mend();
        await stage.KeepLeaderAsync(leader, term);
    }

    private static async Task ToNonVoterAsync(Stage stage)
    {
        var (leader, _) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        Require(!await TryAsync(leader, await stage.AddReaderAsync(leader)), "the transfer to a reader is refused");
        Require(!await TryAsync(leader, await stage.InstallStandbyAsync()), "the transfer to a standby is refused");
        await RequireLeaderAsync(stage, leader, term);
    }

    private static async Task ToItselfAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        Require(await TryAsync(leader, leader) && await TryAsync(followers[0], leader), "the transfers succeed");
        await RequireLeaderAsync(stage, leader, term);
    }

    // The second transfer may be refused while the first one runs.
    private static async Task TwiceAsync(Stage stage, int second)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        var done = await Task.WhenAll(TryAsync(leader, followers[0]), TryAsync(leader, followers[second]));
        Require(done[0], "the first transfer succeeds");
        var last = done[1] ? second : 0;
        await RequireLeaderAsync(stage, followers[last], term + 1 + last);
    }

    private static async Task ChangeMeanwhileAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var term = TermOf(leader);
        var transfer = TryAsync(leader, followers[0]);
        await stage.UntilAsync(() => !Leads(leader), "the leader steps down");
        var name = await stage.ChangeAsync(leader);

        Require(await transfer, "the transfer succeeds");
        await RequireLeaderAsync(stage, followers[0], term + 1);
        await stage.ReadAsync(followers[0], name);
    }

    private static async Task UnderLoadAsync(Stage stage)
    {
        stage.RemoveJitter();
        var (leader, _) = await stage.FoundAsync(3);
        var (shortestTimeout, term, revision) = (leader.Life!.Options.ElectionTimeoutMinMs, TermOf(leader), StatusOf(leader).Revision);
        var (isOver, names, changes) = (false, 0, 0UL);
        var load = Task.WhenAll(stage.Voters.Concat(stage.Voters).Select(ChangeAsync));
        for (var transfers = 1; transfers <= 10; transfers++)
        {
            var (began, goal) = (stage.Cluster.Time.Now, changes + 20);
            await leader.Life!.Replica.TransferLeadershipAsync();
            Require((stage.Cluster.Time.Now - began).TotalMilliseconds < shortestTimeout / 2, $"transfer {transfers} takes less than half a timeout");
            leader = await stage.AgreeAsync(stage.Voters);
            Require(TermOf(leader) == term + transfers, $"transfer {transfers} takes one term");
            await stage.UntilAsync(() => changes >= goal || load.IsCompleted, "the load continues");
        }

        isOver = true;
        await load;
        await stage.UntilAsync(() => stage.Voters.All(machine => StatusOf(machine).Revision == revision + changes), "each change is applied once");

        async Task ChangeAsync(Machine machine)
        {
            for (; !isOver; changes++) Require((await stage.ProposeAsync(machine, $"load-{++names}")).IsOk, "each change succeeds");
        }
    }

    private static async Task DeliverLateRequestAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(5);
        var (successor, term, engine) = (followers[0], TermOf(leader), leader.Life!.Engine!);
        var late = new RaftRequest(RaftRequestKind.Append, engine.Cluster.Id, term, engine.Log.ReadLastEntry());
        var transfer = TryAsync(leader, successor);
        await stage.UntilAsync(() => stage.HasAsked(successor), "the successor asks for pre-votes");
        Require(TermOf(successor) == term, "the pre-vote is under way");

        await successor.Life!.Engine!.Cluster.AnswerAsync(leader.Id, late, CancellationToken.None);

        Require(await transfer, "the transfer succeeds");
        Require(stage.Candidacies.Count(one => one.Request.Kind == RaftRequestKind.PreVote) <= followers.Length, "one pre-vote is enough");
        await RequireLeaderAsync(stage, successor, term + 1);
    }

    private static async Task DeliverLateCallAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (successor, term) = (followers[0], TermOf(leader));
        var transfer = TryAsync(leader, successor);
        await stage.UntilAsync(() => TermOf(successor) > term, "the vote begins");
        Require(!successor.Life!.Engine!.Cluster.IsElected, "the vote is under way");

        Require(await successor.Life.Engine.Voter!.Elections.SucceedAsync(term, CancellationToken.None), "the successor accepts the call");

        Require(await transfer, "the transfer succeeds");
        Require(stage.Candidacies.Count(one => one.Request.Kind == RaftRequestKind.PreVote) <= followers.Length, "no second pre-vote begins");
        await RequireLeaderAsync(stage, successor, term + 1);
    }

    // A cluster of four voters is founded with five, so the options still name the fifth.
    private static async Task StopBesideSilenceAsync(Stage stage, bool isVoter)
    {
        var (leader, followers) = await stage.FoundAsync(isVoter ? 3 : 4);
        stage.Separate(isVoter ? followers[0] : stage.Cluster.Machines.Except(stage.Voters).Single());
        await stage.ChangeAsync(leader);
        var handOvers = stage.Log.Count(IsHandOver);

        await leader.StopAsync();

        Require(stage.Log.Count(IsHandOver) == handOvers + 1, "the leader hands over within its limit");

        static bool IsHandOver(LogLine line) => line.Message.StartsWith("Transferred leadership", StringComparison.Ordinal);
    }

    private static async Task RequireLeaderAsync(Stage stage, Machine leader, long term)
    {
        await stage.ServeAsync(stage.Voters);
        await stage.Cluster.WaitAsync(ElectionTimeout);
        Require(Leads(leader) && TermOf(stage.Voters) == term, $"{leader} leads in term {term}");
    }

    // Returns false for a refusal. An unknown outcome ends the schedule.
    private static async Task<bool> TryAsync(Machine at, Machine successor)
    {
        try
        {
            await at.Life!.Replica.TransferLeadershipAsync(successor.Id);
            return true;
        }
        catch (ClusterChangeException e)
        {
            at.Cluster.Trace.Write("OPERATOR", e.Message);
            return false;
        }
    }
}
