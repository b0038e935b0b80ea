using Microsoft.Extensions.Logging;

namespace Membership.Replication.Telemetry;

/// <summary>Reports the failed writes that do not stop the replica, in the log and in the health check. Thread-safe.</summary>
internal sealed class FailedWrites(TimeProvider time, ILogger logger)
{
    /// <summary>The time for which the health check shows a failure. Monitoring must see it, even if the next attempt succeeds at once.</summary>
    public static readonly TimeSpan ShownFor = TimeSpan.FromMinutes(5);

    private readonly LogThrottle _lines = new(TimeSpan.FromMinutes(1), time);
    private volatile Failure? _last;

    /// <summary>The message of a recent failure; null when there is none.</summary>
    public string? Problem => _last is { } last && time.GetElapsedTime(last.At) < ShownFor ? last.Message : null;

    /// <summary>Reports a failure.</summary>
    public void Report(Exception failure)
    {
        _last = new(failure.Message, time.GetTimestamp());
        if (_lines.IsDue(failure.Message)) logger.WriteFailed(failure.Message);
    }

    /// <summary>Runs a write. Reports its failure, and passes the exception on.</summary>
    public void Watch(Action write)
    {
        try
        {
            write();
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            Report(e);
            throw;
        }
    }

    private sealed record Failure(string Message, long At);
}
