using Membership.Registry.Admission;
using Membership.Replication.Overload;

namespace Membership.Registry.Tests.Limiting;

/// <summary>A model of a replica in a storm: while connections begin, it applies entries only as fast as they arrive, or more slowly.</summary>
public sealed class ApplyLagTests
{
    private const int TurnsPerSecond = 100;
    private const int Seconds = 60;

    // Each turn commits this many entries. A replica with all of its CPU time applies five times as many.
    private const int EntriesPerTurn = 10;
    private const int EntriesAtFullSpeed = 5 * EntriesPerTurn;

    private static readonly TimeSpan Turn = TimeSpan.FromSeconds(1) / TurnsPerSecond;

    private readonly FakeTimeProvider _time = new();
    private (long Applied, long Committed) _log;

    private double LagSeconds => (double)(_log.Committed - _log.Applied) / (EntriesPerTurn * TurnsPerSecond);

    [Theory]
    [InlineData(0, 5)]
    [InlineData(3, 10)]
    [InlineData(8, 8)]
    [InlineData(30, 10)]
    public void An_overloaded_replica_catches_up_and_serves_most_of_the_time(int secondsBehind, int appliedInStorm)
    {
        _log.Committed = secondsBehind * TurnsPerSecond * EntriesPerTurn;

        var pauses = Play(isOverloaded: true, appliedInStorm, EntriesAtFullSpeed);

        Assert.InRange(LagSeconds, 0, 2);
        Assert.InRange(pauses.Sum(), 0, Seconds / 4);
    }

    [Fact]
    public void A_replica_that_cannot_catch_up_pauses_for_at_most_three_seconds_at_a_time()
    {
        var pauses = Play(isOverloaded: true, appliedInStorm: 1, appliedInPause: 1);

        Assert.Equal(3, pauses.Max(), tolerance: 0.1);
    }

    [Theory]
    [InlineData(false, 5)]
    [InlineData(true, 0)]
    [InlineData(true, EntriesPerTurn)]
    public void A_replica_does_not_pause_without_overload_or_progress_or_lag(bool isOverloaded, int appliedInStorm) =>
        Assert.Empty(Play(isOverloaded, appliedInStorm, EntriesAtFullSpeed));

    [Fact]
    public async Task A_paused_queue_passes_only_later_steps_and_resumes_by_itself()
    {
        var (isPaused, hasBegun) = (true, new TaskCompletionSource());
        var queue = new HandshakeQueue(inOrderMax: TimeSpan.MaxValue) { Time = _time, IsPaused = () => Volatile.Read(ref isPaused) };
        queue.OnCompleted(hasBegun.SetResult);

        await queue.Ahead;
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Equal(TimeSpan.FromSeconds(1), queue.LongestWait);

        Volatile.Write(ref isPaused, false);
        await _time.RunUntilEndedAsync(hasBegun.Task, TimeSpan.FromMilliseconds(50));
    }

    // Returns the lengths of the pauses, in seconds.
    private List<double> Play(bool isOverloaded, int appliedInStorm, int appliedInPause)
    {
        var overload = new OverloadSignal(_time);
        var lag = new ApplyLag(() => _log, overload, _time);
        var (pauses, wasPaused) = (new List<double>(), false);
        for (var turn = 0; turn < Seconds * TurnsPerSecond; turn++)
        {
            if (isOverloaded) overload.Raise();
            _log.Committed += EntriesPerTurn;
            var isPaused = lag.NeedsPause();
            if (isPaused && !wasPaused) pauses.Add(0);
            if (isPaused) pauses[^1] += Turn.TotalSeconds;
            wasPaused = isPaused;
            _log.Applied = Math.Min(_log.Committed, _log.Applied + (isPaused ? appliedInPause : appliedInStorm));
            _time.Advance(Turn);
        }

        return pauses;
    }
}
