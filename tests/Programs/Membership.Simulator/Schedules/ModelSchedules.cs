using Membership.Simulator.Cluster;
using Membership.Testing.Transport;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>The counterexamples that <c>tests/Model/voters.pml</c> has without its guards. Each needs three founders and a fourth replica.</summary>
internal static class ModelSchedules
{
    public static IEnumerable<Schedule> All =>
    [
        new("a replaced leader does not admit a wiped voter", AdmitLateAsync),
        new("a voter that is two lists behind its log does not stand", StandLateAsync),
        new("a replica that is admitted again gives no majority to a replaced leader", AnswerReplacedAsync),
    ];

    // Only the successor and the added voter have the change. With its vote back, the wiped voter would elect the one that lacks the change.
    private static async Task AdmitLateAsync(Stage stage)
    {
        var (former, followers, added) = await FoundAsync(stage);

        // The leader reads the version of its list, and then waits for the status of a silent voter.
        stage.Cut(former, followers[0], Traffic.Peers);
        _ = former.Life!.Replica.AddReplicaAsync(added.Address);
        await stage.Cluster.WaitAsync(ElectionTimeout / 4);
        var (successor, behind) = await ReplaceAsync(stage, former, followers);
        await stage.AddAsync(successor, added);
        await stage.RemoveAsync(successor, former);
        await stage.ServeAsync(successor, behind, added);
        behind.Crash();
        var name = await stage.ChangeAsync(successor);
        successor.Crash();

        await added.InstallAsync([added, .. stage.Voters]);
        stage.Separate(former, added);
        former.Life.Process.Resume(stage.Cluster.Chance);
        await stage.Cluster.WaitAsync(2 * ElectionTimeout);
        stage.Separate(former);
        await behind.StartAsync();
        await stage.KeepAsync(() => !Leads(behind), "the voter without the change has no majority", timeouts: 10);

        await successor.StartAsync();
        await stage.ReadAsync(await stage.ServeAsync(successor, behind), name);
    }

    // The two followers are a majority of the first list. The leader and the added voter are a majority of the third one.
    private static async Task StandLateAsync(Stage stage)
    {
        var (leader, followers, added) = await FoundAsync(stage);
        var (late, removed) = (followers[0], followers[1]);
        var applying = new TaskCompletionSource();
        late.Life!.Disk.Applying = applying.Task;
        await stage.AddAsync(leader, added);
        await stage.ServeAsync(leader, removed, added);
        var removing = stage.RemoveAsync(leader, removed);
        await stage.UntilAsync(() => leader.Life!.Engine!.Log.FindConfigurations(after: 0).Count == 2, "the leader appends the removal");
        stage.Separate(removed);
        await removing;

        stage.Separate(followers);
        var name = await stage.ChangeAsync(leader);
        await stage.KeepAsync(() => !followers.Any(Leads), "the majority of the first list elects no leader");

        applying.SetResult();
        stage.Mend();
        await stage.ReadAsync(late, name);
    }

    // The wiped replica is still a voter in the list of the former leader, and only its admission tells it of the newer term.
    private static async Task AnswerReplacedAsync(Stage stage)
    {
        var (former, followers, added) = await FoundAsync(stage);
        var (successor, wiped) = await ReplaceAsync(stage, former, followers);
        await stage.AddAsync(successor, added);
        await stage.RemoveAsync(successor, former);
        await stage.RemoveAsync(successor, wiped);
        await wiped.InstallAsync([added, .. stage.Voters]);
        stage.Cut(successor, wiped, Traffic.Raft);
        _ = successor.Life!.Replica.AddReplicaAsync(wiped.Address);
        await stage.UntilAsync(() => IsAdmitted(wiped), "the successor admits the replica");

        stage.Separate(former, wiped);
        former.Life!.Process.Resume(stage.Cluster.Chance);
        var change = stage.ProposeAsync(former, "stale");
        await stage.KeepAsync(() => change is not { IsCompleted: true, Result.IsOk: true }, "the former leader commits nothing");
    }

    private static async Task<(Machine Leader, Machine[] Followers, Machine Standby)> FoundAsync(Stage stage)
    {
        stage.RemoveJitter();
        stage.Cluster.Configure = options => options.RequestLimitMs = 10_000;
        var (leader, followers) = await stage.FoundAsync(3);
        return (leader, followers, await stage.InstallStandbyAsync());
    }

    // The pause begins between two rounds, so no request of the leader times out. It still leads when it continues.
    private static async Task<(Machine Successor, Machine Follower)> ReplaceAsync(Stage stage, Machine leader, Machine[] followers)
    {
        var voters = leader.Life!.Engine!.Cluster.Members;
        await stage.UntilAsync(() => voters.All(voter => voter.Silence < voter.SinceAsked), "all requests have their answers");
        leader.Life.Process.Pause();
        stage.Separate(leader);
        var successor = await stage.ServeAsync(followers);
        return (successor, followers.Single(machine => machine != successor));
    }

    private static bool IsAdmitted(Machine machine) => File.Exists(Path.Combine(machine.Folder, "admission"));
}
