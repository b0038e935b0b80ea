using OpenTelemetry;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Membership.Server.Hosting;

/// <summary>The destination of metrics, of traces or of logs.</summary>
/// <param name="Signal">The signal, as spelled in variable names.</param>
/// <param name="Url">The whole address.</param>
/// <param name="Protocol">The protocol.</param>
/// <param name="TimeoutMs">The timeout for this signal; null for that of all signals.</param>
internal sealed record Collector(string Signal, Uri Url, OtlpExportProtocol Protocol, int? TimeoutMs)
{
    public const string VariablePrefix = "OTEL_EXPORTER_OTLP_";
    public const string Metrics = "METRICS";
    public const string Traces = "TRACES";
    public const string Logs = "LOGS";

    /// <summary>Adds the exporter for this signal.</summary>
    public void AddTo(OpenTelemetryBuilder telemetry, IReadOnlyDictionary<string, string?> variables)
    {
        _ = Signal switch
        {
            Metrics => telemetry.WithMetrics(metrics => metrics.AddOtlpExporter(Configure)),
            Traces => telemetry.WithTracing(traces => traces.AddOtlpExporter(Configure)),
            _ => telemetry.WithLogging(logs => logs.AddOtlpExporter(Configure)),
        };

        void Configure(OtlpExporterOptions options)
        {
            options.Protocol = Protocol;
            options.Endpoint = Url;
            options.Headers = variables.GetValueOrDefault($"{VariablePrefix}{Signal}_HEADERS") ?? options.Headers;
            if (TimeoutMs is { } ms) options.TimeoutMilliseconds = ms;
        }
    }
}
