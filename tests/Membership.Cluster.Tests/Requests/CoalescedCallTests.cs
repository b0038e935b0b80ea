using System.Threading.Channels;
using Membership.Replication.Requests;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Membership.Cluster.Tests.Requests;

/// <summary>All callers that wait when a call begins share it. These tests use real threads.</summary>
public sealed class CoalescedCallTests
{
    private static readonly TimeSpan Long = TimeSpan.FromMinutes(1);
    private readonly Channel<TaskCompletionSource<int>> _calls = Channel.CreateUnbounded<TaskCompletionSource<int>>();

    [Fact]
    public async Task A_caller_during_a_call_gets_the_answer_of_the_next_call()
    {
        var shared = new CoalescedCall<int>(BeginAsync, Long, TimeProvider.System, CancellationToken.None);
        var first = shared.CallAsync(CancellationToken.None);
        var one = await NextCallAsync();
        var second = shared.CallAsync(CancellationToken.None);
        var third = shared.CallAsync(CancellationToken.None);
        one.SetResult(1);
        Assert.Equal(1, await first);
        var two = await NextCallAsync();
        Assert.False(second.IsCompleted);
        two.SetResult(2);
        Assert.Equal(2, await second);
        Assert.Equal(2, await third);
        Assert.False(_calls.Reader.TryRead(out _));
    }

    [Fact]
    public async Task A_caller_that_blocks_does_not_delay_the_others()
    {
        using var release = new ManualResetEventSlim();
        var shared = new CoalescedCall<int>(BeginAsync, Long, TimeProvider.System, CancellationToken.None);
        var blocking = Task.Run(BlockAsync);
        (await NextCallAsync()).SetResult(1);
        for (var i = 0; i < 10; i++)
        {
            var next = shared.CallAsync(CancellationToken.None);
            (await NextCallAsync()).SetResult(2);
            Assert.Equal(2, await next);
        }

        release.Set();
        await blocking;

        async Task BlockAsync()
        {
            await shared.CallAsync(CancellationToken.None);
            release.Wait();
        }
    }

    [Fact]
    public async Task A_cancelled_caller_continues_in_the_thread_pool_not_in_the_cancelling_thread()
    {
        using var givesUp = new CancellationTokenSource();
        using var isCancelled = new ManualResetEventSlim();
        var shared = new CoalescedCall<int>(BeginAsync, Long, TimeProvider.System, CancellationToken.None);
        var waiting = WaitAsync();
        givesUp.Cancel();
        isCancelled.Set();
        await waiting;

        async Task WaitAsync()
        {
            await Assert.ThrowsAnyAsync<OperationCanceledException>(() => shared.CallAsync(givesUp.Token));
            Assert.True(isCancelled.Wait(Long));
        }
    }

    [Fact]
    public async Task A_cancelled_caller_does_not_affect_the_others()
    {
        using var givesUp = new CancellationTokenSource();
        var shared = new CoalescedCall<int>(BeginAsync, Long, TimeProvider.System, CancellationToken.None);
        var first = shared.CallAsync(CancellationToken.None);
        var one = await NextCallAsync();
        var impatient = shared.CallAsync(givesUp.Token);
        var patient = shared.CallAsync(CancellationToken.None);
        await givesUp.CancelAsync();
        Assert.Equal(givesUp.Token, (await Assert.ThrowsAnyAsync<OperationCanceledException>(() => impatient)).CancellationToken);
        one.SetResult(1);
        (await NextCallAsync()).SetResult(2);
        Assert.Equal(1, await first);
        Assert.Equal(2, await patient);
    }

    [Fact]
    public async Task A_failure_affects_only_the_callers_of_that_call()
    {
        var shared = new CoalescedCall<int>(BeginAsync, Long, TimeProvider.System, CancellationToken.None);
        var first = shared.CallAsync(CancellationToken.None);
        var one = await NextCallAsync();
        var second = shared.CallAsync(CancellationToken.None);
        one.SetException(new InvalidOperationException("broken"));
        await Assert.ThrowsAsync<InvalidOperationException>(() => first);
        (await NextCallAsync()).SetResult(2);
        Assert.Equal(2, await second);
    }

    [Fact]
    public async Task Each_caller_has_its_own_time_limit()
    {
        var time = new FakeTimeProvider();
        var shared = new CoalescedCall<int>(BeginAsync, TimeSpan.FromSeconds(6), time, CancellationToken.None);
        var first = shared.CallAsync(CancellationToken.None);
        await NextCallAsync();
        time.Advance(TimeSpan.FromSeconds(2));
        var early = shared.CallAsync(CancellationToken.None);
        time.Advance(TimeSpan.FromSeconds(2));
        var late = shared.CallAsync(CancellationToken.None);
        time.Advance(TimeSpan.FromSeconds(2));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);

        // The next call serves both callers. The early caller times out during it, which does not end the call.
        var two = await NextCallAsync();
        Assert.False(early.IsCompleted);
        time.Advance(TimeSpan.FromSeconds(2));
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => early);
        Assert.False(late.IsCompleted);
        two.SetResult(2);
        Assert.Equal(2, await late);
    }

    [Fact]
    public async Task Stopping_ends_all_calls()
    {
        using var stop = new CancellationTokenSource();
        var shared = new CoalescedCall<int>(BeginAsync, Long, TimeProvider.System, stop.Token);
        var first = shared.CallAsync(CancellationToken.None);
        await NextCallAsync();
        var second = shared.CallAsync(CancellationToken.None);
        await stop.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => first);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => second);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => shared.CallAsync(CancellationToken.None));
    }

    private async ValueTask<int> BeginAsync(CancellationToken token)
    {
        var call = new TaskCompletionSource<int>(TaskCreationOptions.RunContinuationsAsynchronously);
        _calls.Writer.TryWrite(call);
        return await call.Task.WaitAsync(token);
    }

    private ValueTask<TaskCompletionSource<int>> NextCallAsync() => _calls.Reader.ReadAsync();
}
