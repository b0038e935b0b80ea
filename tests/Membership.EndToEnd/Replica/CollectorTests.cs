using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Text;
using Membership.Server.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Membership.EndToEnd.Replica;

/// <summary>The setting <c>otlp</c> and OpenTelemetry's variables.</summary>
public sealed class CollectorTests
{
    private const string Otlp = "OTEL_EXPORTER_OTLP_";

    [Theory]
    [InlineData(null, "", null, 0)]
    [InlineData("http://a:1/x", "", "HttpProtobuf http://a:1/x/v1/logs", 0)]
    [InlineData("http://a:1", $"{Otlp}ENDPOINT=http://b:2 {Otlp}PROTOCOL=grpc", "HttpProtobuf http://a:1/v1/logs", 0)]
    [InlineData(null, $"{Otlp}ENDPOINT=http://b:2/", "HttpProtobuf http://b:2/v1/logs", 0)]
    [InlineData(null, $"{Otlp}ENDPOINT=http://b:2 {Otlp}PROTOCOL=grpc", "Grpc http://b:2/", 0)]
    [InlineData(null, $"{Otlp}ENDPOINT=http://b:2 {Otlp}LOGS_ENDPOINT=http://c:3/in", "HttpProtobuf http://c:3/in", 0)]
    [InlineData(null, $"{Otlp}TRACES_ENDPOINT=http://c:3/in", null, 0)]
    [InlineData(null, $"{Otlp}ENDPOINT=b:2", null, 1)]
    [InlineData(null, $"{Otlp}ENDPOINT=http://b:2 {Otlp}PROTOCOL=http/json", "HttpProtobuf http://b:2/v1/logs", 1)]
    [InlineData("http://a:1", "OTEL_LOGS_EXPORTER=none", null, 0)]
    [InlineData("http://a:1", "OTEL_SDK_DISABLED=true", null, 0)]
    public void The_setting_and_then_the_variables_choose_the_collector(string? setting, string variables, string? expected, int problems)
    {
        var plan = PlanOf(setting, variables);
        Assert.Equal(expected, plan.Logs is { } logs ? $"{logs.Protocol} {logs.Url}" : null);
        Assert.Equal(problems, plan.Problems.Count());
    }

    [Theory]
    [InlineData($"{Otlp}HEADERS=key:secret", "")]
    [InlineData($"{Otlp}HEADERS=key:secret==", "")]
    [InlineData($"{Otlp}TIMEOUT=0", "")]
    [InlineData($"{Otlp}CERTIFICATE=secret.pem", "")]
    [InlineData($"{Otlp}CLIENT_CERTIFICATE=secret.pem", "")]
    [InlineData($"{Otlp}LOGS_HEADERS=secret", "metrics traces")]
    [InlineData("OTEL_DOTNET_EXPERIMENTAL_OTLP_RETRY=secret", "")]
    [InlineData("OTEL_BSP_SCHEDULE_DELAY=-5", "metrics traces logs")]
    [InlineData("OTEL_METRIC_EXPORT_INTERVAL=0", "traces logs")]
    [InlineData("OTEL_METRIC_EXPORT_INTERVAL=5s", "metrics traces logs")]
    [InlineData("OTEL_TRACES_SAMPLER=secret", "metrics traces logs")]
    [InlineData("OTEL_LOGS_EXPORTER=console", "metrics traces logs")]
    [InlineData($"{Otlp}TIMEOUT=10s", "metrics traces logs")]
    [InlineData($"{Otlp}LOGS_TIMEOUT=0", "metrics traces logs")]
    public void An_invalid_variable_is_named_and_disables_only_the_exporters_that_it_breaks(string variable, string remaining)
    {
        var plan = PlanOf("https://127.0.0.1:1", $"OTEL_SERVICE_NAME=valid {variable}");

        Assert.Equal(remaining, string.Join(' ', new[] { plan.Metrics, plan.Traces, plan.Logs }.OfType<Collector>().Select(to => to.Url.Segments[^1])));
        Assert.NotEmpty(plan.Problems);
        Assert.All(plan.Problems, problem => Assert.Contains(variable.Split('=')[0], problem, StringComparison.Ordinal));
        Assert.All(plan.Problems, problem => Assert.DoesNotMatch("secret|OTEL_SERVICE_NAME", problem));
    }

    [Theory]
    [InlineData("http/protobuf")]
    [InlineData("GRPC")]
    public void Valid_variables_are_accepted_without_contacting_the_collector(string protocol)
    {
        using var collector = new TcpListener(IPAddress.Loopback, 0);
        collector.Start();

        var plan = PlanOf(null, $"{Otlp}ENDPOINT=http://{collector.LocalEndpoint} {Otlp}PROTOCOL={protocol} {Otlp}HEADERS=Authorization=Basic%20eA==,b=2%2C3");

        Assert.Empty(plan.Problems);
        Assert.NotNull(plan.Metrics);
        Assert.False(collector.Pending());
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task The_collector_gets_the_headers_and_the_names_in_the_variables_although_one_exporter_cannot_start()
    {
        var received = new ConcurrentDictionary<string, string>();
        var builder = WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false", "--urls=http://127.0.0.1:0"]);
        builder.Logging.ClearProviders();
        await using var collector = builder.Build();
        collector.MapPost("/v1/{signal}", async (string signal, HttpRequest request) =>
        {
            using var body = new StreamReader(request.Body, Encoding.Latin1);
            received[signal] = $"{request.Headers["api-key"]} {await body.ReadToEndAsync()}";
        });
        await collector.StartAsync();
        var variables = new Dictionary<string, string>
        {
            [$"{Otlp}ENDPOINT"] = collector.Urls.Single(),
            [$"{Otlp}HEADERS"] = "api-key=common",
            [$"{Otlp}LOGS_HEADERS"] = "api-key=own",
            [$"{Otlp}TRACES_HEADERS"] = "api-key:malformed",
            ["OTEL_SERVICE_NAME"] = "renamed-service",
            ["OTEL_METRIC_EXPORT_INTERVAL"] = "200",
            ["OTEL_BLRP_SCHEDULE_DELAY"] = "200",
        };
        await using var cluster = new ProcessCluster("a") { Launcher = launch => (launch with { Variables = variables }).Run(ProcessCluster.Server) };
        cluster.StartAll("ops", "--bootstrap");

        await Wait.UntilAsync(() => received.ContainsKey("metrics") && received.ContainsKey("logs"), "metrics and logs");

        Assert.StartsWith("common ", received["metrics"], StringComparison.Ordinal);
        Assert.StartsWith("own ", received["logs"], StringComparison.Ordinal);
        Assert.Contains("renamed-service", received["metrics"], StringComparison.Ordinal);
        await cluster.LoggedAsync("a", $"{Otlp}TRACES_HEADERS");
        await cluster.LoggedAsync("a", " is up");
        Assert.DoesNotContain("api-key", cluster.LogOf("a"), StringComparison.Ordinal);
    }

    private static CollectorPlan PlanOf(string? setting, string variables)
    {
        var environment = variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(variable => variable.Split('=', 2));
        return new(
            new ConfigurationBuilder().AddInMemoryCollection([new("otlp", setting)]).Build(),
            new ConfigurationBuilder().AddInMemoryCollection(environment.Select(pair => KeyValuePair.Create(pair[0], (string?)pair[1]))).Build());
    }
}
