using System.Net;

namespace Membership.Replication.Raft;

/// <summary>Tracks which leader this replica knows, and for how long it has known none.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class LeaderTracker : IDisposable
{
    private readonly Func<EndPoint?> _leader;
    private readonly Func<TimeSpan> _absenceMax;
    private readonly TimeProvider _time;
    private readonly CancellationToken _stopped;
    private readonly ITimer _absence;
    private readonly Lock _sync = new();
    private CancellationTokenSource _changed;
    private CancellationToken _changedToken;
    private EndPoint? _last;
    private long? _noneSince;
    private bool _isDisposed;

    /// <param name="leader">Returns the present leader; null when none is known.</param>
    /// <param name="absenceMax">The longest normal time without a leader. After a longer time, this replica or most of the others are probably cut
    /// off.</param>
    /// <param name="time">The clock.</param>
    /// <param name="stopped">Cancelled when the replica stops. It also cancels <see cref="LeaderChanged"/>.</param>
    public LeaderTracker(Func<EndPoint?> leader, Func<TimeSpan> absenceMax, TimeProvider time, CancellationToken stopped)
    {
        _leader = leader;
        _absenceMax = absenceMax;
        _time = time;
        _stopped = stopped;
        _noneSince = time.GetTimestamp();
        _absence = time.CreateTimer(static self => ((LeaderTracker)self!).CancelIfStillAbsent(), this, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        (_changed, _changedToken) = NewToken();
    }

    /// <summary>True when the time without a known leader is longer than normal.</summary>
    public bool HasNoLeader
    {
        get
        {
            lock (_sync) return _noneSince is { } since && _time.GetElapsedTime(since) > _absenceMax();
        }
    }

    /// <summary>
    /// Cancelled when another replica becomes the leader, or when the time without a known leader is longer than normal. A shorter time does not cancel the
    /// token, because the former leader may still answer.
    /// </summary>
    public CancellationToken LeaderChanged
    {
        get
        {
            lock (_sync) return _changedToken;
        }
    }

    /// <summary>Updates this object with the present leader. Must be called after each change of leader.</summary>
    public void Refresh()
    {
        lock (_sync)
        {
            if (_isDisposed) return;
            if (_leader() is not { } leader)
            {
                if (_noneSince is not null) return;
                _noneSince = _time.GetTimestamp();
                _absence.Change(_absenceMax(), Timeout.InfiniteTimeSpan);
                return;
            }

            _noneSince = null;
            if (!leader.Equals(_last)) CancelToken();
            _last = leader;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        lock (_sync)
        {
            _isDisposed = true;
            _absence.Dispose();
            _changed.Dispose();
        }
    }

    private void CancelIfStillAbsent()
    {
        lock (_sync)
        {
            if (!_isDisposed && _noneSince is not null) CancelToken();
        }
    }

    private void CancelToken()
    {
        var before = _changed;
        (_changed, _changedToken) = NewToken();

        // The token's callbacks run on another thread, because the caller holds the lock.
        _ = EndAsync(before);
    }

    private (CancellationTokenSource Source, CancellationToken Token) NewToken()
    {
        var source = CancellationTokenSource.CreateLinkedTokenSource(_stopped);
        return (source, source.Token);
    }

    private static async Task EndAsync(CancellationTokenSource leaderChanged)
    {
        await leaderChanged.CancelAsync().ConfigureAwait(false);
        leaderChanged.Dispose();
    }
}
