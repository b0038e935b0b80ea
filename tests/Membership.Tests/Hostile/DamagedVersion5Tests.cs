using System.Buffers;
using Membership.Queries;
using Membership.Snapshots;
using Membership.State;
using Membership.Tests.Golden;
using Membership.Tests.Model;
using Xunit;

namespace Membership.Tests.Hostile;

/// <summary>Damages each byte of the mutations and records that state version 5 has added. Random damage rarely hits all of their fields.</summary>
public sealed class DamagedVersion5Tests
{
    private static readonly byte[] Snapshot = GoldenFile.Read("story.version5.snapshot");

    [Fact]
    public void A_damaged_mutation_has_an_outcome_and_leaves_a_valid_state()
    {
        var (state, codes) = (SnapshotReader.Read(new MemoryStream(Snapshot)), new HashSet<Code>());
        var proposals = GoldenProposals.All.Values.Where(proposal => proposal.Mutation.SinceVersion() == 5);
        foreach (var damaged in proposals.SelectMany(proposal => Damage(proposal.Encode(), first: 0)))
        {
            Assert.InRange(Proposal.WeightOf(damaged), 1, 1_000);
            Proposal.NetworkOf(damaged);
            var entry = new ArrayBufferWriter<byte>();
            EntryFormat.Write(entry, state.ClusterTime, [damaged]);
            var applied = StateMachine.Apply(state, state.AppliedIndex + 1, term: 1, new(entry.WrittenMemory));
            codes.Add(Assert.Single(applied.Outcomes).Code);
            if (applied.Outcomes[0].IsOk) Assert.Empty(Invariants.Check(applied.State));
        }

        Assert.Superset(new HashSet<Code> { Code.Ok, Code.InvalidArgument, Code.UnknownCommand, Code.ValueNameInvalid, Code.ConditionFailed }, codes);
    }

    // The forged snapshots have valid checksums and digests. A state that the reader accepts must be able to continue.
    [Fact]
    [Trait("Category", "Slow")]
    public void A_snapshot_with_a_damaged_record_is_rejected_or_has_a_usable_state()
    {
        var (header, blocks) = SnapshotForge.Open(Snapshot);
        var sound = SnapshotReader.Read(new MemoryStream(Snapshot));
        var lastAudit = sound.Tables.Audit.From(0).Last().Value.Encoded;
        var next = new LogEntry(sound.ClusterTime, [new(new(RequestId.ForKey("next"), default, Actor.Admin(), Changes))]).Encode();
        var (refused, taken) = (0, 0);
        foreach (var damaged in Damage(Assert.Single(blocks), first: blocks[0].AsSpan().IndexOf(lastAudit.Span) + lastAudit.Length))
        {
            if (Read(SnapshotForge.Seal(SnapshotForge.Describe(header, [damaged], Limits.Production) ?? header, [damaged])) is not { } state)
            {
                refused++;
                continue;
            }

            Assert.All(EventHistory.Of(state, fromRevision: 0).Events, e => new Viewer(state, requester: null).MaySee(e));
            Assert.Empty(Invariants.Check(StateMachine.Apply(state, state.AppliedIndex + 1, term: 1, next).State));
            taken++;
        }

        Assert.True(refused > 100 && taken > 100, $"{refused} refused, {taken} taken");
    }

    private static RunTransaction Changes => new([new SetValue(new NodeId(1), "motd", "next"), new DeregisterNode(new(3)), new DeleteNetwork(new(2))]);

    private static IEnumerable<byte[]> Damage(byte[] bytes, int first) =>
        from at in Enumerable.Range(first, bytes.Length - first)
        from changed in new[] { (byte)(bytes[at] ^ 1), (byte)0x7F }
        select (byte[])[.. bytes[..at], changed, .. bytes[(at + 1)..]];

    private static MembershipState? Read(byte[] snapshot)
    {
        try
        {
            return SnapshotReader.Read(new MemoryStream(snapshot));
        }
        catch (SnapshotFormatException)
        {
            return null;
        }
    }
}
