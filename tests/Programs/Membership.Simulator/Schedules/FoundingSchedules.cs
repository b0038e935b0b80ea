using Membership.Replication;
using Membership.Simulator.Cluster;
using Microsoft.Extensions.Logging;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>An empty folder starts no second cluster beside one that runs. A second cluster never replaces the first one.</summary>
internal static class FoundingSchedules
{
    private const int FolderEmpty = 123;
    private const int WaitsToFound = 190;
    private const int CreatedEmptyCluster = 197;

    public static IEnumerable<Schedule> All =>
    [
        new("replicas that start one after another say once for whom they wait, and log no warning", StartInTurnAsync),
        new("a wiped replica that starts first starts no new cluster", StartWipedFirstAsync),
        new("a wiped founder starts no second cluster beside the grown one", WipeFounderAsync),
        new("a second cluster gives way when the first one returns", stage => MeetSecondClusterAsync(stage, 3)) { HasTwoClusters = true },
        new("a second cluster gives way to a voter without a majority", stage => MeetSecondClusterAsync(stage, 2)) { HasTwoClusters = true },
        new("a voter without a majority does not take the voters of a second cluster", KeepVotersAsync) { HasTwoClusters = true },
    ];

    private static async Task StartInTurnAsync(Stage stage)
    {
        Machine[] founders = [.. stage.Cluster.Machines.Take(3)];
        foreach (var machine in founders)
        {
            await machine.InstallAsync(founders, bootstrap: true);
            await stage.Cluster.WaitAsync(5 * ElectionTimeout);
        }

        await stage.ServeAsync(founders);
        foreach (var machine in founders) await machine.StopAsync();

        var waits = stage.Log.FindAll(line => line.Id == WaitsToFound);
        Require(founders[..2].All(machine => stage.HasLogged(machine, WaitsToFound)), "the first two say that they wait");
        Require(waits.Distinct().Count() == waits.Count, "no replica repeats a line");
        Require(founders.All(machine => stage.HasLogged(machine, CreatedEmptyCluster)), "all warn that the cluster is new");
        var warning = stage.Log.Find(line => line is { Level: >= LogLevel.Warning, Id: not CreatedEmptyCluster } or { Exception: not null });
        Require(warning is null, $"no other warning, such as {warning}");
    }

    // If silence counted as an empty answer, two of three empty answers would be enough for a new cluster.
    private static async Task StartWipedFirstAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (outdated, wiped) = (followers[0], followers[1]);
        outdated.Crash();
        var name = await stage.ChangeAsync(leader);
        leader.Crash();
        await wiped.InstallAsync(stage.Voters, bootstrap: true);
        await stage.KeepAsync(() => StatusOf(wiped).Role == ReplicaRole.Standby, "the wiped replica waits");
        await outdated.StartAsync();
        await stage.UntilAsync(() => stage.HasLogged(wiped, FolderEmpty), "the wiped replica hears of the cluster");
        await stage.KeepAsync(() => !Leads(outdated) && StatusOf(wiped).Role == ReplicaRole.Standby, "the outdated log does not lead");

        await leader.StartAsync();
        await stage.ServeAsync(leader, outdated);
        Require(StatusOf(wiped).Role == ReplicaRole.Standby, "the wiped replica has no vote");
        await stage.RemoveAsync(leader, wiped);
        await stage.AddAsync(leader, wiped);
        await stage.ReadAsync(wiped, name);
    }

    // Its options are still the first ones: only itself, with Bootstrap.
    private static async Task WipeFounderAsync(Stage stage)
    {
        var (founder, others) = await GrowAsync(stage, 3);
        founder.Crash();
        var name = await stage.ChangeAsync(await stage.ServeAsync(others));

        await founder.InstallAsync([founder], bootstrap: true);
        await stage.KeepAsync(() => StatusOf(founder).Role == ReplicaRole.Standby, "the founder waits for a vote");
        await stage.RemoveAsync(others[0], founder);
        await stage.AddAsync(others[0], founder);
        await stage.ReadAsync(founder, name);
    }

    private static async Task MeetSecondClusterAsync(Stage stage, int count)
    {
        var (founder, others) = await GrowAsync(stage, count);
        var kept = await stage.ChangeAsync(founder);
        await stage.ServeAsync([founder, .. others]);
        foreach (var machine in others) machine.Crash();
        await founder.InstallAsync([founder], bootstrap: true);
        var lost = await stage.ChangeAsync(await stage.ServeAsync(founder));

        foreach (var machine in others) await machine.StartAsync();
        await stage.UntilAsync(() => FaultOf(founder) == ReplicaFaultKind.HistoryLost, "the second cluster stops");
        if (count < 3) return;
        var leader = await stage.ServeAsync(others);
        Require(Has(leader.Life!.Replica.State, kept) && !Has(leader.Life.Replica.State, lost), "the first cluster has only its own changes");
    }

    // The second cluster has the longer log, and uses the address of a former voter.
    private static async Task KeepVotersAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(2);
        var (second, added) = (stage.Cluster.Machines.Take(3).Except(stage.Voters).Single(), stage.Cluster.Machines[3]);
        stage.Separate(second, added);
        await second.InstallAsync([second], bootstrap: true);
        await added.InstallAsync([added, second]);
        var foreign = await stage.ChangeAsync(await stage.ServeAsync(second));
        while (StatusOf(second).AppliedIndex <= StatusOf(leader).AppliedIndex) await stage.ChangeAsync(second);
        await stage.AddAsync(second, added);

        stage.Mend();
        followers[0].Crash();
        await stage.Cluster.WaitAsync(10 * ElectionTimeout);
        second.Retire();
        added.Retire();
        await followers[0].StartAsync();

        Require(!Has((await stage.ServeAsync(stage.Voters)).Life!.Replica.State, foreign), "the first cluster has only its own changes");
    }

    // One replica founds the cluster alone, and adds the others.
    private static async Task<(Machine Founder, Machine[] Others)> GrowAsync(Stage stage, int count)
    {
        var (founder, _) = await stage.FoundAsync(1);
        Machine[] others = [.. stage.Cluster.Machines.Take(1..count)];
        foreach (var other in others)
        {
            await other.InstallAsync([founder, .. others]);
            await stage.AddAsync(founder, other);
        }

        await stage.ServeAsync([founder, .. others]);
        return (founder, others);
    }
}
