using Membership.Replication.Raft;
using Xunit;

namespace Membership.Cluster.Tests.Requests;

/// <summary>Which rounds of the package count as a confirmation by a majority.</summary>
public sealed class ReadBarrierTests
{
    [Fact]
    public async Task A_round_that_completes_immediately_confirms_nothing()
    {
        var (rounds, third) = (0, new TaskCompletionSource());
        var confirming = ConfirmingRound.WaitAsync(RoundAsync, CancellationToken.None).AsTask();
        Assert.False(confirming.IsCompleted);

        third.SetResult();
        await confirming.WaitAsync(Wait.Limit);
        Assert.Equal(3, rounds);

        ValueTask RoundAsync(CancellationToken token) => ++rounds < 3 ? ValueTask.CompletedTask : new(third.Task);
    }

    [Fact]
    public async Task A_round_that_fails_immediately_fails_the_read()
    {
        var failure = new InvalidOperationException("no leader");
        Assert.Same(failure, await Assert.ThrowsAsync<InvalidOperationException>(
            async () => await ConfirmingRound.WaitAsync(_ => ValueTask.FromException(failure), CancellationToken.None)));
    }
}
