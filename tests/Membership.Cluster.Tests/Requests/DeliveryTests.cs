using Membership.Replication.Requests;
using Xunit;

namespace Membership.Cluster.Tests.Requests;

/// <summary>After a batch of answers, the next round waits until the callers have continued, but only for a limited time.</summary>
public sealed class DeliveryTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);

    [Fact]
    public async Task A_waiting_round_continues_when_the_last_caller_has_continued()
    {
        var continuations = new ContinuationTracker();
        var waiting = continuations.WaitAsync(Long, TimeProvider.System, CancellationToken.None);
        continuations.Add();
        continuations.Add();
        continuations.ContinuationStarted();
        continuations.ContinuationStarted();
        Assert.False(waiting.IsCompleted);
        continuations.Add();
        continuations.Close();
        Assert.False(waiting.IsCompleted);
        continuations.ContinuationStarted();
        await waiting.WaitAsync(Long);
        Assert.True(continuations.WaitAsync(Long, TimeProvider.System, CancellationToken.None).IsCompletedSuccessfully);
    }

    [Fact]
    public async Task A_caller_that_does_not_continue_delays_the_round_only_briefly()
    {
        var continuations = new ContinuationTracker();
        continuations.Add();
        continuations.Close();
        await continuations.WaitAsync(ContinuationTracker.WaitMax, TimeProvider.System, CancellationToken.None);
        var waiting = continuations.WaitAsync(Long, TimeProvider.System, CancellationToken.None);
        Assert.False(waiting.IsCompleted);
        continuations.ContinuationStarted();
        await waiting;
    }

    [Fact]
    public async Task Cancelled_waiting_ends_without_an_exception()
    {
        using var givesUp = new CancellationTokenSource();
        var waiting = new ContinuationTracker().WaitAsync(Long, TimeProvider.System, givesUp.Token);
        Assert.False(waiting.IsCompleted);
        await givesUp.CancelAsync();
        await waiting.WaitAsync(Long / 2);
    }
}
