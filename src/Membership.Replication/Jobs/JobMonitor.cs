using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Jobs;

/// <summary>Finds application code that does not return: a call of a subscriber, or work whose leadership has ended. Thread-safe.</summary>
/// <param name="name">The name of the job or of the subscription.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed class JobMonitor(string name, TimeProvider time, ILogger logger) : IJobFigures
{
    /// <summary>The time after which code counts as stuck.</summary>
    public static readonly TimeSpan StuckAfter = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(5);

    private volatile Call? _call;
    private volatile Func<long>? _backlog;
    private volatile string? _outlives;

    /// <inheritdoc/>
    public long? Backlog => _backlog?.Invoke();

    /// <inheritdoc/>
    public TimeSpan CallAge => _call is { } call ? time.GetElapsedTime(call.Began) : TimeSpan.Zero;

    /// <summary>What is stuck; null when nothing is.</summary>
    public string? Problem => _outlives ?? (_call is { } call && CallAge is var age && age >= StuckAfter
        ? $"{name} has been handling revision {call.Revision} for {age.TotalSeconds:0} s, and later events wait: give its calls a timeout."
        : null);

    /// <summary>Sets the source of <see cref="Backlog"/> for this leadership.</summary>
    public void ReportBacklog(Func<long> backlog) => _backlog = backlog;

    /// <summary>Makes one call of a subscriber.</summary>
    public async Task CallAsync(ulong revision, Func<Task> call)
    {
        _call = new(revision, time.GetTimestamp());
        try
        {
            await call().ConfigureAwait(false);
        }
        finally
        {
            _call = null;
        }
    }

    /// <summary>Runs the work of one leadership, and warns once of each call that is stuck.</summary>
    public async Task RunAsync(Func<Task> work, CancellationToken ended)
    {
        // The work may block its thread before its first await.
        var running = Task.Run(work, CancellationToken.None);
        for (Call? reported = null; !running.IsCompleted && !ended.IsCancellationRequested;)
        {
            await running.WaitAsync(Period, time, ended).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (_call is not { } call || call == reported || time.GetElapsedTime(call.Began) < StuckAfter) continue;
            logger.SubscriberIsStuck(name, call.Revision, StuckAfter.TotalSeconds);
            reported = call;
        }

        await running.WaitAsync(StuckAfter, time, CancellationToken.None).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (!running.IsCompleted)
        {
            _outlives = $"{name} is still running after leadership was lost, and cannot start again: pass the cancellation token to every call in it.";
            logger.JobOutlivesLeadership(name, StuckAfter.TotalSeconds);
        }

        try
        {
            await running.ConfigureAwait(false);
        }
        finally
        {
            (_backlog, _outlives) = (null, null);
        }
    }

    private sealed record Call(ulong Revision, long Began);
}
