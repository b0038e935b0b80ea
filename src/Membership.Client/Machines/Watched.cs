namespace Membership.Client;

/// <summary>An immutable value that can be replaced, and for whose changes tasks can wait. Thread-safe.</summary>
internal sealed class Watched<T>(T first)
    where T : class
{
    private readonly Lock _sync = new();
    private volatile Version _version = new(first);

    public T Value => _version.Value;

    /// <summary>Replaces the value. The function runs under a lock, so it must not call the application.</summary>
    public void Update(Func<T, T> change)
    {
        lock (_sync)
        {
            var (last, next) = (_version, change(Value));
            if (ReferenceEquals(next, last.Value)) return;
            _version = new(next);
            last.Replaced.SetResult();
        }
    }

    /// <summary>Returns the current value, as soon as it meets the condition.</summary>
    public async Task<T> WaitAsync(Func<T, bool> condition, CancellationToken cancel)
    {
        while (true)
        {
            cancel.ThrowIfCancellationRequested();
            var version = _version;
            if (condition(version.Value)) return version.Value;
            await version.Replaced.Task.WaitAsync(cancel).ConfigureAwait(false);
        }
    }

    private sealed class Version(T value)
    {
        public T Value => value;

        public TaskCompletionSource Replaced { get; } = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }
}
