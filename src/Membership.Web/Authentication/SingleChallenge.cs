using System.Security.Claims;
using Membership.Client;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Web.Authentication;

/// <summary>Lets only the scheme that has refused a signature answer the request.</summary>
/// <remarks>
/// ASP.NET Core challenges each scheme of a route in turn. An earlier login could write its own body, and a later one would throw, because the response has
/// started.
/// </remarks>
/// <param name="inner">The host's service.</param>
internal sealed class SingleChallenge(IAuthenticationService inner) : IAuthenticationService
{
    /// <summary>Wraps the service that <c>AddAuthentication</c> has added, unless it is wrapped already.</summary>
    public static void AddTo(IServiceCollection services)
    {
        var added = services.LastOrDefault(service => service.ServiceType == typeof(IAuthenticationService) && !service.IsKeyedService);
        if (added is null || added.ImplementationFactory?.Target is Wrapper) return;
        services[services.IndexOf(added)] = new(typeof(IAuthenticationService), new Wrapper(added).Create, added.Lifetime);
    }

    public async Task ChallengeAsync(HttpContext context, string? scheme, AuthenticationProperties? properties)
    {
        if (RefusalAnswer.IsWritten(context)) return;
        await inner.ChallengeAsync(context, await FindRefusingSchemeAsync(context) ?? scheme, properties);
    }

    public Task<AuthenticateResult> AuthenticateAsync(HttpContext context, string? scheme) => inner.AuthenticateAsync(context, scheme);

    public Task ForbidAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) =>
        RefusalAnswer.IsWritten(context) ? Task.CompletedTask : inner.ForbidAsync(context, scheme, properties);

    public Task SignInAsync(HttpContext context, string? scheme, ClaimsPrincipal principal, AuthenticationProperties? properties) =>
        inner.SignInAsync(context, scheme, principal, properties);

    public Task SignOutAsync(HttpContext context, string? scheme, AuthenticationProperties? properties) => inner.SignOutAsync(context, scheme, properties);

    // A scheme keeps its result for the request, so the signature is not checked again.
    private async Task<string?> FindRefusingSchemeAsync(HttpContext context)
    {
        if (!context.Request.Headers.ContainsKey(SignatureBase.InputHeader)) return null;
        var policy = await RoutePolicy.FindAsync(context);
        foreach (var scheme in policy?.AuthenticationSchemes.Where(NodeSchemes.Includes) ?? [])
        {
            if ((await inner.AuthenticateAsync(context, scheme)).Failure is not null) return scheme;
        }

        return null;
    }

    private sealed class Wrapper(ServiceDescriptor added)
    {
        public SingleChallenge Create(IServiceProvider services) => new((IAuthenticationService)(
            added.ImplementationInstance
            ?? added.ImplementationFactory?.Invoke(services)
            ?? ActivatorUtilities.CreateInstance(services, added.ImplementationType!)));
    }
}
