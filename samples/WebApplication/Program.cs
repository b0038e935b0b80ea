using System.Net;
using Membership.Protocol.Json;
using Membership.Replication.Telemetry;
using Microsoft.AspNetCore.HttpOverrides;
using OpenTelemetry.Metrics;
using SmallRegistry;

var builder = WebApplication.CreateBuilder(args);

// Paces new connections, so that a reconnecting fleet cannot delay Raft heartbeats.
builder.WebHost.ConfigureKestrel(kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.UseMembershipLimits()));
builder.Services.AddMembership(builder.Configuration);
builder.Services.AddMembershipSubscription<Webhook>("webhook");
builder.Services.AddMembershipLeaderJob<Cleanup>("cleanup");
builder.Services.AddAuthentication().AddNodeSignatures(options =>
{
    // Native AOT cannot bind the whole object, which inherits a TimeProvider.
    var settings = builder.Configuration.GetSection("Signatures");
    settings.GetSection(nameof(options.Hosts)).Bind(options.Hosts);
    options.BodyBytesMax = settings.GetValue(nameof(options.BodyBytesMax), options.BodyBytesMax);
    options.AllowReplayedReads = settings.GetValue(nameof(options.AllowReplayedReads), options.AllowReplayedReads);
});
builder.Services.AddHttpClient();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter(MembershipTelemetry.Name).AddPrometheusExporter());
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.TypeInfoResolverChain.Add(AppJson.Default);
    json.SerializerOptions.Converters.Add(new MembershipJsonConverter());
    json.SerializerOptions.RespectNullableAnnotations = json.SerializerOptions.RespectRequiredConstructorParameters = true;
});

await using var app = builder.Build();
if (app.Configuration["Proxy"] is { } proxy)
    app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All, KnownProxies = { IPAddress.Parse(proxy) } });
app.UseAuthentication();
app.UseAuthorization();
app.MapHealthChecks("/health");
app.MapPrometheusScrapingEndpoint("/metrics");
app.MapMembershipPage();
app.MapMembershipApi();

// The routes call Require, which throws for a rejection. This convention turns the exception into problem details.
var routes = app.MapGroup("/").WithMembershipProblems();

// These routes act as a registry admin, so only an operator may call them.
var operators = routes.MapGroup("/").AddEndpointFilter(Operators.RequireTokenAsync);
operators.MapPost("/hosts", Hosts.RegisterAsync);
operators.MapPost("/teams", Teams.CreateAsync);
operators.MapReplicaRoutes();

// A node shows its secret at these routes.
routes.MapPut("/me/address", Hosts.ReportAsync);
routes.MapGet("/peers/{name}", Hosts.ResolveAsync);

// A machine signs its requests at these routes.
routes.MapWireGuard();

// Stands in for the receiver of the webhook.
app.MapPost("/received", async (HttpRequest request) => Console.WriteLine($"received {await new StreamReader(request.Body).ReadToEndAsync()}"));

return await app.RunReplicaAsync();
