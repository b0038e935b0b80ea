using System.Net;
using Membership.Registry.Requests;
using Membership.Registry.Telemetry;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Registry.Admission;

/// <summary>Logs which limit a client has reached, because the response does not name it. It logs once per minute for each limit and source.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class LimitLog(ILogger logger, TimeProvider time)
{
    private readonly LogThrottle _logged = new(LogThrottle.ConnectionPause, time);
    private readonly LogThrottle _overloads = new(LogThrottle.ConnectionPause, time);

    /// <inheritdoc cref="LimitReached"/>
    public void Report(string limit, IPAddress? address)
    {
        if (!logger.IsEnabled(LogLevel.Warning)) return;
        if (_logged.IsDue($"{limit} {Payer.Of(address).Source}")) logger.ClientAtLimit(address ?? (object)"this process", limit);
    }

    /// <summary>Logs that requests of one kind are shed.</summary>
    public void ReportOverload(string requests)
    {
        if (_overloads.IsDue(requests)) logger.SheddingLoad(requests);
    }
}
