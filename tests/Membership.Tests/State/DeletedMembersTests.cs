using System.Buffers;
using Membership.Queries;
using Membership.Snapshots;
using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Several entries remove the members of a deleted network. Until then these members are invisible.</summary>
public sealed class DeletedMembersTests
{
    private const int Members = 20;
    private const int AnEntry = 3;
    private static readonly NetworkId Deleted = new(1);
    private static readonly NetworkId Other = new(2);
    private static readonly Limits Small = Limits.Production with { DeletedMembersMax = AnEntry, MaxNetworkId = 3 };

    private MembershipStore _store = new(MembershipState.Founded("left", Small));
    private ulong _sequence;

    [Fact]
    public void Several_entries_remove_the_members()
    {
        Fill(MembershipState.NewestVersion);
        Change(new DeleteNetwork(Deleted));
        Assert.Equal(Members, _store.Current.MemberCount);
        for (var left = Members - AnEntry; left > 0; left -= AnEntry)
        {
            Assert.Equal(left, _store.Current.Tables.MembersOfDeleted);
            Change(new SetTaskExec(new(1), Enabled: left % 2 == 0));
        }

        Assert.Equal((0, Members), (_store.Current.Tables.MembersOfDeleted, _store.Current.Tables.Members.Count));
    }

    [Fact]
    public void Leftover_members_are_invisible_and_do_not_block_the_id()
    {
        Fill(MembershipState.NewestVersion);
        Change(new DeleteNetwork(Deleted));
        var node = new NodeId(Members);
        Assert.Equal(Other, Assert.Single(new Viewer(_store.Current, Actor.Admin()).GetNode(node).Answer!.Networks));
        var applied = Change(new DeregisterNode(node));
        Assert.Equal(1, applied.Events.Count(happened => happened.Event.Action == "network.left"));
        Change(Permissive.Network(new(1), "third"));
        Change(Permissive.Network(new(1), "again"));
        Assert.Equal(0, _store.Current.Tables.MembersOfDeleted);
        Assert.True(_store.Current.Tables.Members.Contains(Deleted, new(1)));
        Assert.False(_store.Current.Tables.Members.Contains(Deleted, new(2)));
    }

    [Fact]
    public void A_new_network_prefers_an_id_without_leftover_members()
    {
        Fill(MembershipState.NewestVersion);
        Change(Permissive.Network(new(1), "third"));
        Change(new LeaveNetwork(new(1), new(3)));
        Change(new DeleteNetwork(Deleted));
        Change(new DeleteNetwork(new(3)));
        Change(Permissive.Network(new(1), "again"));
        Assert.True(_store.Current.Tables.Members.Contains(new(3), new(1)));
        Assert.True(_store.Current.Tables.MembersOfDeleted > 0);
    }

    [Fact]
    public void Several_deletions_in_one_entry_share_its_limit()
    {
        Fill(MembershipState.NewestVersion);
        Change(new DeleteNetwork(Deleted), new DeleteNetwork(Other));
        Assert.Equal(2 * Members - AnEntry, _store.Current.Tables.MembersOfDeleted);
    }

    [Fact]
    public void A_snapshot_keeps_leftover_members()
    {
        Fill(MembershipState.NewestVersion);
        Change(new DeleteNetwork(Deleted));
        var stream = new MemoryStream();
        SnapshotWriter.Write(_store.Current, stream);
        stream.Position = 0;
        var read = SnapshotReader.Read(stream, Small);
        Assert.Equal((_store.Current.Digest, _store.Current.MemberCount), (read.Digest, read.MemberCount));
        _store = new(read);
        for (var i = 0; i < Members; i++) Change(new SetTaskExec(new(1), Enabled: i % 2 == 0));
        Assert.Equal(Members, _store.Current.Tables.Members.Count);
    }

    [Fact]
    public void Before_state_version_3_members_are_removed_at_once()
    {
        Fill(version: 2);
        Change(new DeleteNetwork(Deleted));
        Assert.Equal(Members, _store.Current.Tables.Members.Count);
    }

    // Every node is a member of both networks.
    private void Fill(uint version)
    {
        Apply(output => EntryFormat.WriteStateVersion(output, version));
        for (byte key = 1; key <= Members; key++) Change(new RegisterNode(new([key, .. new byte[31]])));
        foreach (var network in new[] { Deleted, Other })
        {
            Change(Permissive.Network(new(1), $"n{network}"));
            for (uint node = 2; node <= Members; node++) Change(new JoinNetwork(new(node), network));
        }
    }

    private AppliedEntry Change(params Mutation[] mutations)
    {
        var proposals = mutations.Select(mutation => (ReadOnlyMemory<byte>)new Proposal(new(7, ++_sequence), default, Actor.Admin(), mutation).Encode()).ToArray();
        var applied = Apply(output => EntryFormat.Write(output, 1_000_000, proposals));
        Assert.All(applied.Outcomes, outcome => Assert.Equal(Code.Ok, outcome.Code));
        return applied;
    }

    private AppliedEntry Apply(Action<IBufferWriter<byte>> write)
    {
        var output = new ArrayBufferWriter<byte>();
        write(output);
        var applied = _store.Apply(_store.AppliedIndex + 1, 1, new(output.WrittenMemory));
        Assert.Empty(Invariants.Check(_store.Current));
        return applied;
    }
}
