using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>An outage moves the index entries of a few leases one by one, and builds the indexes anew for many. Both must give the same indexes.</summary>
public sealed class PostponedLeaseTests
{
    private const int Nodes = 250;

    [Theory]
    [InlineData(1)]
    [InlineData(Nodes / 2)]
    public void An_outage_keeps_the_indexes_of_memberships_right(int leases)
    {
        var local = new LocalState();
        local.Register(Nodes);
        local.Change(Permissive.Network(new(1), "fleet"));
        for (var i = 2u; i <= Nodes; i++)
        {
            local.Change(new JoinNetwork(new(i), new(1)));
            if (i % 3 > 0) local.Change(new SetMemberExpiry(new(1), new(i), Expiry.In(TimeSpan.FromSeconds(3_000 + (10 * i)))));
            if (i <= leases + 1) local.Change(new SetNodeEphemeral(new(i), 3_600));
        }

        var before = local.State.Tables.Ends.EndOf(new NodeId(2));
        local.Leap(60_000);

        Assert.Equal(before + 50_000, local.State.Tables.Ends.EndOf(new NodeId(2)));
        Assert.Empty(Invariants.Check(local.State));
        local.Restart();
        Assert.Empty(Invariants.Check(local.State));
    }
}
