namespace Membership.Cluster.Tests.Log;

/// <summary>Simulates a slow or dead disk under a log by holding each writer before it writes.</summary>
internal sealed class FlushStall
{
    private volatile TaskCompletionSource? stall;
    private volatile TaskCompletionSource holding = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when a writer is held.</summary>
    public Task Holding => holding.Task;

    public void Hold()
    {
        holding = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        stall = new TaskCompletionSource();
    }

    public void Release()
    {
        stall?.TrySetResult();
        stall = null;
    }

    /// <summary>Holds the caller, which is about to write.</summary>
    public void HoldWriter()
    {
        if (stall is not { } current)
            return;
        holding.TrySetResult();
        current.Task.Wait(Wait.Limit);
    }
}
