using Membership.Queries;
using Membership.Snapshots;
using Membership.State;
using Membership.Tests.Golden;
using Xunit;

namespace Membership.Tests.State;

/// <summary>States that are built from records of another system.</summary>
public sealed class StateBuilderTests
{
    private const long Founded = 1_000;
    private const long Now = 5_000;

    [Fact]
    public void A_built_state_is_valid_and_can_be_written()
    {
        var builder = Start();
        builder.AddNetwork(Net(1, JoinRule.Invite), "{}"u8.ToArray());
        builder.AddMember(new(1), new(2), new(Role.Owner, Founded, 0, []));
        builder.AddMember(new(1), new(1), new(Role.Member, Founded, 0, ["gpu"]));
        builder.AddInvite(new(1), new(3), new(new(2), Now, 0));
        Assert.True(builder.TryAddPreAssignment(new(1), new("Ann@example.org", Role.Admin)));
        Assert.False(builder.TryAddPreAssignment(new(1), new("ann@example.org", Role.Member)));
        var state = builder.Build();

        using var file = new MemoryStream();
        SnapshotWriter.Write(state, file);
        file.Position = 0;
        Assert.Empty(Invariants.Check(state));
        Assert.Equal(state.Digest, SnapshotReader.Read(file).Digest);
        Assert.Equal([2u, 1], new Viewer(state, Actor.Admin()).ListNodes(new(1)).Answer!.Items.Select(member => member.Address.Node.Value));
    }

    [Fact]
    public void Ids_of_deleted_networks_come_last()
    {
        var builder = Start();
        builder.LastNetwork = new(ushort.MaxValue - 1);
        builder.AddNetwork(Net(1, JoinRule.Open));
        var draft = new Draft(builder.Build());

        Assert.Equal(ushort.MaxValue - 1, draft.Header.LastNetworkId);
        Assert.True(draft.Tables.FreedIds.TryGetFirst(out var first));
        Assert.Equal(new NetworkId(2), first.Value);
        Assert.Equal(ushort.MaxValue - 2, draft.Tables.FreedIds.Count);
    }

    [Fact]
    public void Records_that_violate_an_invariant_are_refused()
    {
        var builder = Start();
        builder.AddNetwork(Net(1, JoinRule.Open));
        builder.AddMember(new(1), new(1), new(Role.Owner, Founded, 0, []));
        builder.AddMember(new(1), new(2), new(Role.Owner, Founded, 0, []));

        Assert.Contains("I1", Assert.Throws<InvalidOperationException>(builder.Build).Message, StringComparison.Ordinal);
        Assert.Throws<InvalidOperationException>(() => builder.AddNode(new(4), new(GoldenValues.Key(4), 1, "", false, Founded)));
    }

    private static StateBuilder Start()
    {
        var builder = new StateBuilder("alpha", Founded, Now) { LastNode = new(9), LastNetwork = new(3) };
        for (byte id = 1; id <= 3; id++) builder.AddNode(new(id), new(GoldenValues.Key(id), 1, "", false, Founded));
        return builder;
    }

    private static Network Net(ushort id, JoinRule rule) => new()
    {
        Id = new(id),
        Name = $"net-{id}",
        JoinRule = rule,
        Enterprise = true,
        CreatedAt = Founded,
        AdminToken = new(0, GoldenValues.Verifier(1)),
    };
}
