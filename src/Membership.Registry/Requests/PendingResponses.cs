namespace Membership.Registry.Requests;

/// <summary>
/// Tracks the answers that a connection still has to send. Requests may be handled in any order, but their answers are sent in the order of the
/// requests. Answers to requests without an order are only counted.
/// </summary>
/// <param name="max">The largest number of pending answers.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class PendingResponses(int max)
{
    private readonly Lock _sync = new();

    // A ring buffer with a flag for each answer, starting with the first incomplete one. It has one more flag than there can be pending answers.
    private readonly bool[] _isComplete = new bool[max + 1];
    private long _added;
    private long _completed;
    private long _sent;
    private long _unordered;
    private TaskCompletionSource? _unorderedSent;
    private List<(long Position, TaskCompletionSource Completed)>? _waiters;

    /// <summary>The number of answers that were ever added. Pass it to <see cref="WaitUntilCompleteAsync"/> to wait for all of them.</summary>
    public long Position
    {
        get
        {
            lock (_sync) return _added;
        }
    }

    /// <summary>True when every answer was sent.</summary>
    public bool AreAllSent
    {
        get
        {
            lock (_sync) return _added == _sent && _unordered == 0;
        }
    }

    /// <summary>Adds an answer and returns its number. Pass the number to <see cref="Complete"/>.</summary>
    public long Add()
    {
        lock (_sync) return _added++;
    }

    /// <summary>Adds an answer that may be sent before the answers to earlier requests.</summary>
    public void AddUnordered()
    {
        lock (_sync) _unordered++;
    }

    /// <summary>Marks an answer as complete, or as abandoned.</summary>
    public void Complete(long number)
    {
        lock (_sync)
        {
            _isComplete[number % _isComplete.Length] = true;
            while (_completed < _added && _isComplete[_completed % _isComplete.Length])
            {
                _isComplete[_completed % _isComplete.Length] = false;
                _completed++;
            }

            if (_waiters is null) return;
            foreach (var waiter in _waiters.Where(waiter => waiter.Position <= _completed)) waiter.Completed.SetResult();
            _waiters.RemoveAll(waiter => waiter.Position <= _completed);
            if (_waiters.Count == 0) _waiters = null;
        }
    }

    /// <summary>Reports that an answer was sent or abandoned.</summary>
    public void MarkSent()
    {
        lock (_sync) _sent++;
    }

    /// <summary>Reports that an answer to a request without an order was sent or abandoned.</summary>
    public void MarkUnorderedSent()
    {
        lock (_sync)
        {
            if (--_unordered > 0) return;
            _unorderedSent?.SetResult();
            _unorderedSent = null;
        }
    }

    /// <summary>Waits until all answers to requests without an order are sent.</summary>
    public Task WaitUntilUnorderedSentAsync()
    {
        lock (_sync)
        {
            if (_unordered == 0) return Task.CompletedTask;
            return (_unorderedSent ??= new(TaskCreationOptions.RunContinuationsAsynchronously)).Task;
        }
    }

    /// <summary>Waits until all answers before a position are complete. They need not be sent yet.</summary>
    public Task WaitUntilCompleteAsync(long position)
    {
        lock (_sync)
        {
            if (_completed >= position) return Task.CompletedTask;
            var completed = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
            (_waiters ??= []).Add((position, completed));
            return completed.Task;
        }
    }
}
