using Membership.Replication.Overload;
using Membership.Replication.Telemetry;
using Xunit;

namespace Membership.Cluster.Tests.Hosting;

/// <summary>When the minimum of the thread pool rises, and when it returns.</summary>
public sealed class ThreadPoolRuleTests
{
    private static readonly PoolLook Blocked = new(TimeSpan.FromMilliseconds(20), TimeSpan.FromSeconds(1), Minimum: 2, Busy: 2, Pending: 1000, Completed: 0);

    private readonly ThreadPoolRule _rule = new();

    [Fact]
    public void Blocked_threads_raise_the_minimum_up_to_the_bound()
    {
        var (minimum, steps) = (2, new List<(int, bool)>());
        for (var i = 0; i < 5; i++) steps.Add((minimum = _rule.Choose(Blocked with { Minimum = minimum, Busy = minimum }, extraMax: 50), _rule.IsStarved));
        Assert.Equal([(10, false), (20, false), (40, false), (52, false), (52, true)], steps);
        Assert.Equal(50, _rule.Added);
    }

    [Fact]
    public void A_short_wait_or_a_lack_of_processors_changes_nothing()
    {
        Assert.Equal(2, _rule.Choose(Blocked with { Delay = TimeSpan.FromMilliseconds(20) }, 256));
        Assert.Equal(2, _rule.Choose(Blocked with { Completed = 500 }, 256));
        Assert.Equal(2, _rule.Choose(Blocked with { Busy = 1 }, 256));
        Assert.False(_rule.IsStarved);
    }

    [Fact]
    public void Threads_that_wait_for_a_CPU_get_no_company_and_are_no_starvation()
    {
        var saturated = Blocked with { Completed = 5, LacksCpu = () => true };
        Assert.Equal((2, false), (_rule.Choose(saturated, 256), _rule.IsStarved));
        Assert.Equal((2, false), (_rule.Choose(saturated, 0), _rule.IsStarved));
        Assert.Equal(10, _rule.Choose(saturated with { LacksCpu = () => false }, 256));
    }

    [Fact]
    public void A_pool_without_delay_does_not_pay_for_the_look_at_its_threads() =>
        Assert.Equal(2, _rule.Choose(Blocked with { Delay = TimeSpan.Zero, LacksCpu = () => throw new InvalidOperationException() }, 256));

    [Fact]
    public void An_overloaded_process_gets_threads_only_after_a_long_wait()
    {
        Assert.Equal(2, _rule.Choose(Blocked with { IsOverloaded = true, Delay = TimeSpan.FromMilliseconds(200) }, 256));
        Assert.Equal(10, _rule.Choose(Blocked with { IsOverloaded = true }, 256));
    }

    [Fact]
    public void Separate_brief_stalls_add_only_a_few_threads_each()
    {
        Assert.Equal(72, _rule.Choose(Blocked with { Busy = 64 }, 256));
        _rule.Choose(new(TimeSpan.FromSeconds(1), TimeSpan.Zero, Minimum: 72, 0, 0, 0), 256);
        Assert.Equal(80, _rule.Choose(Blocked with { Minimum = 72, Busy = 72 }, 256));
    }

    [Fact]
    public void Without_extra_threads_the_starvation_is_only_reported() => Assert.Equal((2, true), (_rule.Choose(Blocked, 0), _rule.IsStarved));

    [Fact]
    public void A_pool_that_refuses_the_higher_minimum_is_starved()
    {
        _rule.Choose(Blocked, 256);
        _rule.OnSet(Blocked.Minimum);
        Assert.True(_rule.IsStarved);
    }

    [Fact]
    public void The_minimum_returns_after_a_calm_time_and_when_no_replica_allows_more()
    {
        var calm = new PoolLook(ThreadPoolRule.CalmMin / 2, TimeSpan.Zero, Minimum: 10, 0, 0, 0);
        Assert.Equal([10, 10, 2], new[] { Blocked, calm, calm }.Select(look => _rule.Choose(look, 256)).ToArray());
        Assert.Equal([10, 2], [_rule.Choose(Blocked, 256), _rule.Choose(calm, 0)]);
    }

    [Fact]
    public void A_minimum_that_the_host_sets_meanwhile_stays()
    {
        _rule.Choose(Blocked, 256);
        Assert.Equal(64, _rule.Choose(new(ThreadPoolRule.CalmMin, TimeSpan.Zero, Minimum: 64, 0, 0, 0), 0));
    }
}
