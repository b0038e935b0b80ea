using System.Collections.Concurrent;
using System.Diagnostics.Tracing;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry.Exporter;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;

namespace Membership.Server.Hosting;

/// <summary>Validates OpenTelemetry's variables by building a throwaway exporter, which never contacts the collector.</summary>
/// <remarks>Only variable names leave this class, because the SDK's messages can quote secrets such as header values.</remarks>
internal static class ExporterProbe
{
    /// <summary>Returns the variables that the SDK ignores, and those that make it throw. The second list is null if the exporter starts.</summary>
    public static (string[] Ignored, string[]? Fatal) Run(Collector collector, Dictionary<string, string?> variables)
    {
        using var warnings = new SdkWarnings();
        var error = TryBuild(collector, variables);
        string[] ignored = [.. variables.Keys.Intersect(warnings.Words)];
        if (error is null) return (ignored, null);

        // The SDK's exceptions do not name the variable, so this drops each variable that is not needed to reproduce the error.
        var suspects = variables;
        foreach (var name in variables.Keys.Order(StringComparer.Ordinal))
        {
            var others = suspects.Where(variable => variable.Key != name).ToDictionary();
            if (TryBuild(collector, others) == error) suspects = others;
        }

        return (ignored, [.. suspects.Keys]);
    }

    private static string? TryBuild(Collector collector, Dictionary<string, string?> variables)
    {
        try
        {
            var services = new ServiceCollection().AddSingleton<IConfiguration>(new ConfigurationBuilder().AddInMemoryCollection(variables).Build());
            collector.AddTo(services.AddOpenTelemetry(), variables);
            services.PostConfigure<OtlpExporterOptions>(Disconnect);
            using var provider = services.BuildServiceProvider();
            _ = provider.GetService<MeterProvider>();
            _ = provider.GetService<TracerProvider>();
            _ = provider.GetService<LoggerProvider>();
            return null;
        }
        catch (Exception e)
        {
            return e.Message;
        }
    }

    // The metrics exporter sends a request when it is disposed, so a hanging collector would delay startup. A disposed client fails that request at once.
    // The real factory still runs, because it loads the certificates and applies the timeout.
    private static void Disconnect(OtlpExporterOptions options)
    {
        var create = options.HttpClientFactory;
        options.HttpClientFactory = () =>
        {
            CheckHeaderNames(options.Headers ?? "");
            var client = create();
            client.Dispose();
            return client;
        };
    }

    // The SDK accepts "Authorization: Basic eA==" because it contains an equals sign, and then silently fails every request.
    private static void CheckHeaderNames(string headers)
    {
        using var request = new HttpRequestMessage();
        foreach (var header in Uri.UnescapeDataString(headers).Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries))
        {
            if (!request.Headers.TryAddWithoutValidation(header.Split('=')[0].Trim(), "")) throw new FormatException("A header name is invalid.");
        }
    }

    // When the SDK cannot parse a value, it uses the default and reports the variable only to its event source.
    private sealed class SdkWarnings : EventListener
    {
        public ConcurrentQueue<string> Words { get; } = [];

        protected override void OnEventSourceCreated(EventSource eventSource)
        {
            if (eventSource.Name.StartsWith("OpenTelemetry-", StringComparison.Ordinal)) EnableEvents(eventSource, EventLevel.Warning);
        }

        protected override void OnEventWritten(EventWrittenEventArgs eventData)
        {
            foreach (var word in $"{eventData.Message} {eventData.Payload?.FirstOrDefault()}".Split(' ')) Words.Enqueue(word);
        }
    }
}
