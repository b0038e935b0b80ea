using Membership.Protocol.Requests;
using Microsoft.Extensions.Logging;

namespace Membership.Client;

/// <summary>Runs the background tasks of a <see cref="MachineClient"/>. Each retries on its own, so that a rejected one cannot hold up the others.</summary>
internal sealed partial class Retries(MachineClientOptions options, Watched<MachineStage> stage, CancellationToken stop)
{
    /// <summary>The longest pause of a machine without a join key. A person who has just signed in to admit it may be waiting.</summary>
    public static readonly TimeSpan SignInPauseMax = TimeSpan.FromSeconds(30);

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);
    private static readonly TimeSpan PauseMax = TimeSpan.FromSeconds(8);
    private static readonly TimeSpan RejectedPauseMax = TimeSpan.FromMinutes(3);

    // An agent that keeps changing a rejected value must not send it in a loop.
    private static readonly TimeSpan ChangedPauseMax = TimeSpan.FromSeconds(2);

    // Caps Retry-After, because a proxy's maintenance page may ask for hours.
    private static readonly TimeSpan RetryAfterMax = TimeSpan.FromMinutes(1);

    // Kicked machines keep running, and must not load the hosts more than members do.
    private TimeSpan DeniedPauseMax => options.JoinKey is null ? SignInPauseMax : RejectedPauseMax;

    [LoggerMessage(401, LogLevel.Warning, "The join key was rejected. The machine stays a member on its former terms: {Problem}")]
    public static partial void LogRejectedKey(ILogger logger, string problem);

    [LoggerMessage(402, LogLevel.Warning, "The saved state {File} is damaged or belongs to another key. The machine starts without it.")]
    public static partial void LogDiscardedState(ILogger logger, string file);

    [LoggerMessage(403, LogLevel.Warning, "The machine starts without one of its files: {Problem}")]
    public static partial void LogUnusableFile(ILogger logger, string problem);

    /// <summary>Logs, and ignores the logger's exceptions, such as on a full disk, because there is nowhere to report them.</summary>
    public static void Log(ILogger? logger, Action<ILogger> write)
    {
        try
        {
            if (logger is not null) write(logger);
        }
        catch (Exception)
        {
            // The message is lost.
        }
    }

    /// <summary>Calls a function until the client is disposed, with a pause after each failure.</summary>
    /// <param name="task">The name of the task.</param>
    /// <param name="matters">Returns false while the application need not see a failure of this task.</param>
    /// <param name="run">Gets an action that reports a success.</param>
    /// <param name="endsPause">Returns true when a request that was rejected for good has changed; null if it cannot.</param>
    public async Task RepeatAsync(string task, Func<MachineStage, bool> matters, Func<Action, Task> run, Func<MachineStage, bool>? endsPause = null)
    {
        var first = new BackOff(PauseMin, PauseMax, options.TimeProvider);
        var firstAfterDenial = new BackOff(PauseMin, endsPause is null ? DeniedPauseMax : RejectedPauseMax, options.TimeProvider);
        var (backOff, afterDenial) = (first, firstAfterDenial);
        await Task.CompletedTask.ConfigureAwait(ConfigureAwaitOptions.ForceYielding);
        while (!stop.IsCancellationRequested)
        {
            try
            {
                await run(Succeeded).ConfigureAwait(false);
            }
            catch (Exception) when (stop.IsCancellationRequested)
            {
                return;
            }
            catch (Exception e)
            {
                stage.Update(now => matters(now) ? now.With(task, e) : now);
                Log(options.Logger, logger => LogFailure(logger, task, e.Message));
                var demanded = e.RetryDelay ?? TimeSpan.Zero;
                if (e.WaitsForAdmin) await PauseAsync(afterDenial.Next(), endsPause).ConfigureAwait(false);
                else await backOff.PauseAsync(stop, demanded < RetryAfterMax ? demanded : RetryAfterMax);
            }
        }

        void Succeeded()
        {
            (backOff, afterDenial) = (first, firstAfterDenial);
            stage.Update(now => now.With(task, failure: null));
        }
    }

    [LoggerMessage(400, LogLevel.Warning, "{Task} failed, and will be retried: {Problem}")]
    private static partial void LogFailure(ILogger logger, string task, string problem);

    private async Task PauseAsync(TimeSpan pause, Func<MachineStage, bool>? endsPause)
    {
        var least = endsPause is null || pause < ChangedPauseMax ? pause : ChangedPauseMax;
        using var over = new CancellationTokenSource(least == pause ? Timeout.InfiniteTimeSpan : pause, options.TimeProvider);
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(stop, over.Token);
        Task changed = least == pause ? Task.CompletedTask : stage.WaitAsync(endsPause!, ends.Token);
        await Task.WhenAll(Task.Delay(least, options.TimeProvider, stop), changed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
