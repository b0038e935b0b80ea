using Membership.Replication.Transport;

namespace Membership.Replication.Readers;

/// <summary>A pull whose answer the reader has not stored yet.</summary>
/// <param name="Answer">The answer.</param>
/// <param name="SentAt">The timestamp at which the pull was sent.</param>
/// <param name="WindowBytes">The <see cref="PullWindow.BytesMax"/> at that time.</param>
/// <param name="IsAhead">True when the pull was sent before the previous answer had arrived.</param>
internal readonly record struct SentPull(Task<PullAnswer> Answer, long SentAt, int WindowBytes, bool IsAhead);

/// <summary>
/// Decides how much a reader asks for at a time. It sends pulls ahead while a distant source has entries, so that they flow without a gap. With one pull at a
/// time, the link would be idle for a round trip after each answer, and TCP would notice the loss of a last packet only by a timeout.
/// </summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class PullWindow(TimeProvider time)
{
    private const int BytesMin = 16 << 10;
    private const int AnswersPerRoundTrip = 4;

    // The pulls ahead also cover the time in which TCP repeats a lost packet.
    private const int AheadMax = 3 * AnswersPerRoundTrip;

    private const int RoundTripsKept = 16;

    // At a nearer source, the pauses between answers would cost more than they gain.
    private static readonly TimeSpan DistantMin = TimeSpan.FromMilliseconds(20);

    // Other calls to the source wait behind the answers. And the time limit of a pull includes its wait for the earlier pulls.
    private static readonly TimeSpan WaitMax = TimeSpan.FromSeconds(1);

    private readonly Queue<SentPull> _ahead = [];
    private readonly Queue<TimeSpan> _roundTrips = [];
    private PeerClient? _source;
    private int _size;
    private bool _isBehind;

    /// <summary>The greatest size of the entries for one pull, or for all pulls ahead together.</summary>
    public int BytesMax { get; private set; } = 4 * BytesMin;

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

        // A confirmation can take a second, and each pull ahead would repeat it.
        while (_ahead.Count < _size && !request.WantsConfirmation)
        {
            var pauseMs = _isBehind ? 1 : int.Clamp((int)(_roundTrips.Min().TotalMilliseconds / AnswersPerRoundTrip), 1, PullRequest.PauseMsMax);
            _ahead.Enqueue(Send(request with { PauseMs = pauseMs, BytesMax = BytesMax / AheadMax }));
        }

        return next;

        SentPull Send(PullRequest pull) => new(SentAt: time.GetTimestamp(), Answer: source.PullAsync(pull, stop), WindowBytes: BytesMax, IsAhead: pull.PauseMs > 0);
    }

    /// <summary>Adapts the window to the answer to the pull that <see cref="Next"/> has returned.</summary>
    public void OnAnswer(SentPull pull, PullAnswer answer)
    {
        var held = TimeSpan.FromMilliseconds(answer.HeldMs);
        var took = time.GetElapsedTime(pull.SentAt) - held;
        _roundTrips.Enqueue(took);
        if (_roundTrips.Count > RoundTripsKept) _roundTrips.Dequeue();
        _isBehind = answer.Entries.Sum(entry => entry.Payload.Length) > pull.WindowBytes / (pull.IsAhead ? AheadMax : 1) / 2;

        // A small answer does not show what the link can carry. Neither does the answer to a pull from before the last change of the size.
        if (pull.WindowBytes == BytesMax)
        {
            if (took > WaitMax) BytesMax = int.Max(BytesMax / 2, BytesMin);
            else if (took < WaitMax / 2 && _isBehind) BytesMax = int.Min(BytesMax * 2, PeerCallHandler.ChunkBytesMax);
        }

        // The window grows with each answer that has entries, so that a rare change causes few needless pulls.
        if (answer.End is null) Close();
        else _size = _roundTrips.Min() < DistantMin ? 0 : int.Clamp(_size + (held > WaitMax ? -1 : 1), 0, AheadMax);
    }

    /// <summary>Returns to the smallest size after an answer has not arrived in time.</summary>
    public void OnTimeout() => BytesMax = BytesMin;

    /// <summary>Gives up the pulls that were sent ahead.</summary>
    public void Close()
    {
        while (_ahead.TryDequeue(out var pull)) Abandon(pull.Answer);
        _size = 0;
    }

    /// <summary>Ignores the failure of a call for which nothing waits any more.</summary>
    public static void Abandon(Task call) =>
        call.MayBeAbandoned();
}
