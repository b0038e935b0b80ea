using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Nodes;
using Membership.Queries;
using Membership.Registry;
using Membership.Web;
using Membership.Web.Api;
using Membership.Web.Authentication;
using Membership.Web.Http;
using Membership.Web.OpenApi;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Metadata;
using Microsoft.AspNetCore.Routing;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds a node's peer stream to a web application.</summary>
public static class MembershipPeerEndpoints
{
    /// <summary>
    /// Responds to the signed GET request of a node with its peers, and then with their changes, as server-sent events. Each event is a page of
    /// <c>watch_peers</c> with the host's JSON for each peer, and tells the node about its own networks. A node resumes with the header
    /// <c>Last-Event-ID</c>. The limits are those of the registry's own endpoint. The route requires HTTPS beyond loopback, and the
    /// host needs <c>AddNodeSignatures</c>.
    /// </summary>
    /// <remarks>
    /// The stream closes when the node has no selected network left, or a <see cref="MemberRequirement"/> of the route no longer holds, also by a
    /// suspension. Without such a requirement, a suspended node keeps its stream with an empty list. A node that resumes a stream after a change of the
    /// function's results gets a new list.
    /// </remarks>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="pattern">The route. Its parameter <c>network</c> selects one network. Without it, the node gets the peers of all its networks.</param>
    /// <param name="values">Up to 16 names of values that <paramref name="render"/> needs. A peer has only those that the node may read.</param>
    /// <param name="render">
    /// Returns the JSON for a peer, which should contain its id. All nodes that see the same peer share the result, so it must depend only on the peer.
    /// The function must not block. If it returns null or throws an exception, the peer counts as removed.
    /// </param>
    /// <returns>The route, so that the application can add conventions to it.</returns>
    /// <exception cref="ArgumentException">A name is invalid, or there are too many.</exception>
    /// <exception cref="InvalidOperationException">The application has no registry.</exception>
    public static IEndpointConventionBuilder MapMembershipPeers(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern, IEnumerable<string> values, Func<Peer, JsonNode?> render)
    {
        ArgumentNullException.ThrowIfNull(render);
        return endpoints.MapMembershipPeers(pattern, values, render, BuildOf(render));
    }

    /// <summary>Adds the same route with your own version of the rendering, in place of the build of the function's assembly.</summary>
    /// <remarks>
    /// A resumed stream compares the JSON of up to 48 peers. For a longer list, it also compares the version. So set one if a setting changes the JSON of
    /// only a few peers, or if a new build with the same rendering should cause no new lists.
    /// </remarks>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="pattern">The route.</param>
    /// <param name="values">Up to 16 names of values that <paramref name="render"/> needs.</param>
    /// <param name="render">Returns the JSON for a peer.</param>
    /// <param name="version">Any text that changes with the code and the settings of <paramref name="render"/>.</param>
    /// <returns>The route, so that the application can add conventions to it.</returns>
    /// <exception cref="ArgumentException">A name is invalid, or there are too many.</exception>
    /// <exception cref="InvalidOperationException">The application has no registry.</exception>
    public static IEndpointConventionBuilder MapMembershipPeers(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern, IEnumerable<string> values, Func<Peer, JsonNode?> render,
        string version) => Map(endpoints, pattern, values, render, renderSelf: null, version);

    /// <summary>Adds the same route, whose pages also have the node itself in the field <c>self</c>. So a machine learns of a new address.</summary>
    /// <remarks>The first page of a stream has the field, and so has each page that begins a new list or follows a change of the node.</remarks>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="pattern">The route.</param>
    /// <param name="values">Up to 16 names of values that the two functions need.</param>
    /// <param name="render">Returns the JSON for a peer.</param>
    /// <param name="renderSelf">Returns the JSON for the node itself, and must not block. After null or an exception, the field is missing.</param>
    /// <param name="version">Any text that changes with the code and the settings of <paramref name="render"/>; null for the build of its assembly.</param>
    /// <returns>The route, so that the application can add conventions to it.</returns>
    /// <exception cref="ArgumentException">A name is invalid, or there are too many.</exception>
    /// <exception cref="InvalidOperationException">The application has no registry.</exception>
    public static IEndpointConventionBuilder MapMembershipPeers(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern, IEnumerable<string> values, Func<Peer, JsonNode?> render,
        Func<Peer, JsonNode?> renderSelf, string? version = null)
    {
        ArgumentNullException.ThrowIfNull(render);
        ArgumentNullException.ThrowIfNull(renderSelf);
        return Map(endpoints, pattern, values, render, renderSelf, version ?? BuildOf(render));
    }

    private static string BuildOf(Func<Peer, JsonNode?> render) => $"{render.Method.Module.ModuleVersionId}";

    private static IEndpointConventionBuilder Map(
        IEndpointRouteBuilder endpoints, string pattern, IEnumerable<string> values, Func<Peer, JsonNode?> render, Func<Peer, JsonNode?>? renderSelf,
        string version)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        ArgumentNullException.ThrowIfNull(values);
        ArgumentNullException.ThrowIfNull(render);
        ArgumentNullException.ThrowIfNull(version);
        return Map(endpoints, pattern, new([.. values], render, renderSelf, version));
    }

    internal static IEndpointConventionBuilder Map(IEndpointRouteBuilder endpoints, string pattern, PeerRoute route)
    {
        RequiredServices.Require<RegistryHandlers>(endpoints, "AddMembershipRegistry");
        var commands = new CommandEndpoint(endpoints.ServiceProvider);
        RequestDelegate follow = context => commands.FollowPeersAsync(context, route);
        var mapped = endpoints.MapGet(pattern, follow);
        mapped.Add(RouteDescriptions.DescribePeers);
        return mapped.WithMetadata(new NoBody(), PeerRequests.Route, RoutePolicy.AdmitsAnyNode, RoutePolicy.NeedsTls).RequireNodeSignature();
    }

    private sealed class NoBody : IRequestSizeLimitMetadata
    {
        public long? MaxRequestBodySize => 0;
    }
}
