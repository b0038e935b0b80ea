using Membership.Replication.Transport;

namespace Membership.Replication.Readers;

/// <summary>A pull whose answer the reader has not stored yet.</summary>
/// <param name="Answer">The answer.</param>
/// <param name="SentAt">The timestamp at which the pull was sent.</param>
/// <param name="IsAhead">True when the pull was sent before the previous answer had arrived.</param>
internal readonly record struct SentPull(Task<PullAnswer> Answer, long SentAt, bool IsAhead);

/// <summary>
/// Sends pulls ahead while a distant source has entries, so that they flow without a gap. With one pull at a time, the link would be idle for a round trip
/// after each answer, and TCP would notice the loss of a last packet only by a timeout.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class PullWindow(TimeProvider time)
{
    private const int AnswersPerRoundTrip = 4;

    // The pulls ahead also cover the time in which TCP repeats a lost packet.
    private const int AheadMax = 3 * AnswersPerRoundTrip;

    private const int RoundTripsKept = 16;

    // At a nearer source, the pauses between answers would cost more than they gain.
    private static readonly TimeSpan DistantMin = TimeSpan.FromMilliseconds(20);

    private readonly Queue<SentPull> _ahead = [];
    private readonly Queue<TimeSpan> _roundTrips = [];
    private PeerClient? _source;
    private int _size;

    /// <summary>Returns the oldest pull that was sent ahead, or sends the request. Then fills the window.</summary>
    public SentPull Next(PeerClient source, PullRequest request, CancellationToken stop)
    {
        if (source != _source)
        {
            Close();
            _roundTrips.Clear();
            _source = source;
        }

        var next = _ahead.TryDequeue(out var oldest) ? oldest : Send(request);
        while (_ahead.Count < _size)
        {
            var pauseMs = int.Clamp((int)(_roundTrips.Min().TotalMilliseconds / AnswersPerRoundTrip), 1, PullRequest.PauseMsMax);
            _ahead.Enqueue(Send(request with { PauseMs = pauseMs, BytesMax = request.BytesMax / AnswersPerRoundTrip }));
        }

        return next;

        SentPull Send(PullRequest pull) => new(SentAt: time.GetTimestamp(), Answer: source.PullAsync(pull, stop), IsAhead: pull.PauseMs > 0);
    }

    /// <summary>Lets the window grow with each answer that has entries, so that a rare change causes few needless pulls.</summary>
    /// <param name="answer">The answer to the pull that <see cref="Next"/> has returned.</param>
    /// <param name="took">Its time on the way.</param>
    public void OnAnswer(PullAnswer answer, TimeSpan took)
    {
        _roundTrips.Enqueue(took);
        if (_roundTrips.Count > RoundTripsKept) _roundTrips.Dequeue();
        if (answer.End is null) Close();
        else _size = _roundTrips.Min() < DistantMin ? 0 : int.Min(_size + 1, AheadMax);
    }

    /// <summary>Gives up the pulls that were sent ahead.</summary>
    public void Close()
    {
        while (_ahead.TryDequeue(out var pull)) Abandon(pull.Answer);
        _size = 0;
    }

    /// <summary>Ignores the failure of a call for which nothing waits any more.</summary>
    public static void Abandon(Task call) =>
        _ = call.ContinueWith(static ended => _ = ended.Exception, CancellationToken.None, TaskContinuationOptions.OnlyOnFaulted, TaskScheduler.Default);
}
