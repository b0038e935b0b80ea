using System.Net;
using System.Security.Authentication;
using Membership.Replication.Certificates;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Registry.Telemetry;

/// <summary>Logs each failed TLS handshake, with the address of the client. The web server that performs TLS uses this class as its logger factory.</summary>
/// <remarks>The web server itself logs such a failure only at debug level, and without the address.</remarks>
internal sealed class TlsFailureLog(ILoggerFactory inner, TimeProvider time, ILogger logger) : ILoggerFactory
{
    /// <summary>The logged reason when a client does not use TLS at an endpoint with a certificate.</summary>
    public const string NoTls = "it does not speak TLS, which this endpoint demands";

    private readonly AsyncLocal<IPAddress?> _client = new();
    private readonly LogThrottle _logged = new(LogThrottle.ConnectionPause, time);

    /// <summary>Sets the client of the current asynchronous flow.</summary>
    public void SetClient(IPAddress? client) => _client.Value = client;

    /// <summary>Logs a failure for the client of the current asynchronous flow.</summary>
    public void Log(string reason)
    {
        if (_logged.IsDue($"{_client.Value} {reason}")) logger.TlsFailed(_client.Value, reason);
    }

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    public ILogger CreateLogger(string categoryName)
    {
        var created = inner.CreateLogger(categoryName);
        return categoryName.EndsWith(".HttpsConnectionMiddleware", StringComparison.Ordinal) ? new HandshakeLogger(created, this) : created;
    }

    // The caller disposes the inner factory.
    public void Dispose()
    {
    }

    // A client that disconnects without sending anything is not a failure. Load balancers do this to check whether a port is open.
    private void Log(Exception failure)
    {
        if (failure is not AuthenticationException) return;
        Log(CertificateCheck.RefusalOf(failure) ?? failure.InnerException?.Message ?? NoTls);
    }

    private sealed class HandshakeLogger(ILogger inner, TlsFailureLog owner) : ILogger
    {
        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => inner.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => true;

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (exception is not null) owner.Log(exception);
            if (inner.IsEnabled(logLevel)) inner.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}

/// <summary>
/// The application's loggers for the web server of the endpoint. They omit the start messages of the web server, which would announce a web site.
/// </summary>
internal sealed class EndpointLoggers(ILoggerFactory inner) : ILoggerFactory
{
    private const string Lifetime = "Microsoft.Hosting.Lifetime";

    public ILogger CreateLogger(string categoryName) => categoryName == Lifetime ? NullLogger.Instance : inner.CreateLogger(categoryName);

    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    // The application disposes the inner factory.
    public void Dispose()
    {
    }
}
