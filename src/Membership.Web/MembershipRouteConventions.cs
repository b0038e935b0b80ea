using Membership;
using Membership.Client;
using Membership.Replication;
using Membership.Web;
using Membership.Web.Authentication;
using Membership.Web.Http;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Microsoft.AspNetCore.Builder;

/// <summary>Conventions for the application's own routes, or for groups of them.</summary>
public static class MembershipRouteConventions
{
    /// <summary>Admits only the members of the network whose id is the route parameter <c>network</c>. See <see cref="MemberRequirement"/> for other policies.</summary>
    /// <remarks>The routes authenticate by the library's schemes, even if the host has another default scheme.</remarks>
    /// <param name="routes">The routes.</param>
    /// <param name="role">The lowest role that is enough.</param>
    /// <param name="tag">A tag that the member must have; null for none.</param>
    /// <returns>The routes.</returns>
    public static TBuilder RequireMember<TBuilder>(this TBuilder routes, Role role = Role.Member, string? tag = null)
        where TBuilder : IEndpointConventionBuilder
    {
        var requirement = new MemberRequirement { Role = role, Tag = tag };

        // Without the attribute, ASP.NET Core would serve the route even if the host lacked the authorization middleware.
        routes.Add(route =>
        {
            if (!route.Metadata.OfType<IAuthorizeData>().Any()) route.Metadata.Add(new AuthorizeAttribute());
            route.Metadata.Add(new AuthorizationPolicy([requirement], NodeSchemes.AddedTo(route.ApplicationServices)));
        });
        return routes;
    }

    /// <inheritdoc cref="AllowNonMembersAttribute"/>
    /// <param name="routes">The routes. They still need <c>RequireAuthorization</c>.</param>
    /// <returns>The routes.</returns>
    public static TBuilder AllowNonMembers<TBuilder>(this TBuilder routes)
        where TBuilder : IEndpointConventionBuilder => routes.WithMetadata(new AllowNonMembersAttribute());

    /// <summary>
    /// Responds to a <see cref="MembershipRequestException"/> with problem details (RFC 9457), so that the routes can call
    /// <see cref="ClientOutcome{T}.Require"/>. The details have the status of the code, the member <c>code</c>, and <c>field</c>, <c>step</c>, <c>condition</c>
    /// and <c>expires_at</c> where they apply. A <see cref="ReplicaUnavailableException"/> gets the code <c>unavailable</c>.
    /// </summary>
    /// <remarks>This includes the exceptions of a returned <see cref="IAsyncEnumerable{T}"/>, until its first item has been written.</remarks>
    /// <param name="routes">The routes.</param>
    /// <returns>The routes.</returns>
    public static TBuilder WithMembershipProblems<TBuilder>(this TBuilder routes)
        where TBuilder : IEndpointConventionBuilder
    {
        // A returned sequence is enumerated after all filters have ended.
        routes.Add(route =>
        {
            if (route.RequestDelegate is { } serve) route.RequestDelegate = context => ServeAsync(context, serve);
        });

        // The handler's own exceptions become results here, before they reach the host's outer filters or MVC's exception filters.
        return routes.AddEndpointFilter(async (context, next) =>
        {
            try
            {
                return await next(context);
            }
            catch (Exception e) when (ProblemOf(e, context.HttpContext.Response) is { } problem)
            {
                return problem;
            }
        });
    }

    private static async Task ServeAsync(HttpContext context, RequestDelegate serve)
    {
        try
        {
            await serve(context);
        }
        catch (Exception e) when (ProblemOf(e, context.Response) is { } problem)
        {
            // The problem would be appended to the part of the result that is already buffered.
            if (context.Response.BodyWriter is { CanGetUnflushedBytes: true, UnflushedBytes: > 0 }) throw;
            await problem.ExecuteAsync(context);
        }
    }

    private static Problem? ProblemOf(Exception exception, HttpResponse response) => exception switch
    {
        _ when response.HasStarted => null,
        MembershipRequestException rejected => Problem.Of(rejected),
        ReplicaUnavailableException => new(Code.Unavailable, Code.Unavailable.ToHttpStatus(), Code.Unavailable.ToText()),
        _ => null,
    };
}
