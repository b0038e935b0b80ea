using Membership.Replication;
using Membership.State;
using static Membership.Simulator.Schedules.Stage;

namespace Membership.Simulator.Schedules;

/// <summary>The state version rises only when each voter has said that it allows the new one. The same holds for the state's limit.</summary>
internal static class VersionSchedules
{
    // A leader asks once in each election timeout.
    private const int Questions = 6;
    private const uint Former = 14;

    public static IEnumerable<Schedule> All =>
    [
        new("one voter of an earlier release keeps it, also while it is down", stage =>
            KeepAsync(stage, options => options.Limits = Limits.Production with { NewestStateVersion = Former })),
        new("one voter holds it, also while it is down", stage => KeepAsync(stage, options => options.HoldStateVersion = Former)),
        new("the state's limit stays while the smallest voter starts", KeepLimitAsync),
    ];

    // A replica is starting until it has applied its log.
    private static async Task KeepLimitAsync(Stage stage)
    {
        const long Small = 8 << 20;
        var (other, smallest) = (stage.Cluster.Machines[0], stage.Cluster.Machines[2]);
        stage.Cluster.Configure = options => options.StateBytesMax = options.ReplicaId == smallest.Id ? Small : 8 * Small;
        await stage.FoundAsync(3);
        await stage.TransferAsync(other);
        await stage.UntilAsync(HasSmallLimit, "the smallest limit counts");

        smallest.Crash();
        stage.Cluster.Starting += life => life.Disk.Applying = new TaskCompletionSource().Task;
        smallest.Start();
        await stage.KeepAsync(HasSmallLimit, "the limit stays", Questions);
        Require(!smallest.Life!.Started.IsCompleted, "the voter is still starting");

        bool HasSmallLimit() => other.Life!.Engine!.Store.Summary.Limit.BytesMax == Small;
    }

    private static async Task KeepAsync(Stage stage, Action<MembershipReplicaOptions> limit)
    {
        var (other, holder) = (stage.Cluster.Machines[0], stage.Cluster.Machines[2]);
        stage.Cluster.Configure = options =>
        {
            if (options.ReplicaId == holder.Id) limit(options);
        };
        await stage.FoundAsync(3);
        Require((await other.ReportOfAsync(holder)).HeldStateVersion == holder.Life!.Options.HoldStateVersion, "the cluster's status shows a hold");
        foreach (var leader in new[] { holder, other })
        {
            await stage.TransferAsync(leader);
            await RequireKeptAsync();
        }

        holder.Crash();
        await RequireKeptAsync();

        stage.Cluster.Configure = null;
        await holder.StartAsync();
        await stage.UntilAsync(
            () => stage.Voters.All(machine => machine.Life!.Replica.State is { Version: MembershipState.NewestVersion, FoundingId: not 0 }),
            "the version rises");

        async Task RequireKeptAsync()
        {
            await stage.ChangeAsync(other);
            await stage.KeepAsync(() => other.Life!.Replica.State is { Version: Former }, "the version stays", Questions);
        }
    }
}
