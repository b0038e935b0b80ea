using System.Text;
using System.Text.Json.Nodes;
using Membership.Protocol.Commands;
using Membership.Protocol.Machines;
using Membership.Protocol.Requests;
using Membership.Queries;
using Membership.Registry;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Membership.Web.Api;

/// <summary>A host's route for the peers of a node. It turns a signed request into the node's own <c>watch_peers</c>.</summary>
internal sealed class PeerRoute
{
    /// <summary>The command for which a request stands.</summary>
    public const string Command = "watch_peers";

    private readonly string[]? _values;

    public PeerRoute(string[] values, Func<Peer, JsonNode?> render, Func<Peer, JsonNode?>? renderSelf, string version)
    {
        _values = values;
        Rendering = new(AsBytes(render), version) { RenderSelf = renderSelf is null ? null : AsBytes(renderSelf) };
        if (Compose(new(1), network: null).Request is null) throw new ArgumentException("A route selects at most 16 valid names of values.", nameof(values));
    }

    /// <summary>Creates a route that selects all values.</summary>
    public PeerRoute(PeerRendering rendering) => Rendering = rendering;

    public PeerRendering Rendering { get; }

    /// <summary>Returns the command of an authenticated request.</summary>
    public ReadRequest Read(HttpContext context)
    {
        var caller = context.User.GetActor();
        var read = Compose(caller.Node, context.GetRouteValue(MachineRoutes.NetworkParameter) as string);
        read.Request?.Caller = caller;
        if (_values is null && read.Request?.Command is WatchPeers watch)
            read.Request.Command = watch with { Selection = watch.Selection with { Names = [PeerSelection.AllValues], HostPlan = Rendering.HostPlan } };
        return read;
    }

    private static Func<Peer, byte[]> AsBytes(Func<Peer, JsonNode?> render) => peer => Encoding.UTF8.GetBytes(render(peer)?.ToJsonString() ?? "");

    // An invalid network id is passed on as a string, so that the parser rejects it.
    private ReadRequest Compose(NodeId node, string? network)
    {
        var request = new JsonObject
        {
            [Field.Type.Name] = Command,
            [Field.NodeId.Name] = node.Value,
            [Field.ValueNames.Name] = new JsonArray([.. (_values ?? []).Select(name => (JsonNode)name)]),
            [Field.Follow.Name] = true,
        };
        if (network is not null) request[Field.NetworkId.Name] = NetworkId.TryParse(network, out var id) ? (JsonNode)id.Value : (JsonNode)network;
        return ReadRequest.Of(Encoding.UTF8.GetBytes(request.ToJsonString()), RequestParser.Standard);
    }
}
