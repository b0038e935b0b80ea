using Membership.Cluster.Tests.Support;
using Membership.Replication.Maintenance;
using Membership.Replication.Storage;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Snapshots;

public sealed class FetchedSnapshotTests
{
    [Fact]
    public async Task A_fetched_snapshot_leaves_memory_when_no_leader_asks_for_it()
    {
        using var folder = new TestFolder();
        using var sender = new SnapshotStore(folder["sender"], SampleStates.ClusterId);
        using var receiver = new SnapshotStore(folder["receiver"], SampleStates.ClusterId);
        var pointer = SnapshotPointer.To(await sender.WriteAsync(SampleStates.After(20)), "127.0.0.1:1");
        using var transfer = new SnapshotTransfer(receiver, TimeProvider.System);
        var time = new FakeTimeProvider();
        var arrive = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var installer = new SnapshotInstaller(
            transfer,
            _ =>
            {
                arrive.Task.Wait();
                return [new StoreSource(sender)];
            },
            time, NullLogger.Instance,
            keptFor: TimeSpan.FromMilliseconds(100));
        var early = installer.GetFetchedAsync(pointer).AsTask();
        await Assert.ThrowsAsync<SnapshotNotReadyException>(() => time.RunUntilAsync(early, SnapshotInstaller.RetryDelay));
        arrive.SetResult();
        await Wait.UntilAsync(() => !installer.IsFetching, "the snapshot to arrive");
        Assert.True(installer.IsBusy);
        await time.RunUntilAsync(() => !installer.IsBusy, TimeSpan.FromMilliseconds(100), "the snapshot to leave the memory");

        // The file still exists.
        var loaded = await installer.GetFetchedAsync(pointer).AsTask().WaitAsync(Wait.Limit);
        Assert.Equal(20, loaded.State.AppliedIndex);
    }

    [Fact]
    public async Task A_snapshot_fetched_in_advance_is_ready_when_the_request_arrives()
    {
        using var folder = new TestFolder();
        using var sender = new SnapshotStore(folder["sender"], SampleStates.ClusterId);
        using var receiver = new SnapshotStore(folder["receiver"], SampleStates.ClusterId);
        var pointer = SnapshotPointer.To(await sender.WriteAsync(SampleStates.After(20)), "127.0.0.1:1");
        using var transfer = new SnapshotTransfer(receiver, TimeProvider.System);
        StoreSource[] sources = [];
        await using var installer = new SnapshotInstaller(transfer, _ => sources, new FakeTimeProvider(), NullLogger.Instance);
        Assert.False(await installer.PrepareAsync(pointer).AsTask().WaitAsync(Wait.Limit));

        // The next attempt needs no pause.
        sources = [new(sender)];
        Assert.True(await installer.PrepareAsync(pointer).AsTask().WaitAsync(Wait.Limit));
        Assert.Equal(20, (await installer.GetFetchedAsync(pointer)).State.AppliedIndex);
    }
}
