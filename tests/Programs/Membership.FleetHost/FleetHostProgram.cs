using System.Security.Claims;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Membership.Client;
using Membership.Replication;
using Membership.Web;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.AspNetCore.Mvc;

namespace Membership.FleetHost;

/// <summary>The control plane of the embedded soak test, and with <c>ServesMachines</c> that of the benchmark <c>connected</c>.</summary>
/// <remarks>The soak test's routes trust the node id in their path, where a real host would authenticate its agents.</remarks>
internal static class FleetHostProgram
{
    public const string Endpoint = "endpoint";

    private static async Task<int> Main(string[] args)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { Args = args, ContentRootPath = AppContext.BaseDirectory });
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning).AddSimpleConsole(console => console.SingleLine = true);
        builder.Services.AddSingleton<TimeProvider>(new OffsetClock { Offset = builder.Configuration.GetValue<TimeSpan>("ClockOffset") });
        builder.Services.AddMembership(builder.Configuration);
        builder.Services.ConfigureHttpJsonOptions(json => json.SerializerOptions.TypeInfoResolverChain.Add(HostJson.Default));
        builder.Services.AddAuthorization().AddAuthentication().AddNodeSignatures(_ => { });
        if (builder.Configuration.GetValue<bool>("LimitsConnections"))
            builder.WebHost.ConfigureKestrel(kestrel => kestrel.ConfigureEndpointDefaults(listen => listen.UseMembershipLimits()));
        if (builder.Configuration.GetValue<bool>("ExitsWithInput")) new Thread(ExitWithInput) { IsBackground = true }.Start();
        await using var app = builder.Build();
        app.UseForwardedHeaders(new() { ForwardedHeaders = ForwardedHeaders.All });
        app.UseAuthentication();
        app.UseAuthorization();
        if (builder.Configuration.GetValue<bool>("ServesMachines")) app.MapMembershipMachines();
        else MapRoutes(app.MapGroup("").WithMembershipProblems(), app.Services.GetRequiredService<IMembership>());
        return await app.RunReplicaAsync();
    }

    // A host in its own session does not receive the signal that interrupts the test.
    private static void ExitWithInput()
    {
        Console.In.ReadToEnd();
        Environment.Exit(1);
    }

    private static void MapRoutes(RouteGroupBuilder routes, IMembership membership)
    {
        routes.MapMembershipEnrolment("/enrol", async machine =>
            TypedResults.Ok((await machine.EnrolAsync((change, node, _) => change.SetValue(node, Endpoint, NewEndpoint()))).Node));

        // The signature check itself renews the lease.
        var signed = routes.MapGroup("")
            .RequireAuthorization(policy => policy.AddAuthenticationSchemes(NodeSignatureOptions.Scheme).RequireAuthenticatedUser());
        signed.MapPost("/signed", () => "");
        signed.MapPost("/endpoint", ([FromBody] string endpoint, ClaimsPrincipal user) =>
            RequireAsync(membership.SetValueAsync(user.GetNode(), Endpoint, endpoint)));
        routes.MapMembershipRenewal("/me/renewal");
        routes.MapMembershipPeers("/peers", [Endpoint], peer => new JsonObject { ["node"] = peer.Node.Value, [Endpoint] = $"{peer.ValueOf(Endpoint)}" });
        routes.MapPost("/renew/{node}", (NodeId node) => RequireAsync(As(node).RenewNodeAsync(node)));
        routes.MapPost("/publish/{node}", (NodeId node) => RequireAsync(As(node).SetValueAsync(node, Endpoint, NewEndpoint())));
        routes.MapPost("/join/{node}", (NodeId node, string key, IHostApplicationLifetime host) =>
            RequireAsync(As(node).JoinWithKeyAsync(node, key, cancel: host.ApplicationStopping)));
        routes.MapPost("/admin/{node}", (NodeId node) => RequireAsync(membership.SetValueAsync(node, Endpoint, NewEndpoint())));
        routes.MapPost("/tenant/{node}", (NodeId node, NetworkId network, NodeId owner) =>
            RequireAsync(As(owner).SetMemberTagsAsync(network, node, [$"build-{Random.Shared.Next(100)}"])));
        routes.MapGet("/usage", (MembershipReplica replica) => HostUsage.Of(replica));

        IMembership As(NodeId node) => membership.As(Actor.ForNode(node));
    }

    private static string NewEndpoint() => $"192.0.2.1:{Random.Shared.Next(10_000, 60_000)}";

    private static async Task<IResult> RequireAsync<T>(Task<ClientOutcome<T>> call)
    {
        (await call).Require();
        return TypedResults.NoContent();
    }
}

/// <summary>The JSON types of the routes, for Native AOT.</summary>
[JsonSerializable(typeof(HostUsage))]
[JsonSerializable(typeof(NodeId))]
[JsonSerializable(typeof(ProblemDetails))]
internal sealed partial class HostJson : JsonSerializerContext;

/// <summary>A wall clock that is ahead of the system's.</summary>
internal sealed class OffsetClock : TimeProvider
{
    public TimeSpan Offset { get; set; }

    public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Offset;
}
