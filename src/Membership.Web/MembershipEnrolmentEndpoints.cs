using System.Diagnostics.CodeAnalysis;
using Membership.Client;
using Membership.Registry;
using Membership.Web;
using Membership.Web.Authentication;
using Membership.Web.Enrolling;
using Membership.Web.Http;
using Membership.Web.OpenApi;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Adds the routes at which machines enrol and renew their leases to a web application.</summary>
public static class MembershipEnrolmentEndpoints
{
    /// <summary>
    /// Serves <c>POST</c> with an <see cref="Enrolment"/> as its JSON body of at most 4 KiB. The route needs no credential, requires HTTPS beyond
    /// loopback, and has the limits of the registry's own endpoint. Each rejection is returned with its code, as by
    /// <see cref="MembershipRouteConventions.WithMembershipProblems"/>.
    /// </summary>
    /// <remarks>
    /// Call <c>RequireAuthorization</c> or <c>AllowAnonymous</c> on the route or its group. Until then, a host with a fallback policy logs a warning at
    /// startup: that policy's schemes authenticate the user, but its requirements do not apply.
    /// </remarks>
    /// <example><code>
    /// app.MapMembershipEnrolment("/enrol", async machine =>
    ///     TypedResults.Ok(await machine.EnrolAsync((change, node, network) => change.SetValue(node, "zone", "eu")))).AllowAnonymous();
    /// </code></example>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="pattern">The path of the route.</param>
    /// <param name="answer">Calls <see cref="EnrolmentContext.EnrolAsync"/>, and returns the response. Only that call checks the join key.</param>
    /// <returns>The route, so that the application can add conventions to it.</returns>
    /// <exception cref="InvalidOperationException">The application has no registry.</exception>
    public static IEndpointConventionBuilder MapMembershipEnrolment(
        this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern, Func<EnrolmentContext, Task<IResult>> answer)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        ArgumentNullException.ThrowIfNull(answer);
        return MapEnrolment(endpoints, pattern, answer, warnsOfFallback: true);
    }

    /// <summary>Responds to a node's signed <c>POST</c> with 204. Checking the signature renews the lease. The host needs <c>AddNodeSignatures</c>.</summary>
    /// <param name="endpoints">The application, or a group of its routes.</param>
    /// <param name="pattern">The path of the route. A <see cref="MachineClient"/> expects <c>/me/renewal</c> by default.</param>
    /// <returns>The route, so that the application can add conventions to it.</returns>
    public static IEndpointConventionBuilder MapMembershipRenewal(this IEndpointRouteBuilder endpoints, [StringSyntax("Route")] string pattern)
    {
        ArgumentNullException.ThrowIfNull(endpoints);
        ArgumentNullException.ThrowIfNull(pattern);
        return MapRenewal(endpoints, pattern, TypedResults.NoContent().ExecuteAsync);
    }

    internal static IEndpointConventionBuilder MapEnrolment(
        IEndpointRouteBuilder endpoints, string pattern, Func<EnrolmentContext, Task<IResult>> answer, bool warnsOfFallback)
    {
        RequiredServices.Require<RegistryHandlers>(endpoints, "AddMembership");
        RequestDelegate serve = new EnrolmentEndpoint(endpoints.ServiceProvider, answer).AnswerAsync;
        var route = endpoints.MapPost(pattern, serve);
        route.Add(RouteDescriptions.DescribeEnrolment);
        FallbackExemption.AddTo(route, endpoints.ServiceProvider, warnsOfFallback);
        return route;
    }

    internal static IEndpointConventionBuilder MapRenewal(IEndpointRouteBuilder endpoints, string pattern, RequestDelegate confirm)
    {
        var route = endpoints.MapPost(pattern, confirm);
        route.Add(builder => RouteDescriptions.DescribeSigned(builder, "Renews the lease of a node."));
        return route.WithMetadata(RoutePolicy.AdmitsAnyNode, RenewalGroups.Route).RequireNodeSignature();
    }
}
