using System.Collections.Concurrent;
using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Security.Cryptography;
using System.Text.Json.Nodes;
using Grpc.Net.Client;
using HostPackages;
using Membership;
using Membership.Client;
using Membership.Replication.Telemetry;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.SignalR.Client;
using Microsoft.EntityFrameworkCore;
using Microsoft.Extensions.Caching.Hybrid;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;
using OpenTelemetry.Exporter;
using OpenTelemetry.Metrics;
using OpenTelemetry.Trace;
using Serilog;
using Yarp.ReverseProxy.Configuration;

// Embeds a replica beside popular packages, and calls each of them, because a version conflict often shows only in the first call.
// Takes the path of the agent, and writes to the current folder.
using var redis = new Redis();
var signingKey = new SymmetricSecurityKey(RandomNumberGenerator.GetBytes(32));
var exports = new ConcurrentQueue<(string Signal, string Body)>();

// A second server is both the OTLP collector and the proxy's destination.
await using var backend = WebApplication.Create(["--urls=http://127.0.0.1:0", "--Logging:LogLevel:Default=Warning"]);
backend.MapPost("/v1/{signal}", async (string signal, Stream body) => exports.Enqueue((signal, await new StreamReader(body).ReadToEndAsync())));
backend.MapGet("/proxied", () => "hello");
await backend.StartAsync();

var builder = WebApplication.CreateBuilder(["--environment=Development"]);
builder.WebHost.ConfigureKestrel(kestrel =>
{
    kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseMembershipLimits());
    kestrel.Listen(IPAddress.Loopback, 0, listen => listen.UseMembershipLimits().Protocols = HttpProtocols.Http2);
});
builder.AddDevelopmentMembership();
builder.Services.AddAuthorization().AddAuthentication("Bearer")
    .AddNodeSignatures(options => options.Hosts.Add("127.0.0.1"))
    .AddJwtBearer(options => options.TokenValidationParameters = new() { ValidIssuer = "host", ValidAudience = "host", IssuerSigningKey = signingKey });
builder.Services.AddSignalR().AddMessagePackProtocol().AddStackExchangeRedis(redis.Address);
builder.Services.AddGrpc();
builder.Services.AddDbContext<Notebook>(options => options.UseSqlite("Data Source=notes.db"));
builder.Services.AddReverseProxy().LoadFromMemory(
    [new() { RouteId = "proxied", ClusterId = "backend", Match = new() { Path = "/proxied" } }],
    [
        new()
        {
            ClusterId = "backend",
            Destinations = new Dictionary<string, DestinationConfig> { ["only"] = new() { Address = backend.Urls.Single() } },
            SessionAffinity = new() { Enabled = true, AffinityKeyName = "affinity" },
        },
    ]);
builder.Services.AddHttpClient("resilient").AddStandardResilienceHandler(options => options.Retry.Delay = TimeSpan.Zero);
builder.Services.AddStackExchangeRedisCache(options => options.Configuration = redis.Address).AddHybridCache();
builder.Services.AddOpenApi();
builder.Services.AddSerilog(log => log
    .WriteTo.File("host.log", outputTemplate: "{SourceContext}{NewLine}", formatProvider: CultureInfo.InvariantCulture)
    .WriteTo.Console(Serilog.Events.LogEventLevel.Error, formatProvider: CultureInfo.InvariantCulture));
builder.Services.AddOpenTelemetry()
    .WithTracing(traces => traces.AddSource(MembershipTelemetry.Name).AddAspNetCoreInstrumentation().AddOtlpExporter(ExportTo("traces")))
    .WithMetrics(metrics => metrics.AddMeter(MembershipTelemetry.Name).AddAspNetCoreInstrumentation().AddOtlpExporter(ExportTo("metrics")));

await using var app = builder.Build();
var attempts = 0;
app.MapMembershipApi();
app.MapMembershipMachines();
app.MapHub<EchoHub>("/hub");
app.MapGrpcService<EchoService>();
app.MapReverseProxy();
app.MapOpenApi();
app.MapGet("/flaky", () => ++attempts == 1 ? Results.StatusCode(503) : Results.Text("hello"));
app.MapGet("/private", () => "hello").RequireAuthorization();
await app.StartAsync();

var address = new Uri(app.Urls.First());
var membership = app.Services.GetRequiredService<IMembership>();
var network = (await membership.CreateNetworkAsync(new() { Name = "fleet" })).Require().Network;
var joinKey = (await membership.CreateJoinKeyAsync(network, new() { Enrols = true, Uses = 2 })).Require().Key;
using var http = new HttpClient { BaseAddress = address };
var failures = 0;

