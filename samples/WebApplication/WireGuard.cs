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

    // A member's number is its place in 100.64.0.0/10. An admin moves a machine by setting another number.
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
            membership!["config"] = Render(peer, shared.Network);
            membership["addresses"] = InterfaceAddressesOf(peer, shared.Network);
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

    private static async Task<string> ConfigureAsync(NetworkId network, ClaimsPrincipal user, IMembership membership, CancellationToken cancel) =>
        string.Concat((await membership.As(user.GetActor()).GetPeersAsync(Select(network, user), cancel: cancel)).Require().Select(Render));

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

    private static string Render(Peer peer) => Render(peer, peer.Networks[0].Network);

    private static string Render(Peer peer, NetworkId network)
    {
        if (peer.ValueOf(Key) is not { } key) return "";
        return $"[Peer]\nPublicKey = {key}\nEndpoint = {peer.ValueOf(Endpoint)}\nAllowedIPs = {string.Join(", ", AddressesOf(peer, network, "/128", "/32"))}\n";
    }

    private static JsonArray InterfaceAddressesOf(Peer peer, NetworkId network) => new([.. AddressesOf(peer, network, "/96", "/10")]);

    private static IEnumerable<string> AddressesOf(Peer peer, NetworkId network, string ipv6Length, string ipv4Length)
    {
        yield return IPv6Of(network, peer.Node) + ipv6Length;

        // An admin can set any content, including a number outside the range.
        if (peer.ValueOf(Number, network)?.AsNumber() is >= 1 and <= (1 << 22) - 2 and var number)
            yield return $"100.{64 + (number >> 16)}.{(number >> 8) & 0xff}.{number & 0xff}{ipv4Length}";
    }

    // The registry never gives out a node id twice, so these addresses need no allocation.
    private static string IPv6Of(NetworkId network, NodeId node) => $"fd6d:656d:6272:{network.Value:x}::{node.Value >> 16:x}:{node.Value & 0xffff:x}";
}
