using Membership.State;
using Xunit;

namespace Membership.Tests.State;

/// <summary>A restore skips ids, which can exhaust the counters.</summary>
public sealed class SkippedIdTests
{
    [Theory]
    [InlineData(3u, 0)]
    [InlineData(4u, 2)]
    [InlineData(MembershipState.NewestVersion, 2)]
    public void Skipped_network_ids_are_assigned_in_order_from_state_version_4(uint version, int available)
    {
        var local = new LocalState(new() { MaxNetworkId = 2 }, version);
        local.Register(1);
        local.Restart(local.State.WithSkippedIds(nodes: 0, networks: 2));

        for (ushort id = 1; id <= available; id++) Assert.Equal(new(id), Create($"net{id}").Results.Network);
        Assert.Equal(Code.IdSpaceExhausted, Create("last").Code);

        Outcome Create(string name) => local.Send(Permissive.Network(new(1), name));
    }
}
