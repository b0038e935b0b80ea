using Membership.Replication;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Requests;

public sealed class TickerTests
{
    private static readonly TimeSpan Period = TimeSpan.FromHours(1);

    [Fact]
    public async Task Checks_that_began_at_different_times_tick_together()
    {
        var time = new FakeTimeProvider();
        var first = new Ticker(Period, time).NextAsync(default).AsTask();
        time.Advance(Period / 4);
        var second = new Ticker(Period, time).NextAsync(default).AsTask();

        time.Advance(3 * Period / 4);
        Assert.All(await Task.WhenAll(first, second).WaitAsync(Wait.Limit), Assert.True);
    }
}
