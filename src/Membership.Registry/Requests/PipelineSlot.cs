namespace Membership.Registry.Requests;

/// <summary>
/// A mutation's position among the pipelined mutations of its connection. Their credentials are checked concurrently. Then each waits until the earlier ones
/// are proposed, which keeps the order of arrival. Earlier mutations may still have no outcome.
/// </summary>
/// <param name="pending">The pending responses of the connection; null for <see cref="None"/>.</param>
/// <param name="earlier">The position up to which responses belong to earlier requests.</param>
/// <param name="begun">Completes when all earlier mutations are proposed or answered.</param>
/// <remarks>Thread-safe. Most mutations are proposed before the next one arrives, so the task of <see cref="Passed"/> is created only on demand.</remarks>
internal sealed class PipelineSlot(PendingResponses? pending, long earlier, Task begun)
{
    private readonly Lock _sync = new();
    private TaskCompletionSource? _passed;
    private bool _hasPassed;

    /// <summary>The slot of a request that is not pipelined. It never waits.</summary>
    public static PipelineSlot None { get; } = new(pending: null, earlier: 0, Task.CompletedTask);

    public bool IsPipelined => pending is not null;

    /// <summary>Completes when this mutation may be proposed.</summary>
    public Task Begun => begun;

    /// <summary>Completes when this mutation and all earlier ones are proposed or answered.</summary>
    public Task Passed
    {
        get
        {
            if (!IsPipelined) return Task.CompletedTask;
            lock (_sync)
            {
                if (_hasPassed) return Task.CompletedTask;
                _passed ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
                return _passed.Task;
            }
        }
    }

    /// <summary>Waits for the outcomes of all earlier requests. Call this method for a request that depends on these outcomes.</summary>
    public Task WaitForEarlierAsync() => pending?.WaitUntilCompleteAsync(earlier) ?? Task.CompletedTask;

    /// <summary>Reports that the mutation is proposed, or was answered without a proposal. Further calls have no effect.</summary>
    public void Pass()
    {
        if (!IsPipelined) return;
        if (!begun.IsCompleted)
        {
            begun.ContinueWith(_ => Pass(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            return;
        }

        lock (_sync)
        {
            _hasPassed = true;
            _passed?.TrySetResult();
        }
    }
}
