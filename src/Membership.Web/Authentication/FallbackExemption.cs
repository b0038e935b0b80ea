using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web.Authentication;

/// <summary>Exempts a route that checks its own credential from the host's fallback policy, but not from a policy of the route or of its groups.</summary>
/// <remarks>The route gets a policy that admits everyone. <c>AllowAnonymous</c> would also turn off the host's other checks.</remarks>
internal static class FallbackExemption
{
    /// <summary>Changes the route. Call it after the host's conventions.</summary>
    public static void Apply(EndpointBuilder route)
    {
        if (route.Metadata.Any(item => item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData or IAllowAnonymous)) return;
        var policies = route.ApplicationServices.GetService<IAuthorizationPolicyProvider>();
        if (policies?.GetFallbackPolicyAsync().GetAwaiter().GetResult() is null) return;
        route.Metadata.Add(new AuthorizationPolicyBuilder().RequireAssertion(context => AdmitsAsync(context, route.Metadata, policies)).Build());
    }

    // A final convention of the host can still ask for the default policy. ASP.NET Core omits that policy for a route that has another one.
    private static async Task<bool> AdmitsAsync(AuthorizationHandlerContext context, IList<object> route, IAuthorizationPolicyProvider policies)
    {
        if (!route.OfType<IAuthorizeData>().Any(NamesNoPolicy) || route.OfType<AuthorizationPolicy>().Count() > 1) return true;
        if (context.Resource is not HttpContext http) return false;
        var authorization = http.RequestServices.GetRequiredService<IAuthorizationService>();
        return (await authorization.AuthorizeAsync(context.User, http, await policies.GetDefaultPolicyAsync())).Succeeded;
    }

    private static bool NamesNoPolicy(IAuthorizeData data) => string.IsNullOrWhiteSpace(data.Policy) && string.IsNullOrWhiteSpace(data.Roles);
}
