namespace Membership.Cluster.Tests.Log;

/// <summary>
/// Simulates a slow or dead disk under a log by holding each writer before it writes. The package's flusher is recognized by an async-local value
/// that it captured when its log was constructed.
/// </summary>
internal sealed class FlushStall
{
    private static readonly AsyncLocal<bool> insideLog = new();
    private volatile TaskCompletionSource? stall;
    private volatile TaskCompletionSource holding = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Completes when a writer is held.</summary>
    public Task Holding => holding.Task;

    /// <summary>Constructs a log whose flusher can be held.</summary>
    public static TLog Construct<TLog>(Func<TLog> constructor)
    {
        insideLog.Value = true;
        try
        {
            return constructor();
        }
        finally
        {
            insideLog.Value = false;
        }
    }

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

    /// <summary>Holds the caller if it is the package's flusher.</summary>
    public void HoldFlusher()
    {
        if (insideLog.Value)
            HoldWriter();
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
