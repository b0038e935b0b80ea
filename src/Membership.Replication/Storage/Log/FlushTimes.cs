namespace Membership.Replication.Storage;

/// <summary>Measures how long the disk takes for the writes of the log and of votes.</summary>
/// <remarks>Thread-safe. The log and the vote file each have at most one write in progress.</remarks>
/// <param name="clock">A clock that runs by itself.</param>
internal sealed class FlushTimes(TimeProvider clock)
{
    private const int SamplesMax = 4;

    // An idle replica does not write, so it cannot notice that its disk has recovered.
    private static readonly TimeSpan SampleLife = TimeSpan.FromMinutes(1);

    private readonly Lock _sync = new();
    private readonly Queue<Sample> _samples = new(SamplesMax);
    private readonly List<long> _begun = new(2);
    private Sample? _vote;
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
                var times = _samples.Where(IsRecent).Select(sample => sample.Took).ToList();
                var log = times.Count < 2 ? times.FirstOrDefault() : times.Append(Writing).OrderDescending().ElementAt(1);
                return _vote is { } vote && IsRecent(vote) && vote.Took > log ? vote.Took : log;
            }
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

    /// <summary>Ends the measurement of a write of the log.</summary>
    public void EndLogWrite(long begun)
    {
        lock (_sync)
        {
            if (_samples.Count == SamplesMax) _samples.Dequeue();
            _samples.Enqueue(End(begun));
            _vote = null;
        }
    }

    /// <summary>Ends the measurement of a write of the vote file.</summary>
    public void EndVoteWrite(long begun)
    {
        lock (_sync) _vote = End(begun);
    }

    private Sample End(long begun)
    {
        _begun.Remove(begun);
        _endedAt = clock.GetTimestamp();
        return new(_endedAt, clock.GetElapsedTime(begun, _endedAt));
    }

    private bool IsRecent(Sample sample) => clock.GetElapsedTime(sample.EndedAt) < SampleLife;

    private readonly record struct Sample(long EndedAt, TimeSpan Took);
}
