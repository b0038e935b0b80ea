using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Log;

/// <summary>The measured time of a write, and the timeouts that follow from it.</summary>
public sealed class FlushTimesTests
{
    private static readonly TimeSpan Fast = TimeSpan.FromMilliseconds(2);
    private static readonly TimeSpan Slow = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _time = new();
    private readonly FlushTimes _flushes;

    public FlushTimesTests() => _flushes = new(_time);

    [Fact]
    public void One_slow_write_has_no_effect_and_two_have()
    {
        WriteLog(Fast, Slow, Fast);
        Assert.Equal(Fast, _flushes.Usual);

        _flushes.Begin();
        _time.Advance(Slow / 2);
        Assert.Equal((Slow / 2, Slow / 2), (_flushes.Usual, _flushes.Writing));
    }

    [Fact]
    public void Slow_writes_are_forgotten_after_fast_ones_or_after_one_that_follows_a_pause()
    {
        WriteLog(Slow, Slow, Fast, Fast, Fast);
        Assert.Equal(Fast, _flushes.Usual);

        WriteLog(Slow, Slow);
        Assert.False(_flushes.IsOutdated);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal((true, Slow), (_flushes.IsOutdated, _flushes.Usual));
        WriteLog(Fast);
        Assert.Equal(Fast, _flushes.Usual);
    }

    [Fact]
    public void Only_ten_slow_writes_in_a_row_are_sustained()
    {
        WriteLog([.. Enumerable.Repeat(Slow, 9)]);
        Assert.Equal(TimeSpan.Zero, _flushes.Sustained);

        WriteLog(Slow);
        Assert.Equal(Slow, _flushes.Sustained);

        WriteLog(Fast, Slow);
        Assert.Equal(Fast, _flushes.Sustained);
    }

    [Fact]
    public void A_slow_vote_counts_until_the_log_is_written()
    {
        var begun = _flushes.Begin();
        _time.Advance(Slow);
        _flushes.EndVoteWrite(begun);
        Assert.Equal((Slow, true), (_flushes.Usual, _flushes.IsVoteSlowest));

        WriteLog(Fast);
        Assert.Equal(Fast, _flushes.Usual);
    }

    [Fact]
    public void The_timeouts_grow_at_once_and_shrink_after_a_calm_time()
    {
        var rule = new StretchRule(new());
        rule.LookAtDisks(TimeSpan.Zero, TimeSpan.FromMilliseconds(100), hasLeader: true);
        Assert.Equal(1, rule.Stretch);

        rule.LookAtDisks(TimeSpan.Zero, Slow, hasLeader: true);
        Assert.Equal(12, rule.Stretch);

        rule.LookAtDisks(StretchRule.CalmMin / 2, Fast, hasLeader: true);
        Assert.Equal(12, rule.Stretch);
        rule.LookAtDisks(StretchRule.CalmMin / 2, Fast, hasLeader: true);
        Assert.Equal(1, rule.Stretch);

        rule.LookAtDisks(TimeSpan.Zero, 100 * Slow, hasLeader: true);
        Assert.Equal(StretchRule.ForDisksMax, rule.Stretch);

        rule.LookAtDisks(TimeSpan.Zero, Fast, hasLeader: false);
        Assert.Equal(1, rule.Stretch);
    }

    private void WriteLog(params TimeSpan[] times)
    {
        foreach (var time in times)
        {
            var begun = _flushes.Begin();
            _time.Advance(time);
            _flushes.EndLogWrite(begun);
        }
    }
}
