using System.Diagnostics.CodeAnalysis;
using Membership.Replication;
using Membership.Web;
using Membership.Web.Dashboard;
using Membership.Web.Http;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds the dashboard to a web application.</summary>
public static class MembershipPageEndpoints
{
    /// <summary>
    /// Serves a read-only page with the cluster, its networks, invites, events and audit trail. It shows everything that an admin may see, but no secrets.
    /// </summary>
    /// <remarks>
    /// The dashboard requires an admin token. The application can protect it with its own policy instead:
    /// <c>app.MapMembershipPage().RequireAuthorization("operators")</c>. A route group around the dashboard replaces the token only with a named policy or a
    /// role. With <c>AddDevelopmentMembership</c> and without tokens, a browser on the same machine needs no token.
    /// </remarks>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="path">The path of the dashboard and of all its resources.</param>
    /// <param name="readers">Determines who may read the dashboard, unless the application has a policy for it.</param>
    /// <returns>The routes of the dashboard, so that the application can add conventions to them.</returns>
    /// <exception cref="InvalidOperationException">The application has no replica.</exception>
    public static RouteGroupBuilder MapMembershipPage(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string path = "/membership", PageReaders readers = PageReaders.Admins)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(path);
        if (!Enum.IsDefined(readers)) throw new ArgumentOutOfRangeException(nameof(readers), readers, null);
        RequiredServices.Require<MembershipReplica>(endpoints, "AddMembershipReplica");
        var group = endpoints.MapGroup(path);
        new DashboardRoutes(endpoints.ServiceProvider, readers).Map(group);
        return group;
    }
}
