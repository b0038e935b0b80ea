using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Serialization;
using Membership.Client;
using Membership.Protocol.Signing;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Membership.Registry.Tests.Manual;

/// <summary>Calls every route that a page maps, because a type without JSON metadata fails only when a response is written.</summary>
internal sealed partial class ExampleRoutes(WebApplication app, HttpClient http, Enrolment enrolment, NetworkId network, NetworkId inviting)
{
    private const string NetworkName = "routes";

    // This route needs the reader's own policy and a second replica, and its response has no body.
    private const string AddsReplica = "/replicas/{id}";

    // These need bodies of their own, or delete the caller. The machine guide calls them through its clients.
    private static readonly string[] OfMachineClient = ["me/values/{**name}", "me/key", "me/logout"];

    public static async Task CallAllAsync(WebApplication app)
    {
        var membership = app.Services.GetRequiredService<IMembership>();
        var network = (await membership.CreateNetworkAsync(new() { Creator = new(1), Name = NetworkName, Enterprise = true })).Require().Network;
        var joinKey = (await membership.CreateJoinKeyAsync(network, new() { Enrols = true, Uses = 1, Tags = ["db"] })).Require().Key;
        using var key = NodeKey.FromSeed(RandomNumberGenerator.GetBytes(NodeKey.SeedBytes));
        var caller = (await membership.EnrolNodeAsync(key, joinKey)).Require().Node;
        (await membership.PromoteMemberAsync(network, caller)).Require();
        var inviting = (await membership.CreateNetworkAsync(new() { Creator = new(1), Name = "inviting" })).Require().Network;
        (await membership.InviteToNetworkAsync(inviting, new(1), caller)).Require();

        using var http = new HttpClient(new NodeSigningHandler(key, new SocketsHttpHandler { UseProxy = false })) { BaseAddress = new(app.Urls.First()) };
        var signatures = app.Services.GetRequiredService<IOptionsMonitor<NodeSignatureOptions>>().Get(NodeSignatureOptions.Scheme);
        http.DefaultRequestHeaders.Host = signatures.Hosts.FirstOrDefault();
        var routes = new ExampleRoutes(app, http, Enrolment.Create(key, joinKey, "alpha"), network, inviting);
        await routes.ExpectAsync(status => status is HttpStatusCode.OK or HttpStatusCode.NoContent);

        // Rejections have bodies too.
        (await membership.SetNodeSuspendedAsync(caller, suspended: true)).Require();
        await routes.ExpectAsync(status => status < HttpStatusCode.InternalServerError);
    }

    private async Task ExpectAsync(Func<HttpStatusCode, bool> isExpected)
    {
        var routes = ((IEndpointRouteBuilder)app).DataSources.SelectMany(source => source.Endpoints).Cast<RouteEndpoint>();
        foreach (var route in routes.Where(route => route.RoutePattern.RawText is { } path and not AddsReplica && !OfMachineClient.Any(path.EndsWith)))
        {
            using var limit = new CancellationTokenSource(Wait.Limit);
            using var request = RequestFor(route);
            using var response = await http.SendAsync(request, HttpCompletionOption.ResponseHeadersRead, limit.Token);

            // A stream never ends, so one line has to do.
            using var body = new StreamReader(await response.Content.ReadAsStreamAsync(limit.Token));
            var line = await body.ReadLineAsync(limit.Token);
            Assert.True(isExpected(response.StatusCode), $"{request.Method} {route.RoutePattern.RawText} responded with {(int)response.StatusCode} {line}");
        }
    }

    // Every request has all the arguments that the manual's routes take.
    private HttpRequestMessage RequestFor(RouteEndpoint route)
    {
        var method = HttpMethod.Parse(route.Metadata.GetMetadata<HttpMethodMetadata>()?.HttpMethods[0] ?? "GET");
        var named = route.RoutePattern.RawText == "/invites/{network}" ? inviting : network;
        var path = route.RoutePattern.RawText!.Replace("{network}", $"{named}").Replace("{name}", NetworkName).Replace("{node}", "2");
        var query = $"?at=192.0.2.9:51820&key={Uri.EscapeDataString($"{enrolment.PublicKey}")}";
        if (method == HttpMethod.Put) return new(method, path + query) { Content = new StringContent("\"192.0.2.9:51820\"") };
        return new(method, path + query) { Content = method == HttpMethod.Post ? JsonContent.Create(enrolment, BodyJson.Default.Enrolment) : null };
    }

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
    [JsonSerializable(typeof(Enrolment))]
    private sealed partial class BodyJson : JsonSerializerContext;
}
