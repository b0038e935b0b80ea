using Membership.Replication;

namespace Membership.Registry.Handling;

/// <summary>The time from one confirmed page of a stream to the next. Not thread-safe.</summary>
/// <param name="checks">Confirms the state.</param>
/// <param name="wait">The time until the confirmation begins.</param>
/// <param name="isFollowed">False for a long poll, which returns a single page.</param>
/// <param name="time">The clock.</param>
/// <param name="gone">Cancelled when the consumer is gone.</param>
internal sealed class StreamWait(StreamChecks checks, TimeSpan wait, bool isFollowed, TimeProvider time, CancellationToken gone) : IDisposable
{
    private StreamChecks.Check? _check;
    private TimeLimit? _end;

    public void Restart()
    {
        Dispose();
        _check = checks.Join(wait, mayShorten: isFollowed);
    }

    /// <summary>Returns true when the wait is over, and the state is confirmed.</summary>
    /// <exception cref="ReplicaUnavailableException">The replica could not confirm its state.</exception>
    public bool IsConfirmed()
    {
        if (_check is not { Result.IsCompleted: true }) return false;
        _check.Result.GetAwaiter().GetResult();
        return true;
    }

    /// <summary>Returns a token that is cancelled at the end of the wait, or earlier at an expiry.</summary>
    public CancellationToken Begin(long? untilExpiryMs)
    {
        if (_end is not { IsCancellationRequested: false })
        {
            _end?.Dispose();
            _end = new(Timeout.InfiniteTimeSpan, time, gone, _check!.Ended);
        }

        if (untilExpiryMs < int.MaxValue) _end.Restart(TimeSpan.FromMilliseconds(Math.Max(1, untilExpiryMs.Value)));
        return _end.Token;
    }

    public void Dispose()
    {
        _end?.Dispose();
        _check?.Dispose();
        (_end, _check) = (null, null);
    }
}
