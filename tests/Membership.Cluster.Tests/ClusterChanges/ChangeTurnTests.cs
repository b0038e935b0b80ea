using Membership.Cluster.Tests.Support;
using Membership.Replication;
using Membership.Replication.Maintenance;
using Membership.Replication.Transport;
using Xunit;

namespace Membership.Cluster.Tests.ClusterChanges;

public sealed class ChangeTurnTests
{
    private static readonly ClusterChange add = ClusterChange.Transfer("r4");
    private static readonly ClusterChange remove = ClusterChange.Remove("r1");
    private readonly SingleChange _turn = new();

    [Fact]
    public async Task A_cancelled_change_keeps_its_turn_until_it_has_ended()
    {
        var (began, end) = (new TaskCompletionSource(), new TaskCompletionSource());
        using var giveUp = new CancellationTokenSource();
        var given = _turn.RunAsync(add, _ => Begin(began, end.Task), giveUp.Token);
        await began.Task.WaitAsync(Wait.Limit);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => given);

        // Its entry may still be committed, so no other change may begin.
        var refused = await Assert.ThrowsAsync<ClusterChangeException>(() => _turn.RunAsync(remove, _ => Task.CompletedTask, default));
        Assert.Equal(Code.ChangeInProgress, refused.Code);
        end.SetResult();
        await Wait.UntilAcceptedAsync(() => _turn.RunAsync(remove, _ => Task.CompletedTask, default), e => e is ClusterChangeException, "the turn to be free");
    }

    [Fact]
    public async Task A_second_request_for_the_same_change_waits_for_the_first()
    {
        var (began, end, count) = (new TaskCompletionSource(), new TaskCompletionSource(), 0);
        Task Run(CancellationToken abandoned)
        {
            count++;
            return Begin(began, end.Task);
        }

        var first = _turn.RunAsync(add, Run, default);
        await began.Task.WaitAsync(Wait.Limit);
        var second = _turn.RunAsync(add with { }, Run, default);
        end.SetResult();
        await Task.WhenAll(first, second).WaitAsync(Wait.Limit);
        Assert.Equal(1, count);
    }

    [Fact]
    public async Task A_request_after_all_callers_cancelled_starts_the_change_again()
    {
        using var giveUp = new CancellationTokenSource();
        var began = new TaskCompletionSource();
        var given = _turn.RunAsync(add, abandoned => Begin(began, Task.Delay(Timeout.Infinite, abandoned)), giveUp.Token);
        await began.Task.WaitAsync(Wait.Limit);
        await giveUp.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => given);
        var isAnew = false;
        await _turn.RunAsync(add, _ => { isAnew = true; return Task.CompletedTask; }, default).WaitAsync(Wait.Limit);
        Assert.True(isAnew);
    }

    private static Task Begin(TaskCompletionSource began, Task end)
    {
        began.TrySetResult();
        return end;
    }
}
