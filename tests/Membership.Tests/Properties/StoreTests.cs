using Membership.State;
using Membership.Tests.Model;
using Xunit;
using Xunit.Abstractions;

namespace Membership.Tests.Properties;

/// <summary>The store changes states in place. No reader may ever observe such a change.</summary>
[Trait("Category", "Slow")]
public sealed class StoreTests(ITestOutputHelper output)
{
    private const int Operations = 120;

    private static int Logs => Sizes.Of("MEMBERSHIP_STORE_LOGS", 15);

    [Fact]
    public void Applying_in_place_gives_the_same_state()
    {
        foreach (var (log, _) in RandomLogs())
        {
            var store = new MembershipStore(MembershipState.Founded("laws", log.Limits));
            var pure = Replay.Founded(log.Limits);
            foreach (var entry in log.Entries)
            {
                var bytes = entry.Encode();
                var index = store.AppliedIndex + 1;
                store.Apply(index, term: 1 + index / 7, bytes);
                pure.Apply([bytes]);
                Assert.Equal(pure.State.Digest, store.Summary.Digest);
            }

            Assert.Equal(pure.Snapshot(), SnapshotOf(store.Current));
        }
    }

    [Fact]
    public void A_state_that_a_reader_keeps_never_changes()
    {
        foreach (var (log, random) in RandomLogs())
        {
            var store = new MembershipStore(MembershipState.Founded("laws", log.Limits));
            var taken = new List<(MembershipState State, byte[] Snapshot)>();
            foreach (var entry in log.Entries)
            {
                var index = store.AppliedIndex + 1;
                store.Apply(index, term: 1, entry.Encode());
                if (random.Next(5) == 0) taken.Add((store.Current, SnapshotOf(store.Current)));
            }

            Assert.All(taken, t =>
            {
                Assert.Equal(t.Snapshot, SnapshotOf(t.State));
                Assert.Empty(Invariants.Check(t.State));
            });
        }
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Concurrent_readers_see_only_complete_entries(bool isKept)
    {
        foreach (var (log, _) in RandomLogs().Take(5))
        {
            var store = new MembershipStore(MembershipState.Founded("laws", log.Limits));
            using var done = new CancellationTokenSource();
            var readers = Enumerable.Range(0, 3).Select(_ => Task.Run(() => Read(store, isKept, done.Token))).ToArray();
            foreach (var entry in log.Entries) store.Apply(store.AppliedIndex + 1, term: 1, entry.Encode());
            await done.CancelAsync();
            Assert.All(await Task.WhenAll(readers), read => Assert.True(read > 0));
        }
    }

    [Fact]
    public void A_reader_that_waits_for_an_entry_does_not_make_the_next_entry_copy()
    {
        var store = new MembershipStore(MembershipState.Founded("laws"));
        store.Apply(1, term: 1, default);

        // A reader now finds the state as it does while an entry is being applied.
        Assert.True(store.Read(0, static (state, _) => state).TryReclaim());
        MembershipState? seen = null;
        var reader = new Thread(() => seen = store.Read(0, static (state, _) => state)) { IsBackground = true };
        reader.Start();
        var asleep = 0;
        Assert.True(SpinWait.SpinUntil(() => reader.ThreadState.HasFlag(ThreadState.WaitSleepJoin) && ++asleep > 100, TimeSpan.FromMinutes(1)));

        store.Apply(2, term: 1, default);
        Assert.True(reader.Join(TimeSpan.FromMinutes(1)));
        Assert.Equal(2, seen!.AppliedIndex);
        Assert.True(seen.TryReclaim());
    }

    // Returns the number of states that were read.
    private static int Read(MembershipStore store, bool isKept, CancellationToken done)
    {
        var last = 0L;
        for (var read = 1; ; read++)
        {
            var isLast = done.IsCancellationRequested;
            last = isKept ? Check(store.Current, last) : store.Read(last, Check);
            if (isLast) return read;
        }
    }

    private static long Check(MembershipState state, long last)
    {
        Assert.True(state.AppliedIndex >= last, "a reader went back");
        Assert.Empty(Invariants.Check(state));
        return state.AppliedIndex;
    }

    private IEnumerable<(RandomLog Log, Random Random)> RandomLogs()
    {
        var seed = Sizes.Seed();
        output.WriteLine($"{Logs} logs of {Operations} operations, replay: MEMBERSHIP_SEED={seed} dotnet test tests/Membership.Tests --filter StoreTests");
        for (var i = 0; i < Logs; i++) yield return (RandomLog.Of(seed + i, Operations), new(seed + i));
    }

    private static byte[] SnapshotOf(MembershipState state)
    {
        var bytes = new MemoryStream();
        Membership.Snapshots.SnapshotWriter.Write(state, bytes);
        return bytes.ToArray();
    }
}
