using Membership.Replication.Raft;
using Xunit;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>The rule for the timeouts of replicas whose answers are late. The simulator has the schedules for whole clusters.</summary>
public sealed class OverloadTests
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    [Fact]
    public void Timeouts_grow_while_elections_fail_or_leaders_are_lost()
    {
        var rule = new StretchRule(new());
        Pass(rule, TimeSpan.FromSeconds(1.7), hasLeader: false);
        Assert.False(rule.IsTooShort);

        // A leader that is lost immediately counts as none.
        Pass(rule, TimeSpan.FromSeconds(0.8), hasLeader: true);
        Pass(rule, TimeSpan.FromSeconds(0.2), hasLeader: false);
        Assert.True(rule.IsTooShort);
        Grow(rule);
        Assert.Equal(2, rule.Stretch);

        Pass(rule, TimeSpan.FromSeconds(3.5), hasLeader: false);
        Assert.False(rule.IsTooShort);
        Pass(rule, TimeSpan.FromSeconds(4), hasLeader: true);
        Pass(rule, TimeSpan.FromSeconds(3.5), hasLeader: false);
        Assert.False(rule.IsTooShort);

        for (var i = 0; i < 10; i++)
        {
            Pass(rule, TimeSpan.FromMinutes(1), hasLeader: false);
            if (rule.IsTooShort) Grow(rule);
        }

        Assert.Equal((StretchRule.Max, false), (rule.Stretch, rule.IsTooShort));
    }

    [Fact]
    public void Timeouts_shrink_under_a_stable_leader_as_far_as_its_messages_arrive_in_time()
    {
        var rule = new StretchRule(new());
        for (var i = 0; i < 3; i++) Grow(rule);
        Pass(rule, StretchRule.CalmMin, hasLeader: true, silenceMs: 600);
        Assert.Equal(4, rule.Stretch);
        Pass(rule, StretchRule.CalmMin, hasLeader: true, silenceMs: 600);
        Assert.Equal(4, rule.Stretch);
        Pass(rule, StretchRule.CalmMin - 2 * Look, hasLeader: true, silenceMs: 100);
        Assert.Equal(4, rule.Stretch);
        Pass(rule, Look, hasLeader: false);
        Pass(rule, StretchRule.CalmMin, hasLeader: true, silenceMs: 100);
        Assert.Equal(1, rule.Stretch);
    }

    /// <summary>The call waits until the link is restored, so the answer comes late.</summary>
    [Fact]
    public void An_isolated_replica_keeps_its_timeouts_when_it_finds_the_leader()
    {
        var rule = new StretchRule(new());
        Pass(rule, TimeSpan.FromSeconds(2), hasLeader: false);
        Assert.True(rule.IsTooShort);
        rule.OnAnswered(TimeSpan.FromSeconds(2));
        Pass(rule, TimeSpan.FromSeconds(0.5), hasLeader: false);
        Assert.Equal((1, false), (rule.Stretch, rule.IsTooShort));
        Pass(rule, TimeSpan.FromSeconds(1), hasLeader: true);
        Pass(rule, TimeSpan.FromSeconds(1.7), hasLeader: false);
        Assert.False(rule.IsTooShort);

        // Only another link was cut during the second call.
        Pass(rule, TimeSpan.FromSeconds(0.1), hasLeader: false);
        rule.OnAnswered(TimeSpan.Zero);
        rule.OnAnswered(TimeSpan.FromSeconds(2));
        Assert.Equal(2, rule.Stretch);
    }

    [Fact]
    public void A_series_of_lost_leaders_does_not_lengthen_the_timeouts()
    {
        var rule = new StretchRule(new());
        for (var i = 0; i < 20; i++)
        {
            Pass(rule, TimeSpan.FromSeconds(0.8), hasLeader: false);
            Pass(rule, TimeSpan.FromSeconds(1), hasLeader: true);
            Assert.False(rule.IsTooShort);
        }
    }

    [Fact]
    public void Timeouts_grow_in_small_steps_and_shrink_without_a_leader()
    {
        var rule = new StretchRule(new());
        rule.OnAnswered(TimeSpan.FromSeconds(5));
        rule.OnAnswered(TimeSpan.FromSeconds(5));
        Assert.Equal(4, rule.Stretch);
        rule.OnProbed(TimeSpan.FromSeconds(5));
        Assert.Equal(4, rule.Stretch);
        rule.OnProbed(TimeSpan.Zero);
        Assert.Equal(2, rule.Stretch);
    }

    [Fact]
    public void A_paused_process_has_missed_no_elections()
    {
        var rule = new StretchRule(new());
        rule.Look(TimeSpan.FromMinutes(1), hasLeader: false, TimeSpan.FromMinutes(1));
        Assert.False(rule.IsTooShort);
    }

    // A majority answers, the next election fails, and the majority answers again.
    private static void Grow(StretchRule rule)
    {
        rule.OnAnswered(TimeSpan.Zero);
        Assert.False(rule.IsTooShort);
        Pass(rule, rule.Stretch * TimeSpan.FromSeconds(0.6), hasLeader: false);
        Assert.True(rule.IsTooShort);
        rule.OnAnswered(TimeSpan.Zero);
    }

    private static void Pass(StretchRule rule, TimeSpan time, bool hasLeader, int silenceMs = 100)
    {
        for (var passed = TimeSpan.Zero; passed < time; passed += Look) rule.Look(Look, hasLeader, TimeSpan.FromMilliseconds(silenceMs));
    }
}
