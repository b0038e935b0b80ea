using Membership.Registry;
using Membership.Registry.Telemetry;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Membership.Web.Authentication;

/// <summary>Exempts the enrolment route from the host's fallback policy, but not from a policy of the route or of its groups.</summary>
/// <remarks>The route gets a policy that admits everyone. <c>AllowAnonymous</c> would also turn off the host's other checks.</remarks>
internal sealed class FallbackExemption(IServiceProvider services, IAuthorizationPolicyProvider policies)
{
    /// <summary>Exempts the route. With <paramref name="warns"/>, it warns at startup unless the host has chosen the route's authorization.</summary>
    public static void AddTo(IEndpointConventionBuilder route, IServiceProvider services, bool warns)
    {
        if (services.GetService<IAuthorizationPolicyProvider>() is not { } policies) return;
        var exemption = new FallbackExemption(services, policies);
        route.Finally(exemption.Apply);
        if (warns) services.GetService<IHostApplicationLifetime>()?.ApplicationStarted.Register(exemption.Warn);
    }

    private static bool IsAuthorization(object item) => item is IAuthorizeData or AuthorizationPolicy or IAuthorizationRequirementData or IAllowAnonymous;

    // The host's final conventions run after Apply, and can add to the policy that it has set.
    private static bool HasOnlyExemption(IEnumerable<object> route) => route.Count(IsAuthorization) == 1;

    private static bool NamesNoPolicy(IAuthorizeData data) => string.IsNullOrWhiteSpace(data.Policy) && string.IsNullOrWhiteSpace(data.Roles);

    private AuthorizationPolicy? FindFallback() => policies.GetFallbackPolicyAsync().GetAwaiter().GetResult();

    private void Apply(EndpointBuilder route)
    {
        if (route.Metadata.Any(IsAuthorization) || FindFallback() is not { } fallback) return;
        route.Metadata.Add(this);
        route.Metadata.Add(new AuthorizationPolicyBuilder().RequireAssertion(context => AdmitsAsync(context, route.Metadata, fallback)).Build());
    }

    private void Warn()
    {
        if (FindFallback() is null) return;
        var logger = services.GetRequiredService<ILogger<RegistryHandlers>>();
        foreach (var route in services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>())
        {
            if (route.Metadata.Contains(this) && HasOnlyExemption(route.Metadata)) logger.EnrolmentSkipsFallbackPolicy(route.RoutePattern.RawText);
        }
    }

    private async Task<bool> AdmitsAsync(AuthorizationHandlerContext context, IList<object> route, AuthorizationPolicy fallback)
    {
        // This sets HttpContext.User. If the exemption's policy named these schemes, their users could also satisfy a policy that the host adds later.
        var http = context.Resource as HttpContext;
        if (http is not null && HasOnlyExemption(route)) await http.RequestServices.GetRequiredService<IPolicyEvaluator>().AuthenticateAsync(fallback, http);

        // A final convention of the host can still ask for the default policy. ASP.NET Core omits that policy for a route that has another one.
        if (!route.OfType<IAuthorizeData>().Any(NamesNoPolicy) || route.OfType<AuthorizationPolicy>().Count() > 1) return true;
        if (http is null) return false;
        var authorization = http.RequestServices.GetRequiredService<IAuthorizationService>();
        return (await authorization.AuthorizeAsync(context.User, http, await policies.GetDefaultPolicyAsync())).Succeeded;
    }
}
