using Membership;
using Membership.Client;
using Membership.Protocol.Json;
using Membership.Replication.Telemetry;
using Membership.Web;
using OpenTelemetry.Metrics;
using SmallRegistry;
using Results = Microsoft.AspNetCore.Http.Results;

var builder = WebApplication.CreateBuilder(args);
builder.Services.AddMembership(builder.Configuration);
builder.Services.AddMembershipSubscription<Webhook>("webhook");
builder.Services.AddMembershipLeaderJob<Cleanup>("cleanup");
builder.Services.AddHttpClient();
builder.Services.AddOpenTelemetry().WithMetrics(metrics => metrics.AddMeter(MembershipTelemetry.Name).AddPrometheusExporter());
builder.Services.ConfigureHttpJsonOptions(json =>
{
    json.SerializerOptions.Converters.Add(new MembershipJsonConverter());
    json.SerializerOptions.RespectNullableAnnotations = json.SerializerOptions.RespectRequiredConstructorParameters = true;
});

await using var app = builder.Build();
app.MapHealthChecks("/health");
app.MapPrometheusScrapingEndpoint("/metrics");
app.MapMembershipPage();
app.MapMembershipApi();

// The routes call Require, which throws for a rejection. This filter turns the exception into an answer.
var routes = app.MapGroup("/").AddEndpointFilter(async (context, next) =>
{
    try
    {
        return await next(context);
    }
    catch (MembershipRequestException e)
    {
        return Results.Json(new { code = e.CodeName, e.Step }, statusCode: e.Code.ToHttpStatus());
    }
});

// These routes have no login. They are safe here, because the application listens only on loopback, and AllowedHosts refuses pages of other hosts.
// An application that others can reach must authenticate its operators first.
routes.MapPost("/hosts", Hosts.RegisterAsync);
routes.MapPost("/teams", Teams.CreateAsync);
routes.MapReplicaRoutes();

// A node shows its secret at these routes.
routes.MapPut("/me/address", Hosts.ReportAsync);
routes.MapGet("/peers/{name}", Hosts.ResolveAsync);

// Stands in for the receiver of the webhook.
app.MapPost("/received", async (HttpRequest request) => Console.WriteLine($"received {await new StreamReader(request.Body).ReadToEndAsync()}"));

return await app.RunReplicaAsync();
