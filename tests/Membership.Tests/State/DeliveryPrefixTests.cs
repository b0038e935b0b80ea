using Xunit;

namespace Membership.Tests.State;

/// <summary>The ids of deliveries name the founding, except those that an earlier release may have delivered.</summary>
public sealed class DeliveryPrefixTests
{
    [Theory]
    [InlineData(1, false)]
    [InlineData(StateVersions.Transactions, true)]
    [InlineData(StateVersions.ReadModels - 1, true)]
    public void An_upgrade_keeps_the_ids_of_a_version_that_had_subscriptions(uint version, bool keeps)
    {
        var local = new LocalState(version: version);
        local.Register(2);
        var (last, cluster) = (local.State.Revision, local.State.ClusterId);
        Assert.Equal(cluster, local.State.DeliveryPrefixOf(last));

        local.Upgrade(StateVersions.ReadModels);
        local.Restart();

        var founded = $"{cluster}.{local.State.FoundingId:x16}";
        Assert.Equal((keeps ? cluster : founded, founded), (local.State.DeliveryPrefixOf(last), local.State.DeliveryPrefixOf(last + 1)));
    }
}
