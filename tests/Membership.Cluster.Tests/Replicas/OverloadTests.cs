using Membership.Replication.Raft;
using Xunit;

namespace Membership.Cluster.Tests.Replicas;

/// <summary>The rule for the timeouts of replicas whose answers are late. The simulator has the schedules for whole clusters.</summary>
public sealed class OverloadTests
{
    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(50);

    private readonly StretchRule _rule = new(new());

    [Fact]
    public void Timeouts_grow_while_elections_fail_or_leaders_are_lost()
    {
        Pass(1.7, hasLeader: false);
        Assert.Equal(1, _rule.Stretch);

        // A leader that is lost immediately counts as none.
        Pass(0.8, hasLeader: true);
        Pass(0.2, hasLeader: false);
        Assert.Equal(2, _rule.Stretch);

        Pass(3.4, hasLeader: false);
        Pass(4, hasLeader: true, silenceMs: 600);
        Pass(3.5, hasLeader: false);
        Assert.Equal(2, _rule.Stretch);

        Pass(600, hasLeader: false);
        Assert.Equal(StretchRule.Max, _rule.Stretch);
    }

    [Fact]
    public void Timeouts_follow_the_pauses_of_the_garbage_collector()
    {
        _rule.LookAtPauses(Look, TimeSpan.FromMilliseconds(90));
        Assert.Equal(1, _rule.Stretch);
        _rule.LookAtPauses(Look, TimeSpan.FromMilliseconds(150));
        Assert.Equal(2, _rule.Stretch);
        _rule.LookAtPauses(Look, TimeSpan.FromMinutes(1));
        Assert.Equal(StretchRule.ForPausesMax, _rule.Stretch);

        _rule.LookAtPauses(StretchRule.PauseMemory - Look, TimeSpan.Zero);
        Assert.Equal(StretchRule.ForPausesMax, _rule.Stretch);
        _rule.LookAtPauses(Look, TimeSpan.Zero);
        Assert.Equal(1, _rule.Stretch);
    }

    [Fact]
    public void Only_the_share_of_the_factor_that_is_not_for_pauses_extends_a_leaders_patience()
    {
        _rule.LookAtPauses(Look, TimeSpan.FromMinutes(1));
        Assert.Equal(1.0 / StretchRule.ForPausesMax, _rule.ShareWithoutPauses);
        _rule.LookAtDisks(Look, TimeSpan.FromSeconds(1), hasLeader: true);
        Assert.Equal(1.0, _rule.ShareWithoutPauses);
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_pause_of_a_storm_finds_the_timeouts_that_the_previous_one_needed(int seed)
    {
        var random = new Random(seed);
        for (var collection = 0; collection < 200; collection++)
        {
            var (pause, alone) = (TimeSpan.FromMilliseconds(random.Next(50, 600)), new StretchRule(new()));
            alone.LookAtPauses(Look, pause);
            _rule.LookAtPauses(Look, pause);
            for (var left = TimeSpan.FromSeconds(random.Next(1, 20)); left > TimeSpan.Zero; left -= Look) _rule.LookAtPauses(Look, TimeSpan.Zero);
            Assert.InRange(_rule.Stretch, alone.Stretch, StretchRule.ForPausesMax);
        }
    }

    [Fact]
    public void Timeouts_shrink_under_a_stable_leader_as_far_as_its_messages_arrive_in_time()
    {
        var calm = StretchRule.CalmMin.TotalSeconds;
        while (_rule.Stretch < 8) Pass(Look.TotalSeconds, hasLeader: false);
        Pass(calm, hasLeader: true, silenceMs: 600);
        Assert.Equal(4, _rule.Stretch);
        Pass(calm, hasLeader: true, silenceMs: 600);
        Assert.Equal(4, _rule.Stretch);
        Pass(calm - 0.1, hasLeader: true);
        Assert.Equal(4, _rule.Stretch);
        Pass(Look.TotalSeconds, hasLeader: false);
        Pass(calm, hasLeader: true);
        Assert.Equal(1, _rule.Stretch);
    }

    [Fact]
    public void An_isolated_replica_keeps_its_timeouts_and_has_time_for_an_election_when_it_returns()
    {
        Pass(60, hasLeader: false, couldElect: false);
        Pass(1.2, hasLeader: false);
        Assert.Equal(1, _rule.Stretch);
        Pass(0.1, hasLeader: false);
        Assert.Equal(2, _rule.Stretch);
    }

    [Fact]
    public void A_series_of_lost_leaders_does_not_lengthen_the_timeouts()
    {
        for (var i = 0; i < 20; i++)
        {
            Pass(0.8, hasLeader: false);
            Pass(1, hasLeader: true);
            Assert.Equal(1, _rule.Stretch);
        }
    }

    private void Pass(double seconds, bool hasLeader, int silenceMs = 100, bool couldElect = true)
    {
        for (var passed = TimeSpan.Zero; passed < TimeSpan.FromSeconds(seconds); passed += Look)
        {
            if (hasLeader) _rule.LookWithLeader(Look, TimeSpan.FromMilliseconds(silenceMs));
            else _rule.LookWithoutLeader(Look, couldElect);
        }
    }
}
