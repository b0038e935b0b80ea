namespace Membership.Registry.Requests;

/// <summary>
/// The position of a mutation among the mutations of its connection. Their credentials are checked at the same time. Then each mutation waits for its turn,
/// so that they are proposed in the order of their arrival. Earlier mutations may still have no outcome.
/// </summary>
/// <param name="pending">The pending answers of the connection.</param>
/// <param name="earlier">The position up to which answers belong to earlier requests.</param>
/// <param name="turn">Completes when all earlier mutations are proposed or answered.</param>
/// <remarks>Thread-safe. Most mutations are proposed before the next one arrives, so the task of <see cref="Proposed"/> is created only on demand.</remarks>
internal sealed class PipelinePosition(PendingResponses pending, long earlier, Task turn)
{
    private readonly Lock _sync = new();
    private TaskCompletionSource? _proposed;
    private bool _isProposed;

    /// <summary>Completes when this mutation may be proposed.</summary>
    public Task Turn => turn;

    /// <summary>Completes when this mutation and all earlier ones are proposed or answered.</summary>
    public Task Proposed
    {
        get
        {
            lock (_sync)
            {
                if (_isProposed) return Task.CompletedTask;
                _proposed ??= new(TaskCreationOptions.RunContinuationsAsynchronously);
                return _proposed.Task;
            }
        }
    }

    /// <summary>Waits for the outcomes of all earlier requests. Call this method for a request that depends on these outcomes.</summary>
    public Task WaitForEarlierAsync() => pending.WaitUntilCompleteAsync(earlier);

    /// <summary>Reports that the mutation is proposed, or was answered without a proposal. Further calls have no effect.</summary>
    public void MarkProposed()
    {
        if (!turn.IsCompleted)
        {
            turn.ContinueWith(_ => MarkProposed(), CancellationToken.None, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default);
            return;
        }

        lock (_sync)
        {
            _isProposed = true;
            _proposed?.TrySetResult();
        }
    }
}
