using System.Collections.Concurrent;
using System.Net;
using System.Text.Json;
using Membership.Cluster.Tests.ClientProtocol;
using Membership.Cluster.Tests.Replicas;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Xunit;

namespace Membership.Cluster.Tests.Processes;

/// <summary>The sample replica as a process, with a Prometheus endpoint and a collector.</summary>
[Trait("Category", "Slow")]
public sealed class SampleTelemetryTests
{
    [Fact]
    public async Task The_sample_serves_metrics_and_health_and_sends_telemetry()
    {
        await using var collector = await Collector.StartAsync();
        await using var cluster = new ProcessCluster("a");
        var metrics = LoopbackPorts.Take(1)[0];
        await File.WriteAllTextAsync(cluster.TokenFile, ServedGroup.AdminToken);
        cluster.StartAll("scraped", "--bootstrap", "--metrics", $"{metrics}", "--otlp", $"http://{collector.EndPoint}");
        using var http = new HttpClient { BaseAddress = new($"http://{metrics}") };
        await Wait.UntilAcceptedAsync(() => http.GetStringAsync("/health/ready"), e => e is HttpRequestException, "the replica to be ready");
        await cluster.AgreeAsync();
        using (var client = await WireClient.ConnectAsync(cluster.PortsOf("a").Wire, "scraped"))
        {
            var node = await client.RegisterAsync();
            (string, object?)[] network = [("node_id", node.Id), ("name", "scraped"), ("join_rule", "open")];
            Assert.Equal("create_network_ok", TypeOf(await client.AskAsync(WireClient.Admin("create_network", network))));
            Assert.Equal("error", TypeOf(await client.AskAsync(WireClient.Admin("create_network", network))));
        }

        var figures = await http.GetStringAsync("/metrics");
        Assert.Equal(1, ValueOf(figures, "membership_raft_leader", []));
        Assert.Equal(1, ValueOf(figures, "membership_apply_rejections_total", ["membership_code=\"name_taken\""]));
        Assert.Equal(1, ValueOf(figures, "membership_wire_request_duration_seconds_count", ["membership_command=\"create_network\"", "membership_code=\"ok\""]));
        Assert.Equal(1, ValueOf(figures, "membership_events_total", ["membership_event_action=\"network.created\"", "membership_replica_id=\"a\""]));
        Assert.Contains("# TYPE membership_apply_duration_seconds histogram", figures, StringComparison.Ordinal);
        Assert.Contains("le=\"0.00025\"", figures, StringComparison.Ordinal);

        // A browser page of another host may use a name that resolves to this machine.
        foreach (var path in new[] { "/metrics", "/health/live", "/health/ready" })
        {
            using var request = new HttpRequestMessage(HttpMethod.Get, path) { Headers = { Host = "evil.example" } };
            using var refused = await http.SendAsync(request);
            Assert.Equal(HttpStatusCode.MisdirectedRequest, refused.StatusCode);
        }

        using var health = JsonDocument.Parse(await http.GetStringAsync("/health/ready"));
        Assert.Equal("ok", health.RootElement.GetProperty("checks").GetProperty("membership-ready").GetProperty("has_leader").GetString());
        Assert.Equal("Healthy", JsonElement.Parse(await http.GetStringAsync("/health/live")).GetProperty("status").GetString());

        await Wait.UntilAsync(() => collector.BytesOf("/v1/traces") > 0 && collector.BytesOf("/v1/logs") > 0, "traces and logs");

        // Metrics are sent once a minute and when the process ends.
        await cluster.StopAllAsync();
        Assert.True(collector.BytesOf("/v1/metrics") > 0);
    }

    [Theory]
    [InlineData("--metrics", "a.example:9464", "metrics: 'a.example:9464' is not an IP address with a port")]
    [InlineData("--metrics", "9464", "metrics: '9464' is not host:port")]
    [InlineData("--otlp", "collector", "otlp: 'collector' is not a URL such as http://127.0.0.1:4318")]
    [InlineData("--election-ms", "600-300", "ElectionTimeoutMaxMs is 300: set it to more than ElectionTimeoutMinMs, 600.")]
    public async Task Wrong_settings_give_one_line_and_exit_code_64(string setting, string value, string line)
    {
        await using var cluster = new ProcessCluster("a");
        cluster.StartAll("alpha", setting, value);
        Assert.Equal(64, await cluster.ProcessOf("a").Exit.WaitAsync(Wait.Limit));
        Assert.Equal(line, cluster.LogOf("a"));
        Assert.False(Directory.Exists(cluster.DataOf("a")));
    }

    private static string? TypeOf(JsonElement answer) => answer.GetProperty("type").GetString();

    // Reads a value from the Prometheus text format: name{labels} value.
    private static double ValueOf(string figures, string name, string[] labels)
    {
        var line = Assert.Single(
            figures.Split('\n'), line => line.StartsWith(name + "{", StringComparison.Ordinal) && labels.All(label => line.Contains(label, StringComparison.Ordinal)));
        return double.Parse(line.Split("} ")[1].Split(' ')[0], System.Globalization.CultureInfo.InvariantCulture);
    }

    /// <summary>A fake collector that accepts every request and counts its bytes.</summary>
    private sealed class Collector(WebApplication web) : IAsyncDisposable
    {
        private readonly ConcurrentDictionary<string, long> _bytes = [];

        public string EndPoint => new Uri(web.Urls.First()).Authority;

        public static async Task<Collector> StartAsync()
        {
            var builder = WebApplication.CreateEmptyBuilder(new());
            builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
            var collector = new Collector(builder.Build());
            await collector.RunAsync();
            return collector;
        }

        public long BytesOf(string path) => _bytes.GetValueOrDefault(path);

        public ValueTask DisposeAsync() => web.DisposeAsync();

        private Task RunAsync()
        {
            web.Run(async context =>
            {
                using var body = new MemoryStream();
                await context.Request.Body.CopyToAsync(body);
                _bytes.AddOrUpdate(context.Request.Path, body.Length, (_, before) => before + body.Length);
                context.Response.ContentType = "application/x-protobuf";
            });
            return web.StartAsync();
        }
    }
}
