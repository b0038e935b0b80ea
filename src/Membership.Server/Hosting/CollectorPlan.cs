using System.Globalization;
using Microsoft.Extensions.Configuration;
using OpenTelemetry;
using OpenTelemetry.Exporter;

namespace Membership.Server.Hosting;

/// <summary>The collectors that receive metrics, traces and logs by OTLP. The setting <c>otlp</c> has precedence over OpenTelemetry's variables.</summary>
/// <remarks>A platform may set the variables for all its programs. So an invalid value is a warning, and the replica still starts.</remarks>
internal sealed class CollectorPlan
{
    private const string Prefix = "OTEL_";
    private const string Disabled = "OTEL_SDK_DISABLED";
    private const string OfExporter = Collector.VariablePrefix;

    private readonly Dictionary<string, string?> _variables;
    private readonly SortedDictionary<string, string> _problems = new(StringComparer.Ordinal);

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
        Metrics = Find(Collector.Metrics, "v1/metrics", chosen);
        Traces = Find(Collector.Traces, "v1/traces", chosen);
        Logs = Find(Collector.Logs, "v1/logs", chosen);
    }

    /// <summary>The collector of metrics; null for none.</summary>
    public Collector? Metrics { get; }

    /// <summary>The collector of traces; null for none.</summary>
    public Collector? Traces { get; }

    /// <summary>The collector of logs; null for none.</summary>
    public Collector? Logs { get; }

    /// <summary>The host and the port of each collector.</summary>
    public IEnumerable<string> Hosts => All.Select(collector => collector.Url.Authority).Distinct();

    /// <summary>A line for each variable that is ignored and each exporter that is disabled.</summary>
    public IEnumerable<string> Problems => _problems.Values;

    private IEnumerable<Collector> All => new[] { Metrics, Traces, Logs }.OfType<Collector>();

    /// <summary>Passes the variables on to OpenTelemetry. It stays enabled, because it also serves the setting <c>metrics</c>.</summary>
    public void AddTo(IConfigurationBuilder configuration) => configuration.AddInMemoryCollection(_variables.Where(variable => variable.Key != Disabled));

    /// <summary>Adds an exporter for each collector.</summary>
    public void AddTo(OpenTelemetryBuilder telemetry)
    {
        foreach (var collector in All) collector.AddTo(telemetry, _variables);
    }

    private static Uri? ParseUrl(string text) => Uri.TryCreate(text, UriKind.Absolute, out var url) && url.Scheme is "http" or "https" ? url : null;

    private static Uri Below(Uri url, string path) => new($"{url.AbsoluteUri.TrimEnd('/')}/{path}");

    private Collector? Find(string signal, string path, Uri? chosen)
    {
        var exporter = $"{Prefix}{signal}_EXPORTER";
        if (Has(Disabled, "true") || Has(exporter, "none")) return null;
        var protocol = chosen is null ? ReadProtocol($"{OfExporter}{signal}_PROTOCOL") ?? ReadProtocol($"{OfExporter}PROTOCOL") : null;
        var url = chosen is null ? ReadUrl(signal, protocol == OtlpExportProtocol.Grpc ? "" : path) : Below(chosen, path);
        if (url is null) return null;
        if (_variables.ContainsKey(exporter) && !Has(exporter, "otlp")) Ignore(exporter, "it is neither otlp nor none");
        var collector = new Collector(signal, url, protocol ?? OtlpExportProtocol.HttpProtobuf, ReadTimeout($"{OfExporter}{signal}_TIMEOUT"));
        return CanExport(collector) ? collector : null;
    }

    // The exporter is disabled rather than run without the variable, which may hold its credentials or its trusted certificate.
    private bool CanExport(Collector collector)
    {
        if (_variables.Count == 0) return true;
        var (ignored, fatal) = ExporterProbe.Run(collector, _variables);

        // The protocol comes from ReadProtocol, which accepts more spellings than the SDK.
        foreach (var name in ignored.Where(name => !name.EndsWith("_PROTOCOL", StringComparison.Ordinal))) Ignore(name, "its value is invalid");
        if (fatal is null) return true;
        var names = string.Join(" and ", fatal.DefaultIfEmpty($"the {Prefix}* variables"));
        _problems[collector.Signal] = $"OTLP export of {collector.Signal.ToLowerInvariant()} is disabled, because the exporter cannot start. Check {names}.";
        return false;
    }

    private void Ignore(string name, string reason) => _problems.TryAdd(name, $"{name} is ignored, because {reason}.");

    private int? ReadTimeout(string name)
    {
        if (_variables.GetValueOrDefault(name) is not { } text) return null;
        if (int.TryParse(text, CultureInfo.InvariantCulture, out var ms) && ms > 0) return ms;
        Ignore(name, "it is not a positive number of milliseconds");
        return null;
    }

    private bool Has(string name, string value) => value.Equals(_variables.GetValueOrDefault(name), StringComparison.OrdinalIgnoreCase);

    // The address for one signal is complete, and the address for all signals is a base.
    private Uri? ReadUrl(string signal, string path) =>
        ReadUrl($"{OfExporter}{signal}_ENDPOINT") ?? (ReadUrl($"{OfExporter}ENDPOINT") is { } common ? Below(common, path) : null);

    private Uri? ReadUrl(string name)
    {
        if (_variables.GetValueOrDefault(name) is not { } text) return null;
        var url = ParseUrl(text);
        if (url is null) Ignore(name, "it is not a URL such as http://127.0.0.1:4318");
        return url;
    }

    private OtlpExportProtocol? ReadProtocol(string name)
    {
        if (Has(name, "grpc")) return OtlpExportProtocol.Grpc;
        if (Has(name, "http/protobuf")) return OtlpExportProtocol.HttpProtobuf;
        if (_variables.ContainsKey(name)) Ignore(name, "it is neither http/protobuf nor grpc");
        return null;
    }
}
