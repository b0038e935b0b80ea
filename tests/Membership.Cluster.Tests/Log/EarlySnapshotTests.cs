using Membership.Replication.Storage;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>Whether the leader sends a slow follower entries or a snapshot.</summary>
public sealed class EarlySnapshotTests
{
    private const int Entries = 100;
    private const int EntryBytes = 1 << 20;
    private readonly object _follower = new();
    private readonly Applier _applier = new();
    private readonly CatchUpPolicy _early;

    public EarlySnapshotTests()
    {
        var entries = new LogEntries();
        for (var i = 1; i <= Entries; i++)
        {
            var bytes = (long)i * EntryBytes;
            entries.Add(new(i, new(1, null, false, default)) { End = new((int)(bytes / LogSegment.UsualBytes) + 1, (int)(bytes % LogSegment.UsualBytes)) });
        }

        _early = new(_applier, entries, LogSegment.UsualBytes);
    }

    [Fact]
    public void A_follower_receives_a_snapshot_when_the_entries_before_it_are_larger()
    {
        Assert.Null(_early.ChooseSnapshot(_follower, 10));
        _applier.Offer = OfferAt(80, bytes: 20 * EntryBytes);
        Assert.Equal(80, _early.ChooseSnapshot(_follower, 10)!.Index);
        Assert.Equal(80, _early.ChooseSnapshot(_follower, 59)!.Index);
        Assert.Null(_early.ChooseSnapshot(_follower, 61));
        Assert.Null(_early.ChooseSnapshot(_follower, 81));
        Assert.Null(_early.ChooseSnapshot(_follower, Entries));
        Assert.Null(_early.ChooseSnapshot(_follower, Entries + 1));
    }

    [Fact]
    public void A_follower_that_refuses_a_snapshot_receives_entries()
    {
        _applier.Offer = OfferAt(80, bytes: 1);
        Assert.NotNull(_early.ChooseSnapshot(_follower, 10));
        Assert.NotNull(_early.ChooseSnapshot(_follower, 10));
        Assert.Null(_early.ChooseSnapshot(_follower, 9));
        Assert.Null(_early.ChooseSnapshot(_follower, 14));
        Assert.NotNull(_early.ChooseSnapshot(new(), 9));

        _applier.Offer = OfferAt(90, bytes: 1);
        Assert.Equal(90, _early.ChooseSnapshot(_follower, 14)!.Index);
    }

    private static SnapshotOffer OfferAt(long index, long bytes) => new(new ListSnapshot(index, 1, []), bytes);

    private sealed class Applier : ILogApplier
    {
        public SnapshotOffer? Offer { get; set; }

        public DotNext.Net.Cluster.Consensus.Raft.StateMachine.ISnapshot? Snapshot => null;

        public ValueTask ApplyAsync(LogEntry entry, CancellationToken token) => throw new NotSupportedException();

        public ValueTask InstallAsync(DotNext.Net.Cluster.Consensus.Raft.IRaftLogEntry snapshot, long index, CancellationToken token) =>
            throw new NotSupportedException();
    }
}
