using System.Net;
using Membership.Registry.Admission;
using Membership.Replication.Telemetry;
using Membership.Server.Settings;
using Membership.Server.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;

namespace Membership.Server.Hosting;

/// <summary>The destinations of metrics, traces and logs besides the console.</summary>
/// <param name="Replica">The name of the replica at the collector.</param>
/// <param name="Metrics">The address for Prometheus and health checks; null for none. It requires no credential.</param>
/// <param name="Collectors">The receivers of OTLP.</param>
internal sealed record TelemetryPlan(string Replica, IPEndPoint? Metrics, CollectorPlan Collectors)
{
    // Probes and scrapers need few connections. They do not share the limits of clients, because a probe must succeed while clients overload the replica.
    private const int ConnectionsMax = 64;

    /// <summary>Creates the plan from the settings.</summary>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    public static TelemetryPlan Make(IConfiguration settings) => new(
        ReplicaSettings.Require(settings, "id"), ReadMetrics(settings), new(settings, new ConfigurationBuilder().AddEnvironmentVariables().Build()));

    /// <summary>Adds the services that collect and send telemetry.</summary>
    public void AddTo(IServiceCollection services)
    {
        if (Metrics is null && !Collectors.Hosts.Any()) return;
        var telemetry = services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.AddService("membership", serviceInstanceId: Replica).AddEnvironmentVariableDetector())
            .WithMetrics(metrics =>
            {
                metrics.AddMeter(MembershipTelemetry.Name);
                if (Metrics is not null) metrics.AddPrometheusExporter();
            });
        if (Collectors.Traces is not null) telemetry.WithTracing(traces => traces.AddSource(MembershipTelemetry.Name));
        Collectors.AddTo(telemetry);
    }

    /// <summary>Opens the port for Prometheus and for health checks.</summary>
    /// <remarks>The oldest connection always makes room for a new one, so that idle connections cannot keep a probe out.</remarks>
    public void Listen(KestrelServerOptions kestrel) => kestrel.Listen(Metrics!, listen => listen.UseLimits(new(() => new SourceLimits(
        new() { EndPoint = Metrics!, ConnectionsMax = ConnectionsMax, ConnectionsPerSourceMax = ConnectionsMax / 2, StallTimeout = TimeSpan.Zero }))));

    /// <summary>Maps the endpoints for Prometheus and for health checks.</summary>
    public void Map(WebApplication web)
    {
        // Other machines call the replica by names that it does not know.
        if (IPAddress.IsLoopback(Metrics!.Address)) web.Use(HostCheck.AdmitAsync);
        web.MapPrometheusScrapingEndpoint("/metrics");
        web.MapHealthChecks("/health/live", Having(MembershipReplicaHealthChecks.LiveTag));
        web.MapHealthChecks("/health/ready", Having(MembershipReplicaHealthChecks.ReadyTag));
    }

    private static HealthCheckOptions Having(string tag) => new() { Predicate = check => check.Tags.Contains(tag), ResponseWriter = HealthAnswer.WriteAsync };

    private static IPEndPoint? ReadMetrics(IConfiguration settings) => settings["metrics"] is { } text ? ReplicaSettings.ParseListen("metrics", text) : null;
}
