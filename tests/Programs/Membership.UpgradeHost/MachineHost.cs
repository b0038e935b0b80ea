using System.Net;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Web;
using Microsoft.AspNetCore.Mvc;

namespace Membership.UpgradeHost;

/// <summary>An application with an embedded replica that serves machines through the default routes and through custom ones.</summary>
/// <remarks>It takes the server's command line, so that the process harness can start it, and its HTTP address from <c>--http-ID</c>.</remarks>
internal static class MachineHost
{
    public const string Endpoint = "endpoint";
    public const string CustomRoutes = "custom";

    private static readonly Dictionary<string, string> SettingOfOption = new()
    {
        ["id"] = "Membership:ReplicaId",
        ["cluster"] = "Membership:ClusterId",
        ["data"] = "Membership:DataFolder",
        ["bootstrap"] = "Membership:Bootstrap",
        ["snapshot-bytes"] = "Membership:SnapshotBytes",
        ["hold-state-version"] = "Membership:HoldStateVersion",
        ["listen-wire"] = "Registry:EndPoint",
        ["secret-file"] = "Registry:SecretFile",
        ["admin-tokens-file"] = "Registry:AdminTokensFile",
    };

    public static async Task<int> RunAsync(string[] args)
    {
        var builder = WebApplication.CreateBuilder(new WebApplicationOptions { ContentRootPath = AppContext.BaseDirectory });
        builder.Configuration.AddInMemoryCollection(ReadSettings(args));
        builder.Logging.AddFilter("Microsoft", LogLevel.Warning).AddSimpleConsole(console => console.SingleLine = true);
        builder.Services.AddMembership(builder.Configuration);
        builder.Services.AddAuthorization().AddAuthentication().AddNodeSignatures();
        await using var app = builder.Build();
        app.MapMembershipMachines(new() { AddressRange = IPNetwork.Parse("10.8.0.0/16"), AddFields = (peer, json) => json[Endpoint] = EndpointOf(peer) });
        app.MapPut("/me/endpoint", PublishAsync).RequireAuthorization().WithMembershipProblems();

        var custom = app.MapGroup(CustomRoutes);
        custom.MapMembershipEnrolment("/enrol", async machine => TypedResults.Text($"{(await machine.EnrolAsync()).Node}")).AllowAnonymous();
        custom.MapMembershipRenewal("/me/renewal");
        custom.MapMembershipPeers("/peers", [Endpoint], peer => new JsonObject { ["node"] = peer.Node.Value, [Endpoint] = EndpointOf(peer) });
        custom.MapPut("/me/endpoint", PublishAsync).RequireAuthorization().WithMembershipProblems();
        return await app.RunReplicaAsync();
    }

    private static string? EndpointOf(Queries.Peer peer) => peer.ValueOf(Endpoint)?.ToString();

    private static async Task PublishAsync([FromBody] string endpoint, ClaimsPrincipal user, IMembership registry) =>
        (await registry.As(user.GetActor()).SetValueAsync(user.GetNode(), Endpoint, endpoint)).Require();

    private static Dictionary<string, string?> ReadSettings(string[] args)
    {
        var options = new ConfigurationBuilder().AddCommandLine([.. args.Select(word => word is "--bootstrap" ? "--bootstrap=true" : word)]).Build();
        var settings = SettingOfOption.Where(pair => options[pair.Key] is not null).ToDictionary(pair => pair.Value, pair => options[pair.Key]);
        var election = options["election-ms"]!.Split('-');
        settings["Membership:ElectionTimeoutMinMs"] = election[0];
        settings["Membership:ElectionTimeoutMaxMs"] = election[1];
        settings["Urls"] = options[$"http-{options["id"]}"];
        foreach (var (index, replica) in options["replicas"]!.Split(',').Select(entry => entry.Split('=', '/')).Index())
        {
            settings[$"Membership:Replicas:{index}:Id"] = replica[0];
            settings[$"Membership:Replicas:{index}:Raft"] = replica[1];
            settings[$"Membership:Replicas:{index}:Peer"] = replica[2];
        }

        return settings;
    }
}
