using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Responses report a suspended admission only if the state says that it has any suspensions.</summary>
public sealed class SuspensionLookupTests
{
    [Fact]
    public void A_suspension_counts_both_for_a_member_and_after_its_departure()
    {
        var (local, ops, bob) = (new LocalState(), new NetworkId(1), new NodeId(2));
        local.Register(2);
        local.Change(Permissive.Network(new(1), "ops", enterprise: true), new JoinNetwork(bob, ops));
        Assert.False(local.State.Tables.HasSuspensions());

        local.Change(new SetMemberSuspended(ops, bob, Suspended: true));
        Assert.True(local.State.Tables.HasSuspensions());

        local.Change(new KickMember(ops, bob));
        Assert.True(local.State.Tables.HasSuspensions());
    }
}
