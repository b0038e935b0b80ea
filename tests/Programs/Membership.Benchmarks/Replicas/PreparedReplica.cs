using System.Diagnostics;
using Membership.Benchmarks.Infrastructure;
using Membership.Replication.Storage;
using Membership.State;

namespace Membership.Benchmarks.Replicas;

/// <summary>A sole voter with a prepared state, because a million proposals would take minutes.</summary>
internal static class PreparedReplica
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(120);
    private static readonly TimeSpan PollPause = TimeSpan.FromMilliseconds(10);

    /// <summary>Creates the data folder and adds snapshots, as if they had come from a peer.</summary>
    /// <param name="plan">The settings of the replica.</param>
    /// <param name="states">Two states, the older one first: the log begins at the snapshot before the newest.</param>
    public static async Task PrepareAsync(ReplicaPlan plan, IEnumerable<MembershipState> states)
    {
        await using (await StartAsync(plan, revision: 0))
        {
        }

        using var snapshots = new SnapshotStore(Path.Combine(plan.Folder, "snapshots"), ReplicaPlan.ClusterId);
        foreach (var state in states) await snapshots.WriteAsync(state);
    }

    /// <summary>Starts the replica, and returns when it leads and has reached the given revision.</summary>
    public static async Task<ChildProcess> StartAsync(ReplicaPlan plan, ulong revision)
    {
        var process = ChildProcess.Start("replica", ReplicaProcess.Mode, plan);
        await process.ReadyAsync<bool>();
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Limit; await Task.Delay(PollPause))
        {
            var report = await process.AskAsync<ReplicaReport>("status");
            if (report.Fault is { } fault) throw new InvalidOperationException(fault);
            if (report.IsLeader && report.Revision >= revision) return process;
        }

        throw new TimeoutException("The replica is not ready.");
    }
}
