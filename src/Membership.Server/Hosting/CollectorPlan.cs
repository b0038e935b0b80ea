using System.Globalization;
using Microsoft.Extensions.Configuration;
using OpenTelemetry.Exporter;

namespace Membership.Server.Hosting;

/// <summary>The collectors that receive metrics, traces and logs by OTLP. The setting <c>otlp</c> has precedence over OpenTelemetry's variables.</summary>
/// <remarks>A platform may set the variables for all its programs. So a wrong address or protocol in them is a warning, and the replica still starts.</remarks>
internal sealed class CollectorPlan
{
    private const string Prefix = "OTEL_";
    private const string Disabled = "OTEL_SDK_DISABLED";
    private const string OfExporter = "OTEL_EXPORTER_OTLP_";

    private readonly Dictionary<string, string?> _variables;
    private readonly SortedSet<string> _problems = new(StringComparer.Ordinal);

    /// <param name="settings">The settings.</param>
    /// <param name="environment">The environment variables.</param>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    public CollectorPlan(IConfiguration settings, IConfiguration environment)
    {
        _variables = environment.AsEnumerable()
            .Where(variable => variable.Key.StartsWith(Prefix, StringComparison.Ordinal) && !string.IsNullOrWhiteSpace(variable.Value))
            .ToDictionary(variable => variable.Key, variable => variable.Value?.Trim());
        var chosen = settings["otlp"] is { } text
            ? ParseUrl(text) ?? throw new FormatException($"otlp: '{text}' is not a URL such as http://127.0.0.1:4318")
            : null;
        Metrics = Find("METRICS", "v1/metrics", chosen);
        Traces = Find("TRACES", "v1/traces", chosen);
        Logs = Find("LOGS", "v1/logs", chosen);
    }

    /// <summary>The collector of metrics; null for none.</summary>
    public Collector? Metrics { get; }

    /// <summary>The collector of traces; null for none.</summary>
    public Collector? Traces { get; }

    /// <summary>The collector of logs; null for none.</summary>
    public Collector? Logs { get; }

    /// <summary>The host and the port of each collector.</summary>
    public IEnumerable<string> Hosts => new[] { Metrics, Traces, Logs }.OfType<Collector>().Select(collector => collector.Url.Authority).Distinct();

    /// <summary>A line for each variable that is ignored.</summary>
    public IEnumerable<string> Problems => _problems;

    /// <summary>Passes the variables on to OpenTelemetry. It stays enabled, because it also serves the setting <c>metrics</c>.</summary>
    public void AddTo(IConfigurationBuilder configuration) => configuration.AddInMemoryCollection(_variables.Where(variable => variable.Key != Disabled));

    private static Uri? ParseUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : null;

    private static Uri Below(Uri url, string path) => new($"{url.AbsoluteUri.TrimEnd('/')}/{path}");

    private Collector? Find(string signal, string path, Uri? chosen)
    {
        if (Has(Disabled, "true") || Has($"{Prefix}{signal}_EXPORTER", "none")) return null;
        var protocol = chosen is null ? ReadProtocol($"{OfExporter}{signal}_PROTOCOL") ?? ReadProtocol($"{OfExporter}PROTOCOL") : null;
        var url = chosen is null ? ReadUrl(signal, protocol == OtlpExportProtocol.Grpc ? "" : path) : Below(chosen, path);
        if (url is null) return null;
        return new(url, protocol ?? OtlpExportProtocol.HttpProtobuf)
        {
            Headers = _variables.GetValueOrDefault($"{OfExporter}{signal}_HEADERS"),
            TimeoutMs = int.TryParse(_variables.GetValueOrDefault($"{OfExporter}{signal}_TIMEOUT"), CultureInfo.InvariantCulture, out var ms) ? ms : null,
        };
    }

    private bool Has(string name, string value) => value.Equals(_variables.GetValueOrDefault(name), StringComparison.OrdinalIgnoreCase);

    // The address for one signal is complete, and the address for all signals is a base.
    private Uri? ReadUrl(string signal, string path) =>
        ReadUrl($"{OfExporter}{signal}_ENDPOINT") ?? (ReadUrl($"{OfExporter}ENDPOINT") is { } common ? Below(common, path) : null);

    private Uri? ReadUrl(string name)
    {
        if (_variables.GetValueOrDefault(name) is not { } text) return null;
        var url = ParseUrl(text);
        if (url is null) _problems.Add($"{name} is ignored, because it is not a URL such as http://127.0.0.1:4318.");
        return url;
    }

    private OtlpExportProtocol? ReadProtocol(string name)
    {
        if (Has(name, "grpc")) return OtlpExportProtocol.Grpc;
        if (Has(name, "http/protobuf")) return OtlpExportProtocol.HttpProtobuf;
        if (_variables.ContainsKey(name)) _problems.Add($"{name} is ignored, because it is neither http/protobuf nor grpc.");
        return null;
    }
}

/// <summary>The destination of metrics, of traces or of logs.</summary>
/// <param name="Url">The whole address.</param>
/// <param name="Protocol">The protocol.</param>
internal sealed record Collector(Uri Url, OtlpExportProtocol Protocol)
{
    /// <summary>The headers for this signal; null for those of all signals.</summary>
    public string? Headers { get; init; }

    /// <summary>The timeout for this signal; null for that of all signals.</summary>
    public int? TimeoutMs { get; init; }

    public void ApplyTo(OtlpExporterOptions options)
    {
        options.Protocol = Protocol;
        options.Endpoint = Url;
        options.Headers = Headers ?? options.Headers;
        if (TimeoutMs is > 0 and { } ms) options.TimeoutMilliseconds = ms;
    }
}
