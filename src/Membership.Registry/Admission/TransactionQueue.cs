using Membership.Registry.Requests;
using Membership.Replication;

namespace Membership.Registry.Admission;

/// <summary>Runs the transactions of each caller one at a time. A rejected transaction could otherwise repeat its work before it is charged.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class TransactionQueue(MembershipReplica replica, TimeProvider time)
{
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(5);

    private readonly Lock _sync = new();

    // The end of each caller's latest transaction.
    private readonly Dictionary<Payer, Task> _latest = [];

    /// <summary>Waits for the caller's earlier transactions. Returns false if they take too long. Later ones wait for the end of the permit.</summary>
    public async Task<bool> WaitAsync(Payer payer, Permit permit, CancellationToken token)
    {
        var end = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        Task earlier;
        lock (_sync)
        {
            earlier = _latest.GetValueOrDefault(payer, Task.CompletedTask);
            _latest[payer] = end.Task;
        }

        permit.HoldsBackOthers = true;
        permit.Ended += () => _ = EndAsync(payer, permit.Revision, earlier, end);
        await earlier.WaitAsync(WaitMax, time, token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        token.ThrowIfCancellationRequested();
        return earlier.IsCompleted;
    }

    // The next transaction waits until this replica has applied and charged this one.
    private async Task EndAsync(Payer payer, ulong revision, Task earlier, TaskCompletionSource end)
    {
        var applied = replica.ReachAsync(revision, canGoElsewhere: true, CancellationToken.None).AsTask();
        await Task.WhenAll(earlier, applied).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        lock (_sync)
        {
            if (_latest.GetValueOrDefault(payer) == end.Task) _latest.Remove(payer);
        }

        end.SetResult();
    }
}
