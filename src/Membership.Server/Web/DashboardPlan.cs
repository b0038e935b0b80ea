using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace Membership.Server.Web;

/// <summary>The operator's page. It is only served on this machine, because it shows everything that an admin may see.</summary>
/// <param name="Port">The loopback port.</param>
/// <param name="Tokens">The tokens, one of which the dashboard requires; null when it requires none.</param>
internal sealed record DashboardPlan(int Port, TokenFiles? Tokens)
{
    /// <summary>Creates the plan from the settings, or returns null when there is no page.</summary>
    /// <param name="settings">The settings.</param>
    /// <param name="tokens">The files of tokens.</param>
    /// <exception cref="FormatException">A setting is wrong; the message names it.</exception>
    public static DashboardPlan? Make(IConfiguration settings, TokenFiles tokens)
    {
        if (settings["page"] is not { } text) return null;
        var port = WebPorts.ReadPort("page", text);
        if (!ReplicaSettings.IsOn(settings, "page-demands-token", otherwise: true)) return new(port, null);
        if (tokens.All.Any()) return new(port, tokens);
        throw new FormatException(
            "page: the dashboard requires a token. Set admin-tokens-file or read-only-tokens-file, or page-demands-token=false behind an authenticating proxy");
    }

    /// <summary>Adds the dashboard.</summary>
    public void AddTo(IServiceCollection services)
    {
        services.AddSingleton(this);
        services.AddHostedService<DashboardServer>();
    }
}
