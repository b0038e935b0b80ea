using Membership.Registry.Admission;
using Membership.Registry.Requests;

namespace Membership.Registry.Tests.Limiting;

/// <summary>The one kind of budget.</summary>
public sealed class BudgetTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void Each_payer_has_its_own_burst_and_rate_and_learns_its_wait()
    {
        var budget = new Budget(perSecond: 50, burst: 2, _time);
        Assert.Equal((0, 20, 0), (Take(1, 2), Take(1, 1), Take(2, 1)));
        _time.Advance(TimeSpan.FromMilliseconds(20));
        Assert.Equal((20, 0, 20), (Take(1, 2), Take(1, 1), Take(1, 1)));

        // A long pause restores one burst only.
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal((0, 20), (Take(1, 2), Take(1, 1)));

        int Take(uint node, int cost) => (int)budget.Take(Node(node), cost).TotalMilliseconds;
    }

    [Fact]
    public void A_debt_is_paid_with_time_and_is_at_most_one_burst_or_one_cost()
    {
        var budget = new Budget(perSecond: 10, burst: 100, _time);
        budget.ChargeLate(Node(1), 1_000, age: TimeSpan.FromHours(1));
        Assert.Equal(TimeSpan.Zero, budget.Take(Node(1), 0));
        for (var i = 0; i < 100; i++) budget.Charge(Node(1), 50);
        Assert.Equal(TimeSpan.FromSeconds(10), budget.Take(Node(1), 0));

        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(TimeSpan.FromSeconds(100), budget.Charge(Node(1), 1_000));
    }

    [Fact]
    public void Only_full_buckets_are_forgotten()
    {
        var budget = new Budget(perSecond: 1, burst: 100, _time);
        budget.Take(Node(0), 100);
        for (var node = 1u; node <= 10_000; node++)
        {
            budget.Take(Node(node));
            if (node % 500 == 0) _time.Advance(TimeSpan.FromSeconds(1));
        }

        Assert.InRange(budget.Count, 1, 1_025);
        Assert.Equal((TimeSpan.FromSeconds(1), TimeSpan.Zero), (budget.Take(Node(0), 21), budget.Take(Node(0), 20)));
    }

    private static Payer Node(uint id) => new(ActorKind.Node, id);
}
