using System.Security.Claims;
using Membership.Web.Http;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Membership.Web;

/// <summary>Requires that the calling node is a member of a network, and is not suspended. The backbone and an unknown network admit nobody.</summary>
/// <remarks>
/// A replica checks a state with every change that was acknowledged before the request, and the library's streams close when the requirement no longer
/// holds. A gateway checks the certificate.
/// </remarks>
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
        if (context.Resource is HttpContext http && NetworkOf(http) is { IsBackbone: false } network && IsMet(http, context.User, network))
            context.Succeed(this);
        return Task.CompletedTask;
    }

    /// <summary>Describes the requirement for the log message when access is denied.</summary>
    public override string ToString() =>
        $"The node needs the role {Role.ToText()}{(Tag is null ? "" : $" and the tag {Tag}")} in network {Network?.ToString() ?? $"{{{RouteParameter}}} of the route"}.";

    internal NetworkId? NetworkOf(HttpContext http) => Network ?? (NetworkId.TryParse(http.GetRouteValue(RouteParameter) as string, out var id) ? id : null);

    private bool IsMet(HttpContext http, ClaimsPrincipal user, NetworkId network)
    {
        if (NodeClaims.Find(user, NodeSignatureOptions.Scheme) is not null) return MemberChecks.Run(http, new(user.GetActor(), network, Role, Tag));
        return NodeClaims.CertifiedIn(user, network) is { } member && member.Role >= Role && (Tag is null || member.Tags.Contains(Tag));
    }
}
