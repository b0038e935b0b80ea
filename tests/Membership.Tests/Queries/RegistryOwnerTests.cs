using Membership.Queries;
using Membership.Testing.Rules;
using Xunit;

namespace Membership.Tests.Queries;

/// <summary>Who owns a network whose owner has expired, before that owner is removed.</summary>
public sealed class RegistryOwnerTests
{
    private static readonly NetworkId Ops = new(1);
    private static readonly NodeId Owner = new(1);
    private static readonly NodeId Other = new(2);

    [Theory]
    [InlineData(14u, Role.Member, true)]
    [InlineData(14u, Role.Admin, false)]
    [InlineData(13u, Role.None, false)]
    public void The_registry_does_unless_there_is_an_heir_or_the_state_version_is_too_old(uint version, Role other, bool isOwnedByRegistry)
    {
        var local = new LocalState(version: version);
        local.Register(2);
        local.Change(new CreateNetwork { Creator = Owner, Name = "ops", Enterprise = true }, new SetNodeExpiry(Owner, TimeSpan.FromHours(1)));
        if (other is not Role.None) local.Change(new SetMember(Ops, Other, other));
        Assert.False(local.State.AsAdmin().GetNetwork(Ops).Answer!.IsOwnedByRegistry);

        // After an outage, expired records are held.
        local.Leap((long)TimeSpan.FromDays(1).TotalMilliseconds);

        Assert.True(local.State.Tables.Owners.ContainsKey(Ops));
        Assert.Equal(isOwnedByRegistry, local.State.AsAdmin().GetNetwork(Ops).Answer!.IsOwnedByRegistry);
    }
}
