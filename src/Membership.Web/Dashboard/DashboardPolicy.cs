using Membership.Web.Authentication;
using Membership.Web.Http;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Infrastructure;
using Microsoft.AspNetCore.Http;

namespace Membership.Web.Dashboard;

/// <summary>Decides whether the host has chosen the readers of the dashboard. A mere login for a group of routes is not such a choice.</summary>
internal static class DashboardPolicy
{
    /// <summary>The first metadata of the dashboard's own route group. Earlier metadata comes from the host's groups around it.</summary>
    public static object Start { get; } = new();

    /// <summary>Returns true when the authorization that the request has passed replaces the dashboard's own check.</summary>
    public static bool Admits(HttpContext context)
    {
        if (!EndpointPolicy.Applies(context)) return false;
        var all = context.GetEndpoint()!.Metadata;
        var own = all.SkipWhile(item => item != Start).ToList();
        return all.Any(NamesPolicyOrRole) || own.Exists(NeedsMoreThanLogin)
            || (own.Exists(item => item is IAuthorizeData or AuthorizationPolicy) && HasLogin(context));
    }

    private static bool NamesPolicyOrRole(object item) => item switch
    {
        IAuthorizeData data => !string.IsNullOrWhiteSpace(data.Policy) || !string.IsNullOrWhiteSpace(data.Roles),
        AuthorizationPolicy policy => policy.Requirements.OfType<RolesAuthorizationRequirement>().Any(),
        _ => false,
    };

    private static bool NeedsMoreThanLogin(object item) =>
        item is AuthorizationPolicy policy && policy.Requirements.Any(requirement => requirement is not DenyAnonymousAuthorizationRequirement);

    // Every node can sign, so a signature is not a login.
    private static bool HasLogin(HttpContext context) =>
        context.User.Identities.Any(identity => identity.IsAuthenticated && !NodeSchemes.Includes(identity.AuthenticationType));
}
