using Microsoft.AspNetCore.Authentication;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Membership.Web.Authentication;

/// <summary>Tells the library's authentication schemes from those of the host.</summary>
internal static class NodeSchemes
{
    private const string NoAutomaticDefault = "Microsoft.AspNetCore.Authentication.SuppressAutoDefaultScheme";

    public static bool Includes(string? scheme) => scheme is NodeSignatureOptions.Scheme or MemberCertificateOptions.Scheme;

    /// <summary>Returns the library's schemes that the host has added.</summary>
    public static string[] AddedTo(IServiceProvider services) =>
        [.. services.GetService<IOptions<AuthenticationOptions>>()?.Value.SchemeMap.Keys.Where(Includes) ?? []];

    /// <summary>ASP.NET Core makes a scheme the default while there is no other. The host's only scheme stays the default.</summary>
    public static void KeepDefaultOfHost(AuthenticationOptions options)
    {
        if (AppContext.TryGetSwitch(NoAutomaticDefault, out var isSet) && isSet) return;
        if (options.SchemeMap.Keys.Where(scheme => !Includes(scheme)).ToArray() is [var only]) options.DefaultScheme ??= only;
    }
}
