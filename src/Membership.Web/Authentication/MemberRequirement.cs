using System.Security.Claims;
using Membership.Queries;
using Membership.Replication;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web;

/// <summary>Requires that the calling node is a member of a network. The backbone, and a network that does not exist, admit no caller.</summary>
/// <remarks>A replica answers from a state with every change that was acknowledged before the request. A gateway answers from the certificate.</remarks>
public sealed class MemberRequirement : IAuthorizationRequirement, IAuthorizationHandler
{
    /// <summary>The lowest role that is enough; default <see cref="Role.Member"/>.</summary>
    public Role Role { get; init; } = Role.Member;

    /// <summary>A tag that the member must have; null for none.</summary>
    public string? Tag { get; init; }

    /// <summary>The route parameter with the id of the network; default <c>network</c>.</summary>
    public string RouteParameter { get; init; } = "network";

    /// <summary>The network; null to take it from the route.</summary>
    public NetworkId? Network { get; init; }

    /// <inheritdoc/>
    Task IAuthorizationHandler.HandleAsync(AuthorizationHandlerContext context)
    {
        if (context.Resource is HttpContext http && NetworkOf(http) is { IsBackbone: false } network
            && (NodeClaims.Find(context.User, NodeSignatureOptions.Scheme) is null ? NodeClaims.CertifiedIn(context.User, network) : Read(http, context.User, network)) is { } member
            && member.Role >= Role && (Tag is null || member.Tags.Contains(Tag)))
        {
            context.Succeed(this);
        }

        return Task.CompletedTask;
    }

    /// <summary>Describes the requirement for the log of a refusal.</summary>
    public override string ToString() =>
        $"The node needs the role {Role.ToText()}{(Tag is null ? "" : $" and the tag {Tag}")} in network {Network?.ToString() ?? $"{{{RouteParameter}}} of the route"}.";

    private NetworkId? NetworkOf(HttpContext http) => Network ?? (NetworkId.TryParse(http.GetRouteValue(RouteParameter) as string, out var id) ? id : null);

    // The authentication of this request has confirmed the replica's state.
    private static (Role Role, IEnumerable<string> Tags)? Read(HttpContext http, ClaimsPrincipal user, NetworkId network)
    {
        var replica = http.RequestServices.GetRequiredService<MembershipReplica>();
        var found = replica.Read((network, Node: user.GetNode(), replica.ClockMs), static (state, of) => new Viewer(state, Actor.Admin()).At(of.ClockMs).GetMember(of.network, of.Node));
        return found.Answer is { } member ? (member.Role, member.Tags) : null;
    }
}
