namespace Membership.Client;

/// <summary>
/// A mutation's position in its client's send order. A mutation is written to a connection only after all earlier ones were written or have ended.
/// </summary>
/// <param name="earlier">Completes when all earlier mutations were written or have ended.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class SendSlot(Task earlier)
{
    private readonly TaskCompletionSource _passed = new();

    /// <summary>Completes when this mutation may be written.</summary>
    public Task Earlier => earlier;

    /// <summary>Completes when the next mutation may be written.</summary>
    public Task Passed => _passed.Task;

    /// <summary>Reports that the mutation was written or has ended. The next mutation may continue on this thread, so the caller must hold no lock.</summary>
    public void Pass()
    {
        if (earlier.IsCompleted) _passed.TrySetResult();
        else earlier.ContinueWith(_ => _passed.TrySetResult(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
    }
}
