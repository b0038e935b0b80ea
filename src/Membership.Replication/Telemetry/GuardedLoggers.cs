using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Replication.Telemetry;

/// <summary>The host's loggers, without their exceptions. A message that cannot be logged is lost, because there is no other place to report it.</summary>
internal sealed class GuardedLoggers(ILoggerFactory? inner) : ILoggerFactory
{
    /// <summary>Returns a logger that never throws.</summary>
    public static ILogger Guard(ILogger? logger) => logger is null ? NullLogger.Instance : new GuardedLogger(logger);

    public ILogger CreateLogger(string categoryName) => Guard(Try(inner, loggers => loggers?.CreateLogger(categoryName)));

    public void AddProvider(ILoggerProvider provider) => inner?.AddProvider(provider);

    // The host disposes the inner factory.
    public void Dispose()
    {
    }

    private static TResult? Try<T, TResult>(T argument, Func<T, TResult> call)
    {
        try
        {
            return call(argument);
        }
        catch (Exception)
        {
            return default;
        }
    }

    private sealed class GuardedLogger(ILogger inner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => Try((inner, state), static call => call.inner.BeginScope(call.state));

        public bool IsEnabled(LogLevel logLevel) => Try((inner, logLevel), static call => call.inner.IsEnabled(call.logLevel));

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            try
            {
                inner.Log(logLevel, eventId, state, exception, formatter);
            }
            catch (Exception)
            {
                // The message is lost.
            }
        }
    }
}
