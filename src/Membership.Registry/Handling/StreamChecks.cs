using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>Confirms the replica's state for all streams whose wait ends at the same moment, with one timer and one request to the leader.</summary>
/// <remarks>The streams keep receiving changes meanwhile. Thread-safe.</remarks>
/// <param name="confirm">Returns when the state is confirmed.</param>
/// <param name="time">The clock.</param>
internal sealed class StreamChecks(Func<CancellationToken, Task> confirm, TimeProvider time)
{
    private const int MomentsPerWait = 10;

    private readonly Lock _sync = new();
    private readonly Dictionary<long, Check> _checks = [];

    /// <summary>Joins the check at the end of a wait. Dispose the result.</summary>
    /// <param name="wait">The time from now.</param>
    /// <param name="mayShorten">True when the check may come a tenth earlier, so that more streams share it.</param>
    public Check Join(TimeSpan wait, bool mayShorten)
    {
        var (now, ticks) = (time.GetTimestamp(), (long)(wait.TotalSeconds * time.TimestampFrequency));
        var dueAt = now + ticks - (mayShorten ? now % (ticks / MomentsPerWait) : 0);
        lock (_sync)
        {
            if (!_checks.TryGetValue(dueAt, out var check)) _checks.Add(dueAt, check = new(this, dueAt, time.GetElapsedTime(now, dueAt)));
            check.Streams++;
            return check;
        }
    }

    private async Task RunAsync(TimeSpan wait, CancellationToken unused)
    {
        await Task.Delay(wait, time, unused).ConfigureAwait(false);
        await confirm(unused).ConfigureAwait(false);
    }

    private bool Leave(Check check, long dueAt)
    {
        lock (_sync) return --check.Streams == 0 && _checks.Remove(dueAt);
    }

    /// <summary>One confirmation. It is cancelled when its last stream has disposed it.</summary>
    internal sealed class Check : IDisposable
    {
        private readonly StreamChecks _owner;
        private readonly long _dueAt;
        private readonly CancellationTokenSource _ended = new();

        public Check(StreamChecks owner, long dueAt, TimeSpan wait)
        {
            (_owner, _dueAt) = (owner, dueAt);

            // The check must not keep the context of the request that happened to be first.
            using (ExecutionContext.SuppressFlow()) Result = owner.RunAsync(wait, _ended.Token);
            Result.ContinueWith(End, CancellationToken.None, TaskContinuationOptions.None, TaskScheduler.Default);
        }

        /// <summary>Ends when the state is confirmed, or with <see cref="ReplicaUnavailableException"/>.</summary>
        public Task Result { get; }

        /// <summary>Cancelled after <see cref="Result"/> has ended.</summary>
        public CancellationToken Ended => _ended.Token;

        public int Streams { get; set; }

        public void Dispose()
        {
            if (_owner.Leave(this, _dueAt)) _ended.Cancel();
        }

        private void End(Task result)
        {
            _ = result.Exception;
            _ended.Cancel();
        }
    }
}
