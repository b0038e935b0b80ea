using Membership.Registry.Telemetry;

namespace Membership.Registry.Tests.Handlers;

public sealed class NetworkCountsTests
{
    [Fact]
    public void Each_network_has_its_own_count_until_it_is_forgotten()
    {
        var counts = new NetworkCounts();
        NetworkId[] networks = [new(0), new(255), new(256), new(ushort.MaxValue)];

        Parallel.For(0, 4000, i => counts.Increment(networks[i % networks.Length]));
        counts.Forget(networks[1]);

        Assert.Equal([1000, 0, 1000, 1000], networks.Select(network => counts[network]));
        Assert.Equal([networks[0], networks[2], networks[3]], counts.Counted());
        Assert.Equal(0, counts[new(5000)]);
    }
}
