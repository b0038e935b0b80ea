using Membership.Replication.Requests;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Requests;

/// <summary>An entry waits only under a heavy mixed load, and only while the wait can make it larger.</summary>
public sealed class EntryPacingTests
{
    private static readonly TimeSpan Limit = TimeSpan.FromMinutes(1);
    private readonly FakeTimeProvider _time = new();
    private readonly EntryPacing _pacing;
    private int _waiting = 1;

    public EntryPacingTests() => _pacing = new(_time);

    [Theory]
    [InlineData(0, 256)]
    [InlineData(31, 256)]
    [InlineData(1000, 1)]
    [InlineData(1000, 7)]
    public void Few_readers_or_few_proposers_cause_no_delay(int readers, int proposers)
    {
        Load(readers, proposers);
        Assert.True(WaitAsync().IsCompleted);
    }

    [Fact]
    public void The_first_proposal_after_a_quiet_time_does_not_wait()
    {
        Load(readers: 300, proposers: 50);
        _time.Advance(EntryPacing.DelayMax);
        Assert.True(WaitAsync().IsCompleted);
    }

    [Fact]
    public async Task The_delay_ends_when_most_readers_have_proposed_and_needs_new_reads_to_return()
    {
        Load(readers: 300, proposers: 50);
        var due = WaitAsync();
        Assert.False(due.IsCompleted);
        _waiting = 200;
        _pacing.OnReads(100);
        await due.WaitAsync(Limit);

        _waiting = 1;
        _pacing.OnEntry(200, TimeSpan.FromMilliseconds(2));
        Assert.True(WaitAsync().IsCompleted);
    }

    [Fact]
    public async Task A_fixed_group_of_proposers_waits_for_one_turn_of_the_readers()
    {
        Load(readers: 300, proposers: 16);
        _waiting = 16;
        var due = WaitAsync();
        Assert.False(due.IsCompleted);
        _pacing.OnReads(300);
        await due.WaitAsync(Limit);
    }

    [Theory]
    [InlineData(2, 6)]
    [InlineData(5000, 20)]
    public async Task The_delay_ends_in_time_when_the_reads_stop(int entryMs, int delayMs)
    {
        Load(readers: 300, proposers: 50, entryMs);
        var due = WaitAsync();
        Assert.False(due.IsCompleted);
        _time.Advance(TimeSpan.FromMilliseconds(delayMs));
        await due.WaitAsync(Limit);
    }

    [Fact]
    public void A_burst_of_proposals_is_forgotten()
    {
        Load(readers: 300, proposers: 256);
        for (var entry = 0; entry < 30; entry++) Load(readers: 300, proposers: 1);
        Assert.True(WaitAsync().IsCompleted);
    }

    private void Load(int readers, int proposers, int entryMs = 2)
    {
        _pacing.OnReads(readers);
        _pacing.OnEntry(proposers, TimeSpan.FromMilliseconds(entryMs));
    }

    private Task WaitAsync() => _pacing.WaitAsync(() => _waiting).AsTask();
}
