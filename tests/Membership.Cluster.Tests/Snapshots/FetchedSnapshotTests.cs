using Membership.Cluster.Tests.Support;
using Membership.Replication.Maintenance;
using Membership.Replication.Storage;
using Microsoft.Extensions.Logging.Abstractions;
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
        var arrive = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        await using var installer = new SnapshotInstaller(
            transfer,
            _ =>
            {
                arrive.Task.Wait();
                return [new StoreSource(sender)];
            },
            TimeProvider.System, NullLogger.Instance,
            keptFor: TimeSpan.FromMilliseconds(100));
        await Assert.ThrowsAsync<SnapshotNotReadyException>(() => installer.GetFetchedAsync(pointer).AsTask());
        Assert.True(installer.IsBusy);
        arrive.SetResult();
        await Wait.UntilAsync(() => !installer.IsBusy, "the snapshot to leave the memory");

        // The file still exists.
        var loaded = await Retry(() => installer.GetFetchedAsync(pointer).AsTask());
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
        await using var installer = new SnapshotInstaller(transfer, _ => sources, TimeProvider.System, NullLogger.Instance);
        Assert.False(await installer.PrepareAsync(pointer));

        // The failed fetch may still be under way. The call that sees its end is the only one that leaves the installer idle.
        sources = [new(sender)];
        var idle = 0;
        while (!await installer.PrepareAsync(pointer)) idle += installer.IsBusy ? 0 : 1;
        Assert.InRange(idle, 0, 1);
        Assert.Equal(20, (await installer.GetFetchedAsync(pointer)).State.AppliedIndex);
    }

    private static async Task<LoadedSnapshot> Retry(Func<Task<LoadedSnapshot>> take)
    {
        while (true)
        {
            try
            {
                return await take();
            }
            catch (SnapshotNotReadyException)
            {
                // The snapshot is still being read.
            }
        }
    }
}
