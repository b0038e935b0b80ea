using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Membership.Replication.Engine;
using Membership.Replication.Maintenance;
using Membership.Replication.Requests;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Snapshots;

public sealed class SnapshotInstallTests
{
    [Fact]
    public async Task Installing_an_older_snapshot_does_not_move_the_state_back()
    {
        using var folder = new TestFolder();
        using var sender = new SnapshotStore(folder["sender"], SampleStates.ClusterId);
        using var receiver = new SnapshotStore(folder["receiver"], SampleStates.ClusterId);
        var older = SampleStates.After(20);
        var newer = SampleStates.Extend(older, 30);
        var published = new PublishedSnapshot(await sender.WriteAsync(older), "127.0.0.1:1");

        // The log continues after the older file.
        await receiver.WriteAsync(SampleStates.After(10));
        await receiver.WriteAsync(newer);

        using var transfer = new SnapshotTransfer(receiver, TimeProvider.System);
        await using var installer = new SnapshotInstaller(transfer, _ => [new StoreSource(sender)], new FakeTimeProvider(), NullLogger.Instance);
        var fault = new FaultSignal(NullLogger.Instance);
        var store = new MembershipStore(newer);
        using var quarantine = new StateQuarantine(new(Path.Combine(folder["receiver"], "diverged")), NullLogger.Instance);
        var checkpoints = new Checkpoints(new(), store.Summary, quarantine, TimeProvider.System, NullLogger.Instance);
        var scheduler = new SnapshotScheduler(store, receiver, 1 << 20, "127.0.0.1:2", fault, NullLogger.Instance);
        var host = new StateMachineHost(store, receiver, scheduler, installer, quarantine, checkpoints, store.ReplaceState, _ => { }, fault, NullLogger.Instance);
        await using (var log = DurableLog.Open(folder["log"], host))
        {
            await ((IAuditTrail<IRaftLogEntry>)log).AppendAsync(published, published.Index).AsTask().WaitAsync(Wait.Limit);
            Assert.Equal((20, 20), (host.Snapshot!.Index, log.LastAppliedIndex));
        }

        Assert.Same(newer, store.Current);
    }

    [Fact]
    public async Task A_request_for_a_snapshot_that_is_not_ready_is_held_briefly()
    {
        using var folder = new TestFolder();
        using var receiver = new SnapshotStore(folder["receiver"], SampleStates.ClusterId);
        using var transfer = new SnapshotTransfer(receiver, TimeProvider.System);
        var time = new FakeTimeProvider();
        var release = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var installer = new SnapshotInstaller(
            transfer,
            _ =>
            {
                release.Task.Wait();
                return [];
            },
            time, NullLogger.Instance);
        try
        {
            var asking = installer.GetFetchedAsync(new(20, 3, 1000, default, "127.0.0.1:1")).AsTask();
            time.Advance(SnapshotInstaller.RetryDelay - TimeSpan.FromMilliseconds(1));
            Assert.False(asking.IsCompleted);
            time.Advance(TimeSpan.FromMilliseconds(1));
            await Assert.ThrowsAsync<SnapshotNotReadyException>(() => asking.WaitAsync(Wait.Limit));
        }
        finally
        {
            release.SetResult();
        }
    }
}
