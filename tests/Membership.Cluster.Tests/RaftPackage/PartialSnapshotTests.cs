using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Cluster.Tests.Log;
using Membership.Cluster.Tests.Support;
using Xunit;

namespace Membership.Cluster.Tests.RaftPackage;

/// <summary>The package's own state machine keeps a partly received snapshot as if it were complete.</summary>
public sealed class PartialSnapshotTests : IDisposable
{
    private const int WholeBytes = 200_000;
    private readonly TestFolder folder = new();

    public void Dispose() => folder.Dispose();

    [Fact]
    public async Task Half_received_snapshot_is_kept_and_loaded()
    {
        var snapshots = Directory.CreateDirectory(folder["snapshots"]);
        await using (var machine = new PackageStateMachine(snapshots))
        await using (var log = Logs.Stock(folder["log"], machine))
        {
            var install = ((IAuditTrail<IRaftLogEntry>)log).AppendAsync(new BreakingSnapshot(), 1000);
            await Assert.ThrowsAsync<IOException>(() => install.AsTask());
        }

        await using var restarted = new PackageStateMachine(snapshots);
        await restarted.RestoreAsync();
        Assert.InRange(restarted.Restored!.Length, 1, WholeBytes - 1);
        await using var reopened = Logs.Stock(folder["log"], restarted);
        Assert.Equal(1000, reopened.LastCommittedEntryIndex);
    }

    [Fact]
    public async Task Entries_wait_until_the_snapshot_before_them_is_written()
    {
        await using var machine = new PackageStateMachine(Directory.CreateDirectory(folder["snapshots"]));
        var watched = new WatchedStateMachine(machine);
        await using var log = Logs.Stock(folder["log"], watched);
        await log.FollowAsync(1, 1, 1);
        await log.CommitAsync(2);

        await machine.Persisting.Task.WaitAsync(Logs.Soon);
        Assert.False((await watched.SecondEntry.Task.WaitAsync(Logs.Soon)).IsCompleted);

        machine.Persist.SetResult();
        await log.WaitForApplyAsync(2).AsTask().WaitAsync(Logs.Soon);
    }

    /// <summary>Takes a snapshot after the first entry. The test decides when it is written.</summary>
    private sealed class PackageStateMachine(DirectoryInfo location) : SimpleStateMachine(location)
    {
        public string? Restored { get; private set; }

        public TaskCompletionSource Persisting { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public TaskCompletionSource Persist { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        protected override async ValueTask RestoreAsync(FileInfo snapshotFile, CancellationToken token) =>
            Restored = await File.ReadAllTextAsync(snapshotFile.FullName, token);

        protected override async ValueTask PersistAsync(IAsyncBinaryWriter writer, CancellationToken token)
        {
            Persisting.TrySetResult();
            await Persist.Task.WaitAsync(token);
            await writer.Invoke("whole"u8.ToArray(), token);
        }

        protected override ValueTask<bool> ApplyAsync(LogEntry entry, CancellationToken token) => ValueTask.FromResult(entry.Index == 1);
    }

    private sealed class WatchedStateMachine(IStateMachine machine) : IStateMachine
    {
        /// <summary>Completes with the call that applies the second entry. The call would complete at once if it did not wait for the snapshot.</summary>
        public TaskCompletionSource<Task> SecondEntry { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);

        public ISnapshot? Snapshot => machine.Snapshot;

        public ValueTask<long> ApplyAsync(LogEntry entry, CancellationToken token)
        {
            var applying = machine.ApplyAsync(entry, token).AsTask();
            if (entry.Index == 2) SecondEntry.SetResult(applying);
            return new(applying);
        }

        public ValueTask ReclaimGarbageAsync(long watermark, CancellationToken token) => machine.ReclaimGarbageAsync(watermark, token);
    }

    private sealed class BreakingSnapshot : ISnapshot
    {
        public long Index => 1000;

        public long Term => 1;

        public long? Length => WholeBytes;

        public bool IsReusable => false;

        public async ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
            where TWriter : IAsyncBinaryWriter
        {
            await writer.Invoke(new byte[WholeBytes / 2], token);
            throw new IOException("The connection broke.");
        }
    }
}
