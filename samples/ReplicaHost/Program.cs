// A web service with an embedded replica. ThreeNodeCluster runs three of them.
// To start your own, copy this file into a "dotnet new web" project that references Membership.Web. src/docs/embed/production.md shows the settings.
using System.Text.Json.Serialization;
using Membership;
using Membership.Client;
using Membership.Replication;
using Microsoft.AspNetCore.Mvc;

var builder = WebApplication.CreateBuilder(args);

// Paces new connections, so that a reconnecting fleet cannot delay Raft heartbeats.
builder.WebHost.ConfigureKestrel(kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.UseMembershipLimits()));
builder.Services.AddMembership(builder.Configuration);
builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Add(AppJson.Default));
await using var app = builder.Build();

// Any host can write. The call returns once a majority of the replicas has the change on disk.
app.MapPost("/networks/{name}", async Task<IResult> (string name, HttpContext http) =>
{
    var outcome = await AsCaller(http).CreateNetworkAsync(new() { Name = name });
    return outcome switch
    {
        Done<CreatedNetwork> done => TypedResults.Ok(done.Answer.Network),
        Rejected<CreatedNetwork> { MayRetry: false } => TypedResults.BadRequest($"{outcome}"),
        _ => TypedResults.Problem($"{outcome}", statusCode: StatusCodes.Status503ServiceUnavailable),
    };
});

// Any host can read, and sees every write that was acknowledged before the call.
app.MapGet("/networks/{name}", async Task<IResult> (string name, HttpContext http) =>
{
    var found = await AsCaller(http).FindNetworkAsync(name);
    return found is null ? TypedResults.NotFound() : TypedResults.Ok(found.Network);
}).WithMembershipProblems();

// Machines fetch the cluster id before they enrol, because a restore changes it.
app.MapGet("/cluster-id", (MembershipReplica replica) => replica.Status.ClusterId).AllowAnonymous();
app.MapMembershipEnrolment("/enrol", async machine => TypedResults.Ok((await machine.EnrolAsync()).Node)).AllowAnonymous();

// Both probes still pass when the cluster loses its majority.
app.MapHealthChecks("/health/live", new() { Predicate = check => check.Name == "membership-live" });
app.MapHealthChecks("/health/ready", new() { Predicate = check => !check.Name.StartsWith("membership-", StringComparison.Ordinal) })
    .AddEndpointFilter(async (context, next) =>
    {
        var replica = app.Services.GetRequiredService<MembershipReplica>();
        var status = replica.IsStarted ? replica.Status : null;
        var hasJoined = status is { Role: ReplicaRole.Leader or ReplicaRole.Follower } or { Role: ReplicaRole.Reader, StateAge: not null };
        var isWorking = status is { Divergence: null, DiskPause: null };
        return hasJoined && isWorking ? await next(context) : TypedResults.StatusCode(StatusCodes.Status503ServiceUnavailable);
    });

return await app.RunReplicaAsync();

// IMembership itself acts as a registry admin, so the routes pass on the caller's admin token. Your host can check its own login instead.
static IMembership AsCaller(HttpContext http) => http.RequestServices.GetRequiredService<IMembership>().As(
    http.Request.Headers.Authorization.ToString().Split(' ') is ["Bearer", { Length: > 0 } token]
        ? ClientIdentity.AdminToken(token)
        : ClientIdentity.Anonymous);

// Native AOT can only serialize the types that are listed here.
[JsonSerializable(typeof(NodeId))]
[JsonSerializable(typeof(NetworkId))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(ProblemDetails))]
internal sealed partial class AppJson : JsonSerializerContext;
