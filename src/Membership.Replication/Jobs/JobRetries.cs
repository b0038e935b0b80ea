using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Jobs;

/// <summary>Repeats the application's code until it succeeds, and reports its failures in the log, the metrics and the health.</summary>
/// <param name="name">The name of the job or of the subscription.</param>
/// <param name="meter">The replica's instruments.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">The logger.</param>
internal sealed class JobRetries(string name, ReplicaMeter meter, TimeProvider time, ILogger logger)
{
    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(30);

    // A job that runs for this time after a failure counts as healthy again, and its next pause is short.
    private static readonly TimeSpan HealthyAfter = TimeSpan.FromMinutes(1);

    private volatile Failure? _failure;

    public string Name => name;

    public KeyValuePair<string, object?> Tag { get; } = new(MembershipTelemetry.JobTag, name);

    /// <summary>Finds calls that neither succeed nor fail.</summary>
    public JobMonitor Watch { get; } = new(name, time, logger);

    /// <summary>The message of the last exception; null while the work does not fail.</summary>
    public string? Problem => _failure is { } failure && time.GetElapsedTime(failure.At) < PauseMax + HealthyAfter ? failure.Message : null;

    /// <summary>Runs the work until it returns.</summary>
    /// <exception cref="OperationCanceledException">The token was cancelled.</exception>
    public async Task RunAsync(Func<Task> work, CancellationToken token)
    {
        try
        {
            var pause = PauseMin;
            while (await TryAsync(work, token).ConfigureAwait(false) is { } failure)
            {
                if (Problem is null) pause = PauseMin;
                _failure = new(failure.Message, time.GetTimestamp());
                meter.JobFailures.Add(1, Tag);
                logger.JobFails(name, pause.TotalSeconds, failure);
                await time.PauseAsync(pause, token).ConfigureAwait(false);
                pause = 2 * pause < PauseMax ? 2 * pause : PauseMax;
            }
        }
        finally
        {
            _failure = null;
        }
    }

    private static async Task<Exception?> TryAsync(Func<Task> work, CancellationToken token)
    {
        try
        {
            token.ThrowIfCancellationRequested();
            await work().ConfigureAwait(false);
            return null;
        }
        catch (Exception e)
        {
            token.ThrowIfCancellationRequested();
            return e;
        }
    }

    private sealed record Failure(string Message, long At);
}
