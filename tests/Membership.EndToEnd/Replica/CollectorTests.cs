using System.Collections.Concurrent;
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
        var environment = variables.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(variable => variable.Split('='));
        var plan = new CollectorPlan(
            new ConfigurationBuilder().AddInMemoryCollection([new("otlp", setting)]).Build(),
            new ConfigurationBuilder().AddInMemoryCollection(environment.Select(pair => KeyValuePair.Create(pair[0], (string?)pair[1]))).Build());
        Assert.Equal(expected, plan.Logs is { } logs ? $"{logs.Protocol} {logs.Url}" : null);
        Assert.Equal(problems, plan.Problems.Count());
    }

    [Trait("Category", "Slow")]
    [Fact]
    public async Task The_collector_gets_the_headers_and_the_names_in_the_variables()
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
    }
}