await CheckAsync("Membership", async () =>
{
    await using var machine = new MachineClient("machine", new() { Hosts = [address], JoinKey = joinKey });
    var state = await machine.ReadChangesAsync().FirstAsync(state => state.IsCurrent);
    return (await membership.GetMemberRoleAsync(network, state.Node!.Value)).Require().Role == Role.Member;
});
await CheckAsync("SignalR with the Redis backplane", () => BroadcastAsync(new HubConnectionBuilder()));
await CheckAsync("SignalR with the MessagePack protocol", () => BroadcastAsync(new HubConnectionBuilder().AddMessagePackProtocol()));
await CheckAsync("agent", async () =>
{
    using var agent = Process.Start(args[0], [$"{address}", joinKey]);
    await agent.WaitForExitAsync();
    return agent.ExitCode == 0;
});
await CheckAsync("gRPC", async () =>
{
    using var channel = GrpcChannel.ForAddress(app.Urls.Last());
    return (await new Echo.EchoClient(channel).SayAsync(new() { Text = "hello" })).Text == "hello";
});
await CheckAsync("EF Core", async () =>
{
    await using var scope = app.Services.CreateAsyncScope();
    var notebook = scope.ServiceProvider.GetRequiredService<Notebook>();
    await notebook.Database.EnsureCreatedAsync();
    notebook.Add(new Note(1, "hello"));
    await notebook.SaveChangesAsync();
    return await notebook.Notes.AnyAsync(note => note.Text == "hello");
});
await CheckAsync("YARP", async () =>
{
    // The affinity cookie is computed with System.IO.Hashing, whose major version Membership raises.
    using var response = await http.GetAsync("proxied");
    return response.Headers.Contains("Set-Cookie") && await response.Content.ReadAsStringAsync() == "hello";
});
await CheckAsync("HTTP resilience", async () =>
    await app.Services.GetRequiredService<IHttpClientFactory>().CreateClient("resilient").GetStringAsync(new Uri(address, "flaky")) == "hello");
await CheckAsync("HybridCache", async () =>
{
    var (cache, inRedis) = (app.Services.GetRequiredService<HybridCache>(), new HybridCacheEntryOptions { Flags = HybridCacheEntryFlags.DisableLocalCache });
    await cache.SetAsync("note", "hello", inRedis);
    return await cache.GetOrCreateAsync("note", _ => ValueTask.FromResult("missing"), inRedis) == "hello";
});
await CheckAsync("OpenAPI", async () => JsonNode.Parse(await http.GetStringAsync("openapi/v1.json"))?["paths"]?["/private"] is not null);
await CheckAsync("JWT bearer", async () =>
{
    var token = new SecurityTokenDescriptor { Issuer = "host", Audience = "host", SigningCredentials = new(signingKey, SecurityAlgorithms.HmacSha256) };
    using var user = new HttpClient { BaseAddress = address };
    user.DefaultRequestHeaders.Authorization = new("Bearer", new JsonWebTokenHandler().CreateToken(token));
    using var anonymous = await http.GetAsync("private");
    return anonymous.StatusCode == HttpStatusCode.Unauthorized && await user.GetStringAsync("private") == "hello";
});
await CheckAsync("OpenTelemetry traces", async () =>
    app.Services.GetRequiredService<TracerProvider>().ForceFlush() && HasExported("traces", "membership.propose"));
await CheckAsync("OpenTelemetry metrics", async () =>
    app.Services.GetRequiredService<MeterProvider>().ForceFlush() && HasExported("metrics", "membership.apply.duration"));
await CheckAsync("Serilog", async () => (await File.ReadAllTextAsync("host.log")).Contains("Membership.Replication", StringComparison.Ordinal));

await app.StopAsync();
return failures == 0 ? 0 : 1;

async Task CheckAsync(string name, Func<Task<bool>> works)
{
    try
    {
        if (!await works().WaitAsync(TimeSpan.FromSeconds(60))) throw new InvalidOperationException("The result is wrong.");
        Console.WriteLine($"ok      {name}");
    }
    catch (Exception e)
    {
        failures++;
        Console.WriteLine($"FAILED  {name}: {e}");
    }
}

async Task<bool> BroadcastAsync(IHubConnectionBuilder client)
{
    await using var hub = client.WithUrl(new Uri(address, "hub")).Build();
    var news = new TaskCompletionSource<string>(TaskCreationOptions.RunContinuationsAsynchronously);
    hub.On<string>("news", news.SetResult);
    await hub.StartAsync();
    await hub.InvokeAsync(nameof(EchoHub.Broadcast), "hello");
    return await news.Task == "hello";
}

Action<OtlpExporterOptions> ExportTo(string signal) =>
    options => (options.Endpoint, options.Protocol) = (new($"{backend.Urls.Single()}/v1/{signal}"), OtlpExportProtocol.HttpProtobuf);

// Protobuf stores strings as UTF-8, so a name is visible without decoding the message.
bool HasExported(string signal, string name) => exports.Any(export => export.Signal == signal && export.Body.Contains(name, StringComparison.Ordinal));
