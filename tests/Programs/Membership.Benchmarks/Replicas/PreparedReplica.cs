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
    /// <param name="group">The group of this one replica.</param>
    /// <param name="states">Two states, the older one first: the log begins at the snapshot before the newest.</param>
    public static async Task PrepareAsync(ReplicaGroup group, IEnumerable<MembershipState> states)
    {
        await StartAsync(group, revision: 0);
        await group.StopAllAsync();
        using var snapshots = new SnapshotStore(Path.Combine(group.DataOf(group.Ids[0]), "snapshots"), ReplicaPlan.ClusterId);
        foreach (var state in states) await snapshots.WriteAsync(state);
    }

    /// <summary>Starts the replica, and returns when it leads and has reached the given revision.</summary>
    public static async Task<ChildProcess> StartAsync(ReplicaGroup group, ulong revision)
    {
        await group.StartReplicaAsync(0, bootstrap: true);
        var process = group.Processes[0];
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Limit; await Task.Delay(PollPause))
        {
            var report = await process.AskAsync<ReplicaReport>("status");
            if (report.Fault is { } fault) throw new InvalidOperationException(fault);
            if (report.IsLeader && report.Revision >= revision) return process;
        }

        throw new TimeoutException("The replica is not ready.");
    }
}
