using System.Net;
using Xunit;

namespace Membership.Tests.State;

/// <summary>Range changes in a state that is full, large, or still deleting a network.</summary>
public sealed class AddressRangeTests
{
    private static readonly NetworkId Fleet = new(1);
    private static readonly NodeId Owner = new(1);

    [Fact]
    public void A_full_state_accepts_another_range_but_not_a_first_one_or_another_value_name()
    {
        var local = WithMembers(0);
        var limit = local.State.Tables.LimitedBytes(local.State.Header);
        local.SetLimit(limit);
        Assert.Equal(Code.StateFull, local.Send(Range("10.8.0.0/24")).Code);

        local.SetLimit(1 << 20);
        local.Change(Range("10.8.0.0/24"));
        local.SetLimit(local.State.Tables.LimitedBytes(local.State.Header));

        Assert.Equal(Code.Ok, local.Send(Range("10.9.0.0/16")).Code);
        Assert.Equal(Code.StateFull, local.Send(new SetAddressRange(IPNetwork.Parse("10.9.0.0/16"), "other")).Code);
    }

    [Fact]
    public void The_members_of_a_deleted_network_need_no_addresses_in_a_smaller_range()
    {
        var local = WithMembers(20, Limits.Production with { DeletedMembersMax = 1 });
        local.Change(Range("10.8.0.0/24"), new DeleteNetwork(Fleet));
        Assert.NotEqual(0, local.State.Tables.Members.Count);

        Assert.Equal(Code.Ok, local.Send(Range("10.8.0.0/30")).Code);
    }

    [Theory]
    [InlineData(9_999, 9_999)]
    [InlineData(10_000, 0)]
    public void A_first_range_numbers_the_present_members_only_while_that_is_quick(int members, int numbered)
    {
        var local = WithMembers(members);

        local.Change(Range("10.8.0.0/16"));

        Assert.Equal(numbered, local.State.Counts.Values);
    }

    private static SetAddressRange Range(string range) => new(IPNetwork.Parse(range));

    // The owner comes on top.
    private static LocalState WithMembers(int count, Limits? limits = null)
    {
        var local = new LocalState(limits);
        local.Register(count + 1);
        local.Change(Permissive.Network(Owner, "fleet", enterprise: true));
        local.Change(Enumerable.Range(2, count).Select(static node => new SetMember(Fleet, new((uint)node), Role.Member)));
        return local;
    }
}
