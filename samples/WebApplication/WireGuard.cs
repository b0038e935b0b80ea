using System.Net;
using System.Net.ServerSentEvents;
using System.Security.Claims;
using Membership;
using Membership.Client;
using Membership.Queries;
using Membership.Web;
using Results = Microsoft.AspNetCore.Http.Results;

namespace SmallRegistry;

internal sealed record Tunnel(PublicKey Key, string Endpoint);

/// <summary>Coordinates a WireGuard mesh. A machine enrols with a join key, publishes its tunnel, and follows the configuration of its peers.</summary>
internal static class WireGuard
{
    private const string Key = "wireguard.key";
    private const string Endpoint = "wireguard.endpoint";

    public static void MapWireGuard(this IEndpointRouteBuilder routes)
    {
        // The registry checks the join key, and that the machine has its private key.
        routes.MapMembershipEnrolment("/enrol", EnrolAsync);
        routes.MapPut("/me/tunnel", PublishAsync)
            .RequireAuthorization(policy => policy.AddAuthenticationSchemes(NodeSignatureOptions.Scheme).RequireAuthenticatedUser());
        var members = routes.MapGroup("/networks/{network}/wireguard").RequireMember();
        members.MapGet("/", ConfigureAsync);
        members.MapGet("/changes", FollowAsync);
    }

    private static async Task<IResult> EnrolAsync(EnrolmentContext machine)
    {
        var enrolled = await machine.EnrolAsync();
        var (node, network) = (enrolled.Node, enrolled.Network);
        return Results.Ok(new { node, network, address = $"{AddressOf(network, node)}/96", keyNotApplied = enrolled.KeyNotApplied });
    }

    // Only this route can write the values. It parses both, because their text becomes part of the configuration of other machines.
    private static async Task<IResult> PublishAsync(Tunnel tunnel, ClaimsPrincipal user, IMembership membership)
    {
        if (!IPEndPoint.TryParse(tunnel.Endpoint, out var endpoint) || endpoint.Port == 0) return Results.BadRequest("The endpoint needs an IP address and a port.");
        var change = new Transaction()
            .DeclareValue(new(Key) { Readers = ValueAccess.Peers, Unique = true })
            .DeclareValue(new(Endpoint) { Readers = ValueAccess.Peers })
            .SetValue(user.GetNode(), Key, $"{tunnel.Key}")
            .SetValue(user.GetNode(), Endpoint, $"{new IPEndPoint(new IPAddress(endpoint.Address.GetAddressBytes()), endpoint.Port)}");
        (await membership.RunTransactionAsync(change)).Require();
        return Results.NoContent();
    }

    private static async Task<string> ConfigureAsync(NetworkId network, ClaimsPrincipal user, IMembership membership) =>
        Render(network, (await membership.As(user.GetActor()).GetPeersAsync(Select(network, user))).Require());

    // Each event has the whole configuration. When the node loses its access, the last event is empty.
    private static async Task FollowAsync(NetworkId network, HttpContext http, IMembership membership, IHostApplicationLifetime host)
    {
        using var ends = CancellationTokenSource.CreateLinkedTokenSource(http.RequestAborted, host.ApplicationStopping);
        await using var peers = await PeerList.StartAsync(membership.As(http.User.GetActor()), Select(network, http.User), ends.Token);
        try
        {
            var events = peers.ReadChangesAsync(ends.Token).Select(change => new SseItem<string>(Render(network, change.Current.Values)));
            await TypedResults.ServerSentEvents(events).ExecuteAsync(http);
        }
        catch (Exception e) when (e is MembershipRequestException or OperationCanceledException)
        {
            // The machine connects again, and then learns the reason.
        }
    }

    private static PeerSelection Select(NetworkId network, ClaimsPrincipal user) => new(user.GetNode()) { Network = network, Values = [Key, Endpoint] };

    private static string Render(NetworkId network, IEnumerable<Peer> peers) => string.Concat(peers.Where(peer => peer.ValueOf(Key) is not null).Select(peer =>
        $"[Peer]\nPublicKey = {peer.ValueOf(Key)}\nEndpoint = {peer.ValueOf(Endpoint)}\nAllowedIPs = {AddressOf(network, peer.Node)}/128\n"));

    // The registry never gives out a node id twice, so the addresses need no counter.
    private static string AddressOf(NetworkId network, NodeId node) => $"fd6d:656d:6272:{network.Value:x}::{node.Value >> 16:x}:{node.Value & 0xffff:x}";
}
