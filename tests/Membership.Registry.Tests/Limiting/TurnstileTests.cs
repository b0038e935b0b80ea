using Membership.Registry.Throttling;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Registry.Tests.Limiting;

/// <summary>New connections begin one at a time, so that a crowd of them never fills the queue of the thread pool.</summary>
public sealed class TurnstileTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task A_crowd_passes_one_at_a_time_and_in_order()
    {
        var turnstile = new Turnstile(_time);
        using var mayEnd = new ManualResetEventSlim();
        await BlockAsync(turnstile, mayEnd);
        var passed = new List<int>();
        var inside = 0;
        var crowd = Enumerable.Range(0, 5_000).Select(PassAsync).ToArray();
        Assert.Empty(passed);

        mayEnd.Set();

        Assert.All(await Task.WhenAll(crowd), others => Assert.Equal(0, others));
        Assert.Equal(Enumerable.Range(0, crowd.Length), passed);

        async Task<int> PassAsync(int number)
        {
            await turnstile;
            Interlocked.Increment(ref inside);
            passed.Add(number);
            return Interlocked.Decrement(ref inside);
        }
    }

    [Fact]
    public async Task A_caller_that_blocks_delays_the_next_one_only_for_a_turn()
    {
        var turnstile = new Turnstile(_time);
        using var mayEnd = new ManualResetEventSlim();
        await BlockAsync(turnstile, mayEnd);
        var next = Task.Run(async () => await turnstile);
        Assert.False(next.IsCompleted);

        await Wait.UntilAsync(
            () =>
            {
                _time.Advance(Turnstile.TurnMax);
                return next.IsCompleted;
            },
            "the next turn");
        mayEnd.Set();
    }

    // Returns when a caller blocks within its turn.
    private static Task BlockAsync(Turnstile turnstile, ManualResetEventSlim mayEnd)
    {
        var blocks = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        turnstile.OnCompleted(() =>
        {
            blocks.SetResult();
            mayEnd.Wait();
        });
        return blocks.Task;
    }
}
