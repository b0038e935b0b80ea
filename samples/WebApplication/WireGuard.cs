using System.Net;
using System.Security.Claims;
using System.Text.Json;
using System.Text.Json.Nodes;
using Membership;
using Membership.Client;
using Membership.Queries;
using Membership.Web;

namespace SmallRegistry;

internal sealed record Tunnel(PublicKey Key, string Endpoint);

internal sealed record EnrolledMachine(NodeId Node, NetworkId Network, string Address, bool KeyNotApplied);

/// <summary>Coordinates a WireGuard mesh. A machine enrols with a join key, publishes its tunnel, and follows the changes of its peers.</summary>
/// <remarks>The registry applies the peer rules and suspensions of the network to each list of peers, so they need no code here.</remarks>
internal static class WireGuard
{
    private const string Key = "wireguard.key";
    private const string Endpoint = "wireguard.endpoint";

    // A member's number is its place in 100.64.0.0/10, without the first and the last address. An admin moves a machine by setting another number.
    private const string Number = "wireguard.number";
    private const uint NumberMax = (1 << 22) - 2;

    private static readonly string[] Values = [Key, Endpoint, Number];

    public static void MapWireGuard(this IEndpointRouteBuilder routes)
    {
        // The registry checks the join key, and that the machine has its private key, so the route needs no login.
        routes.MapMembershipEnrolment("/enrol", EnrolAsync).AllowAnonymous();
        routes.MapMembershipPeers("/networks/{network}/wireguard/peers", Values,
            peer => new JsonObject { ["node"] = peer.Node.Value, ["config"] = Render(peer) },
            self => new JsonObject { ["addresses"] = new JsonArray([.. AddressesOf(self, "/96", "/10")]) });

        routes.MapMembershipRenewal("/me/renewal");
        var me = routes.MapGroup("/me").RequireAuthorization(policy => policy.AddAuthenticationSchemes(NodeSignatureOptions.Scheme).RequireAuthenticatedUser());
        me.MapPut("/tunnel", PublishAsync);

        // These routes send whole configurations. They suit a script, but cost much more in a large network.
        var members = routes.MapGroup("/networks/{network}/wireguard").RequireMember();
        members.MapGet("/", ConfigureAsync);
        members.MapGet("/changes", FollowAsync);
    }

    private static async Task<IResult> EnrolAsync(EnrolmentContext machine)
    {
        var enrolled = await EnrolWithNumberAsync(machine);
        var address = $"{IPv6Of(enrolled.Network, enrolled.Node)}/96";
        return Results.Ok(new EnrolledMachine(enrolled.Node, enrolled.Network, address, enrolled.KeyNotApplied));
    }

    private static async Task<EnrolledNode> EnrolWithNumberAsync(EnrolmentContext machine)
    {
        var log = machine.HttpContext.RequestServices.GetRequiredService<ILoggerFactory>().CreateLogger(typeof(WireGuard));
        try
        {
            // A machine that enrols again keeps its number. The audit trail has no numbers, so only this log tells who had an address.
            var (enrolled, results) = await machine.EnrolWithAnswersAsync((change, node, network) => change
                .DeclareValue(new(Number) { Readers = ValueAccess.Peers, Unique = true, Scopes = ScopeKinds.Member })
                .AllocateValue(new Scope(network, node), Number, 1, NumberMax));
            var (number, existing) = results.OfType<AllocatedValue>().Single();
            if (IPv4Of(number) is not { } address) WarnOfNumber(enrolled, $"{number}");
            else if (!existing) LogAllocation(enrolled, number, address);
            return enrolled;
        }
        catch (MembershipRequestException e) when (e.Code is Code.ValueInvalid)
        {
            // An admin has mistyped the number. The machine has only IPv6 until that is corrected.
            var enrolled = await machine.EnrolAsync();
            var membership = machine.HttpContext.RequestServices.GetRequiredService<IMembership>();
            var held = await membership.GetValueAsync(Scope.Of(enrolled.Network, enrolled.Node), Number);
            if (held is Done<StoredValue> done) WarnOfNumber(enrolled, $"{done.Answer.Content}");
            return enrolled;
        }

        void LogAllocation(EnrolledNode holder, uint number, string address) => log.LogInformation(
            "Allocated {Address} (number {Number}) to node {Node} in network {Network}.", address, number, holder.Node, holder.Network);

        void WarnOfNumber(EnrolledNode holder, string content) => log.LogWarning(
            "Node {Node} has no IPv4 address in network {Network}: {Name} is '{Content}', but must be a number from 1 to {Max} without leading zeros.",
            holder.Node, holder.Network, Number, JsonEncodedText.Encode(content), NumberMax);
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

    private static string Render(Peer peer) => peer.ValueOf(Key) is null
        ? ""
        : $"[Peer]\nPublicKey = {peer.ValueOf(Key)}\nEndpoint = {peer.ValueOf(Endpoint)}\nAllowedIPs = {string.Join(", ", AddressesOf(peer, "/128", "/32"))}\n";

    private static IEnumerable<string> AddressesOf(Peer peer, string ipv6Length, string ipv4Length)
    {
        var network = peer.Networks[0].Network;
        yield return IPv6Of(network, peer.Node) + ipv6Length;
        if (IPv4Of(peer.ValueOf(Number, network)?.AsNumber()) is { } address) yield return address + ipv4Length;
    }

    // An admin can set any content, including a number outside the range.
    private static string? IPv4Of(uint? number) =>
        number is >= 1 and <= NumberMax ? $"100.{64 + (number >> 16)}.{(number >> 8) & 0xff}.{number & 0xff}" : null;

    // The registry never gives out a node id twice, so these addresses need no allocation.
    private static string IPv6Of(NetworkId network, NodeId node) => $"fd6d:656d:6272:{network.Value:x}::{node.Value >> 16:x}:{node.Value & 0xffff:x}";
}
