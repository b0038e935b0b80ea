using System.Buffers;
using Membership.Snapshots;
using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Tests the entries that change the list of readers.</summary>
public sealed class ReaderEntryTests
{
    private static readonly MembershipState Empty = MembershipState.Founded("c").WithVersionAtLeast(MembershipState.ReadersSinceVersion);

    [Fact]
    public void The_list_is_ordered_and_counts_for_the_digest_but_not_for_the_revision()
    {
        var state = Apply(Empty, new("b", "h:1"), new("a", "h:2"), new("b", "h:3"));
        Assert.Equal([new("a", "h:2"), new ListedReader("b", "h:3")], state.Readers.ToArray());
        Assert.Empty(Invariants.Check(state));
        Assert.Equal(Empty.Revision, state.Revision);
        Assert.NotEqual(Empty.Digest, state.Digest);
        Assert.Equal(Empty.Digest, Apply(state, new("a", null), new("unknown", null), new("b", null)).Digest);
    }

    [Fact]
    public void A_full_list_takes_no_further_reader_and_survives_a_restore()
    {
        var full = Apply(Empty, [.. Enumerable.Range(100, 101).Select(i => new ReaderChange($"r{i}", $"h:{i}"))]);
        Assert.Equal((100, "r199"), (full.Readers.Length, full.Readers[^1].Id));
        Assert.Equal("h:1", Apply(full, new ReaderChange("r100", "h:1")).Readers[0].Address);

        using var stream = new MemoryStream();
        SnapshotWriter.Write(full.WithClusterId("restored"), stream);
        stream.Position = 0;
        Assert.Equal(full.Readers.ToArray(), SnapshotReader.Read(stream).Readers.ToArray());
    }

    [Theory]
    [InlineData(MembershipState.ReadersSinceVersion - 1, "a", "h:1")]
    [InlineData(MembershipState.ReadersSinceVersion, "A", "h:1")]
    [InlineData(MembershipState.ReadersSinceVersion, "a", "")]
    public void An_early_or_invalid_entry_changes_nothing(uint version, string id, string address)
    {
        var state = MembershipState.Founded("c").WithVersionAtLeast(version);
        Assert.Equal(state.Digest, Apply(state, new ReaderChange(id, address)).Digest);
    }

    private static MembershipState Apply(MembershipState state, params ReaderChange[] changes) => changes.Aggregate(state, (before, change) =>
    {
        var output = new ArrayBufferWriter<byte>();
        EntryFormat.WriteReaderChange(output, change);
        return StateMachine.Apply(before, before.AppliedIndex + 1, 1, new(output.WrittenMemory)).State;
    });
}
