using Membership.Events;
using Membership.Queries;
using Xunit;

namespace Membership.Tests.State;

/// <summary>A network is deleted while some of its expired members still wait for the sweep.</summary>
public sealed class ExpiredMembersTests
{
    private const int Members = 8;
    private static readonly NetworkId Deleted = new(1);

    private readonly LocalState _local = new(new() { ExpiredMax = 1, DeletedMembersMax = 1 });

    public ExpiredMembersTests()
    {
        _local.Register(Members);
        _local.Change(
            new CreateNetwork { Creator = new(1), Name = "closed", JoinRule = JoinRule.Invite, Enterprise = true },
            Permissive.Network(new(1), "other"));
        for (uint node = 2; node <= Members; node++)
            _local.Change(new SetMember(Deleted, new(node), Role.Member), new SetMemberExpiry(Deleted, new(node), TimeSpan.FromSeconds(1)));
        _local.Leap(1_000);
        _local.Change(new DeleteNetwork(Deleted));
    }

    [Fact]
    public void A_waiting_member_learns_of_the_deletion_but_is_not_counted()
    {
        var deletion = _local.Events.Single(applied => applied.Event is NetworkDeleted);

        Assert.True(new Viewer(_local.State, Actor.ForNode(new(Members))).MaySee(deletion));
        Assert.Equal(1, ((NetworkDeleted)deletion.Event).Members);
    }

    [Fact]
    public void The_members_of_other_networks_still_count() => Assert.Equal(1, _local.State.MemberCount);
}
