using System.Net;
using System.Security.Claims;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;
using Membership.Queries;
using Membership.Web;

namespace SmallRegistry;

internal sealed record Tunnel(PublicKey Key, string Endpoint);

/// <summary>Coordinates a WireGuard mesh. A machine enrols with a join key, publishes its tunnel, and follows the changes of its peers.</summary>
/// <remarks>The registry applies the peer rules and suspensions of the network to each list of peers, so they need no code here.</remarks>
internal static class WireGuard
{
    private const string Key = "wireguard.key";
    private const string Endpoint = "wireguard.endpoint";

    // The registry keeps each member's address in this value. An admin moves a machine by setting it to another address.
    private const string Number = "wireguard.number";

    private static readonly string[] Values = [Key, Endpoint, Number];

    public static void MapWireGuard(this IEndpointRouteBuilder routes)
    {
        routes.MapMembershipMachines(new() { AddressValue = Number, AddFields = AddTunnels });
        var me = routes.MapGroup("/me").RequireAuthorization(policy => policy.AddAuthenticationSchemes(NodeSignatureOptions.Scheme).RequireAuthenticatedUser());
        me.MapPut("/tunnel", PublishAsync);

        // These routes send whole configurations. They suit a script, but cost much more in a large network.
        var members = routes.MapGroup("/networks/{network}/wireguard").RequireMember();
        members.MapGet("/", ConfigureAsync);
        members.MapGet("/changes", FollowAsync);
    }

    private static void AddTunnels(Peer peer, JsonObject json)
    {
        foreach (var (shared, membership) in peer.Networks.Zip(json["networks"]!.AsArray()))
        {
            var ipv4 = (string?)membership!["address"];
            membership["config"] = Render(peer, shared.Network, ipv4);
            membership["addresses"] = new JsonArray([.. AddressesOf(shared.Network, peer.Node, "/96", ipv4, "/10")]);
        }
    }

    // Only this route can write the values. It parses both, because their text becomes part of the configuration of other machines.
    private static async Task<IResult> PublishAsync(Tunnel tunnel, ClaimsPrincipal user, IMembership membership)
    {
        if (!IPEndPoint.TryParse(tunnel.Endpoint, out var endpoint) || endpoint.Port == 0)
            return Results.BadRequest("The endpoint needs an IP address and a port.");

        var change = new Transaction()
            .DeclareValue(new(Key) { Readers = ValueAccess.Peers, Unique = true })
            .DeclareValue(new(Endpoint) { Readers = ValueAccess.Peers })
            .SetValue(user.GetNode(), Key, $"{tunnel.Key}")
            .SetValue(user.GetNode(), Endpoint, $"{new IPEndPoint(new IPAddress(endpoint.Address.GetAddressBytes()), endpoint.Port)}");
        (await membership.RunTransactionAsync(change)).Require();
        return Results.NoContent();
    }

    private static async Task<string> ConfigureAsync(NetworkId network, ClaimsPrincipal user, IMembership membership, CancellationToken cancel)
    {
        var machine = membership.As(user.GetActor());
        var peers = (await machine.GetPeersAsync(Select(network, user), cancel: cancel)).Require();
        var members = await machine.EnumerateNodesAsync(network, cancel: cancel).ToDictionaryAsync(member => member.Node, cancellationToken: cancel);
        return string.Concat(peers.Select(peer => Render(peer, network, members.GetValueOrDefault(peer.Node)?.IpAddress)));
    }

    // Each event has the whole configuration. When the node loses its access, the last event is empty. A waiting stream keeps no configuration.
    private static async Task FollowAsync(NetworkId network, HttpContext http, IMembership membership, IHostApplicationLifetime host)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, host.ApplicationStopping);
        (http.Response.ContentType, http.Response.Headers.CacheControl, http.Response.Headers["X-Accel-Buffering"]) = ("text/event-stream", "no-store", "no");
        try
        {
            await foreach (var _ in membership.As(http.User.GetActor()).WatchPeersAsync(Select(network, http.User), cancel: ends.Token))
                await SendCurrentAsync();
        }
        catch (MembershipRequestException e) when (e.Code is Code.NotAMember or Code.NodeNotFound or Code.StaleCredential)
        {
            await SendAsync("");
        }
        catch (Exception e) when (e is MembershipRequestException or OperationCanceledException && http.Response.HasStarted)
        {
            // The machine connects again, and then learns the reason.
        }

        async Task SendCurrentAsync() => await SendAsync(await ConfigureAsync(network, http.User, membership, ends.Token));

        Task SendAsync(string peers) => http.Response.WriteAsync($"data: {peers.Replace("\n", "\ndata: ", StringComparison.Ordinal)}\n\n", ends.Token);
    }

    private static PeerSelection Select(NetworkId network, ClaimsPrincipal user) => new(user.GetNode()) { Network = network, Values = [.. Values] };

    private static string Render(Peer peer, NetworkId network, string? ipv4)
    {
        if (peer.ValueOf(Key) is not { } key) return "";
        var allowed = string.Join(", ", AddressesOf(network, peer.Node, "/128", ipv4, "/32"));
        return $"[Peer]\nPublicKey = {key}\nEndpoint = {peer.ValueOf(Endpoint)}\nAllowedIPs = {allowed}\n";
    }

    private static IEnumerable<string> AddressesOf(NetworkId network, NodeId node, string ipv6Length, string? ipv4, string ipv4Length)
    {
        yield return IPv6Of(network, node) + ipv6Length;
        if (ipv4 is not null) yield return ipv4 + ipv4Length;
    }

    // The registry never gives out a node id twice, so these addresses need no allocation.
    private static string IPv6Of(NetworkId network, NodeId node) => $"fd6d:656d:6272:{network.Value:x}::{node.Value >> 16:x}:{node.Value & 0xffff:x}";
}
