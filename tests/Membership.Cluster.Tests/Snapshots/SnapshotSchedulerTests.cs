using Membership.Cluster.Tests.Support;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Snapshots;

/// <summary>When a replica takes snapshots, and how far back its log then reaches.</summary>
public sealed class SnapshotSchedulerTests : IDisposable
{
    private readonly TestFolder _folder = new();
    private readonly FakeTimeProvider _time = new();

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task A_large_state_is_written_less_often()
    {
        using var store = Open("a");
        var (scheduler, states) = NewScheduler(store, everyBytes: 1_000);
        var length = (await store.WriteAsync(SampleStates.After(200))).Length;
        Assert.True(length > 4_000, $"{length}");
        states.ReplaceState(SampleStates.After(201));
        scheduler.OnApplied(length / 2 - 1);
        await scheduler.WaitForWritesAsync();
        Assert.Equal(200, store.Newest!.Index);
        scheduler.OnApplied(length / 2 + 2);
        await scheduler.WaitForWritesAsync();
        Assert.Equal(201, store.Newest!.Index);
    }

    [Fact]
    public async Task Small_entries_of_great_effort_bring_a_snapshot_as_soon_as_single_changes()
    {
        using var store = Open("a");
        var (scheduler, states) = NewScheduler(store, everyBytes: 128 * 10_000);
        states.ReplaceState(SampleStates.After(1));
        var steps = 0;
        for (; store.Newest is null && steps <= 10_000; steps += 1_000)
        {
            scheduler.OnApplied(bytes: 10, effort: 1_000);
            await scheduler.WaitForWritesAsync();
        }

        Assert.InRange(steps, 5_000, 10_000);
    }

    [Fact]
    public async Task Replicas_write_their_snapshots_at_different_entries()
    {
        const int Entries = 1_000;
        var wroteAt = new List<int>();
        foreach (var replica in new[] { "a", "b", "c" })
        {
            using var store = Open(replica);
            var (scheduler, states) = NewScheduler(store, everyBytes: 1_000 * Entries);
            states.ReplaceState(SampleStates.After(1));
            var applied = 0;
            while (store.Newest is null)
            {
                applied++;
                scheduler.OnApplied(1_000);
                await scheduler.WaitForWritesAsync();
            }

            wroteAt.Add(applied);
        }

        Assert.All(wroteAt, applied => Assert.InRange(applied, Entries / 2, Entries));
        Assert.True(wroteAt.Distinct().Count() > 1, string.Join(' ', wroteAt));
    }

    [Fact]
    public async Task A_requested_snapshot_does_not_shorten_the_log()
    {
        using var store = Open("a");
        var (scheduler, states) = NewScheduler(store, everyBytes: 1_000);
        await store.WriteAsync(SampleStates.After(1));
        await store.WriteAsync(SampleStates.After(2));
        var asked = new List<SnapshotFile>();
        for (var index = 3; index <= 5; index++)
        {
            states.ReplaceState(SampleStates.After(index));
            asked.Add(await scheduler.WriteRequestedAsync());
        }

        Assert.Equal([3, 4, 5], asked.Select(file => file.Index));
        Assert.Equal((1, 2), (store.Published!.Index, store.Newest!.Index));
        Assert.All(asked, file => Assert.True(store.Contains(file.Hash)));
        Assert.Equal(asked[2], await scheduler.WriteRequestedAsync());
        Assert.Equal(asked[2], store.Find(index: null));
        Assert.Equal(asked[0].Length, (await store.ReadAsync(asked[0].Hash, 0, int.MaxValue))!.Value.Length);

        // The requested files are deleted with the next snapshot, once they are no longer read.
        _time.Advance(SnapshotLeases.Duration);
        states.ReplaceState(SampleStates.After(6));
        scheduler.OnApplied(long.MaxValue / 2);
        await scheduler.WaitForWritesAsync();
        Assert.Equal((2, 6), (store.Published!.Index, store.Newest!.Index));
        Assert.Equal(2, Directory.GetFiles(_folder["a"], "*-*").Count(file => !Path.GetFileName(file).StartsWith("published", StringComparison.Ordinal)));
    }

    private static (SnapshotScheduler Scheduler, MembershipStore States) NewScheduler(SnapshotStore store, long everyBytes)
    {
        var states = new MembershipStore(SampleStates.After(1));
        return (new(states, store, everyBytes, "127.0.0.1:1", new FaultSignal(NullLogger.Instance), NullLogger.Instance), states);
    }

    private SnapshotStore Open(string replica) => new(_folder[replica], SampleStates.ClusterId, time: _time);
}
