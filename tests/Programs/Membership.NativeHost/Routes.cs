using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Membership.Client;
using Membership.Protocol.Signing;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;

namespace Membership.NativeHost;

/// <summary>The routes that only a host has. The tests of the native server cover the page and the commands.</summary>
internal static class Routes
{
    public static void Map(WebApplication host)
    {
        host.MapMembershipEnrolment("/enrol", async machine => TypedResults.Text($"{await machine.EnrolAsync()}"));
        host.MapMembershipPeers("/peers", [], peer => new JsonObject { ["node"] = peer.Node.Value });
    }

    /// <exception cref="InvalidOperationException">A route has answered wrongly.</exception>
    public static async Task CheckAsync(Uri address, NodeKey key, NodeId node)
    {
        using var stranger = new HttpClient { BaseAddress = address };
        using var body = new StringContent("{}", Encoding.UTF8, "application/json");
        await RequireAsync(stranger.PostAsync("enrol", body), HttpStatusCode.BadRequest, "\"field\":\"publicKey\"");

        using var otherKey = NodeKey.Create(new byte[NodeKey.SeedBytes]);
        using var unknown = new HttpClient(new NodeSigningHandler(otherKey, new SocketsHttpHandler())) { BaseAddress = address };
        await RequireAsync(unknown.GetAsync("peers"), HttpStatusCode.Unauthorized, "\"code\":\"unknown_signer\"");

        using var machine = new HttpClient(new NodeSigningHandler(key, new SocketsHttpHandler())) { BaseAddress = address };
        using var events = new StreamReader(await machine.GetStreamAsync("peers"));
        while (await events.ReadLineAsync() is { } line)
        {
            if (line.Contains("\"cursor\"", StringComparison.Ordinal)) return;
        }

        throw new InvalidOperationException($"Node {node} has received no list of peers.");
    }

    private static async Task RequireAsync(Task<HttpResponseMessage> request, HttpStatusCode status, string part)
    {
        using var answer = await request;
        var text = await answer.Content.ReadAsStringAsync();
        if (answer.StatusCode != status || !text.Contains(part, StringComparison.Ordinal))
            throw new InvalidOperationException($"{answer.RequestMessage?.RequestUri} has answered {answer.StatusCode}: {text}");
    }
}
