using Membership.Replication;
using Membership.Replication.Offline;
using Membership.Simulator.Cluster;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>One replica restarts at another address, while the others keep running.</summary>
internal static class AddressSchedules
{
    private const int Elsewhere = 1_000;

    // The others report their addresses, and a removal, every two seconds. This number of election timeouts includes several reports.
    private const int Reports = 10;

    public static IEnumerable<Schedule> All =>
    [
        new("a folder that was moved alone causes no election, and returns by a removal and an add", MoveFolderAsync),
        new("a folder that was moved alone changes no address at the others", MoveRaftPortAsync),
        new("a moved replica may restart between its removal and its return", RestartMovedAsync),
    ];

    private static async Task MoveFolderAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (moved, term) = (followers[0], TermOf(leader));
        await moved.StopAsync();
        (moved.RaftPort, moved.PeerPort) = (Elsewhere, Elsewhere + 1);
        await ChangeFolderAndStartAsync(stage, moved);
        await stage.KeepAsync(() => Leads(leader) && TermOf(stage.Voters) == term, "the leader stays", Reports);

        await stage.RemoveAsync(leader, moved);
        await stage.AddAsync(leader, moved);
        await stage.ServeAsync(stage.Voters);
    }

    // The others reach the replica at its peer port, so it reports its new address to them.
    private static async Task MoveRaftPortAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var (moved, former) = (followers[0], followers[0].Address);
        await moved.StopAsync();
        moved.RaftPort = Elsewhere;
        await ChangeFolderAndStartAsync(stage, moved);
        await stage.Cluster.WaitAsync(Reports * ElectionTimeout);
        Require((await leader.ReportOfAsync(moved)).Address == former, "the leader keeps the former address");

        // Its folder records a vote at the new address, so the removal is permanent.
        await stage.RemoveAsync(leader, moved);
        await stage.UntilAsync(() => FaultOf(moved) == ReplicaFaultKind.Removed, "the replica stops");
        await moved.InstallAsync(stage.Voters);
        await stage.AddAsync(leader, moved);
        await stage.ServeAsync(stage.Voters);
    }

    // The leader still reaches the replica at its peer port.
    private static async Task RestartMovedAsync(Stage stage)
    {
        var (leader, followers) = await stage.FoundAsync(3);
        var moved = followers[0];
        await moved.StopAsync();
        moved.RaftPort = Elsewhere;
        await moved.StartAsync();
        await stage.RemoveAsync(leader, moved);
        for (var start = 0; start < 2; start++)
        {
            await stage.KeepAsync(() => FaultOf(moved) is null, "the replica ignores its removal", Reports);
            Require((await leader.ReportOfAsync(moved)).Health.Contains("has_moved"), "the leader reports the move");
            await moved.StopAsync();
            await moved.StartAsync();
        }

        await stage.AddAsync(leader, moved);
        await stage.ServeAsync(stage.Voters);
    }

    private static Task ChangeFolderAndStartAsync(Stage stage, Machine moved)
    {
        AddressChange.Run(moved.Folder, [.. stage.Voters.Select(machine => machine.Address)]);
        return moved.StartAsync();
    }
}
