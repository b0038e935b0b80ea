using Membership.Events;
using Membership.State;
using Membership.Tests.Properties;
using Xunit;

namespace Membership.Tests.State;

/// <summary>A former member returns with a join key.</summary>
public sealed class ReturningMemberTests
{
    private static readonly NetworkId Net = new(1);
    private static readonly NodeId Owner = new(1);
    private static readonly NodeId Former = new(2);

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public void In_state_version_11_a_key_of_its_own_token_is_revoked_once_when_it_gives_an_end(uint uses)
    {
        var local = new LocalState(version: StateVersions.ImposedEnds);
        local.Register(2);
        local.Change(Permissive.Network(Former, "net", enterprise: true), new SetMember(Net, Owner, Role.Member));
        var token = local.Send(new SetNetworkAdminToken(Net, Plays.Secret(1)), Actor.ForNode(Former, 1)).Revision;
        Assert.True(local.Send(Permissive.JoinKey(Net, 7, Plays.Secret(7)) with { Uses = uses, MemberLifetimeS = 60 }, Actor.NetworkAdmin(Net, token)).IsOk);
        local.Change(new TransferOwnership(Net, Owner), new LeaveNetwork(Former, Net));

        Assert.True(local.Send(new JoinWithKey(Former, Net, 7, Plays.Secret(7).Mac), Actor.ForNode(Former, 1)).IsOk);

        Assert.Single(local.Events, applied => applied.Event is JoinKeyRemoved);
        Assert.True(local.State.Tables.Joins.Keys.IsEmpty);
        Assert.Empty(Invariants.Check(local.State));
    }

    [Fact]
    public void Before_state_version_11_the_id_of_a_used_key_stays_refused()
    {
        var local = new LocalState(version: StateVersions.ImposedEnds - 1);
        local.Register(2);
        local.Change(
            Permissive.Network(Owner, "net", enterprise: true),
            Permissive.JoinKey(Net, 7, Plays.Secret(7)) with { Enrols = true },
            new EnrolNode(Plays.Pair(2), Net, 7, Plays.Secret(7).Mac),
            new RevokeJoinKey(Net, 7),
            new KickMember(Net, Former),
            Permissive.JoinKey(Net, 7, Plays.Secret(8)));

        Assert.Equal(Code.JoinTokenInvalid, local.Send(new JoinWithKey(Former, Net, 7, Plays.Secret(8).Mac), Actor.ForNode(Former, 1)).Code);
    }
}
