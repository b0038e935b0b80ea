namespace Membership.Replication.Storage;

/// <summary>Measures how long the disk takes for the writes of the log and of votes.</summary>
/// <remarks>Thread-safe. The log and the vote file each have at most one write in progress.</remarks>
/// <param name="clock">A clock that runs by itself.</param>
internal sealed class FlushTimes(TimeProvider clock)
{
    private const int SamplesMax = 4;
    private const int SustainedWrites = 10;

    // The disk may have recovered during a pause of this length.
    private static readonly TimeSpan PauseMin = TimeSpan.FromSeconds(1);

    private readonly Lock _sync = new();
    private readonly List<TimeSpan> _samples = new(SamplesMax);
    private readonly Queue<TimeSpan> _latest = new(new TimeSpan[SustainedWrites]);
    private readonly List<long> _begun = new(2);
    private TimeSpan _vote;
    private long _endedAt = clock.GetTimestamp();

    /// <summary>The time for which the oldest write in progress has run; zero when there is none.</summary>
    public TimeSpan Writing
    {
        get
        {
            lock (_sync) return _begun is [var oldest, ..] ? clock.GetElapsedTime(oldest) : TimeSpan.Zero;
        }
    }

    /// <summary>The time since the last write has ended; zero during a write.</summary>
    public TimeSpan Idle
    {
        get
        {
            lock (_sync) return _begun.Count > 0 ? TimeSpan.Zero : clock.GetElapsedTime(_endedAt);
        }
    }

    /// <summary>
    /// The second longest time of the log's recent writes, so that one outlier has no effect. A slower vote counts until the log is written again, because
    /// the election may need further votes.
    /// </summary>
    public TimeSpan Usual
    {
        get
        {
            lock (_sync)
            {
                var log = _samples.Count < 2 ? _samples.FirstOrDefault() : _samples.Append(Writing).OrderDescending().ElementAt(1);
                return _vote > log ? _vote : log;
            }
        }
    }

    /// <summary>The shortest time of the log's last ten writes. A few slow writes do not raise it, and one fast write lowers it.</summary>
    public TimeSpan Sustained
    {
        get
        {
            lock (_sync) return _latest.Min();
        }
    }

    /// <summary>True when the last write is so long ago that the disk may have another speed now.</summary>
    public bool IsOutdated => Idle >= PauseMin;

    /// <summary>True when <see cref="Usual"/> is the time of a vote.</summary>
    public bool IsVoteSlowest
    {
        get
        {
            lock (_sync) return _vote >= Usual;
        }
    }

    /// <summary>Begins the measurement of a write. Pass the result to <see cref="EndLogWrite"/> or <see cref="EndVoteWrite"/>.</summary>
    public long Begin()
    {
        lock (_sync)
        {
            _begun.Add(clock.GetTimestamp());
            return _begun[^1];
        }
    }

    /// <summary>Ends the measurement of a write of the log. After a pause, the write replaces all slower ones.</summary>
    public void EndLogWrite(long begun)
    {
        lock (_sync)
        {
            var (pause, took) = (clock.GetElapsedTime(_endedAt, begun), End(begun));
            if (pause >= PauseMin) _samples.RemoveAll(sample => sample > took);
            if (_samples.Count == SamplesMax) _samples.RemoveAt(0);
            _samples.Add(took);
            _latest.Dequeue();
            _latest.Enqueue(took);
            _vote = TimeSpan.Zero;
        }
    }

    /// <summary>Ends the measurement of a write of the vote file.</summary>
    public void EndVoteWrite(long begun)
    {
        lock (_sync) _vote = End(begun);
    }

    private TimeSpan End(long begun)
    {
        _begun.Remove(begun);
        _endedAt = clock.GetTimestamp();
        return clock.GetElapsedTime(begun, _endedAt);
    }
}
