using System.Net;
using Membership.Protocol.Tokens;
using Membership.Registry;
using Membership.Replication;
using Membership.Web;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Server.Web;

/// <summary>Serves the operator's page.</summary>
internal sealed class DashboardServer(
    MembershipReplica replica, DashboardPlan plan, ILoggerFactory loggers, IOptions<RegistryOptions> registryOptions,
    RegistryServer? registry = null, ClusterSecret? secret = null) : IHostedService, IAsyncDisposable
{
    private WebApplication? _web;

    /// <exception cref="IOException">The port is in use.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _web = WebPorts.Build(loggers, AddServices, kestrel => kestrel.Listen(IPAddress.Loopback, plan.Port, listen => listen.UseMembershipLimits()));
        _web.Use(HostCheck.AdmitAsync);

        // Without tokens everyone may read the dashboard, because a proxy on this machine may require its own login.
        _web.MapMembershipPage("/", plan.Tokens is null ? PageReaders.Everyone : PageReaders.Admins);
        await _web.StartAsync(cancellationToken);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (_web is not null) await _web.StopAsync(cancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        if (_web is not null) await _web.DisposeAsync();
    }

    private void AddServices(IServiceCollection services)
    {
        services.AddSingleton(replica).Configure<RegistryOptions>(options => plan.Tokens?.ApplyTo(options));
        if (registry is not null) services.AddSingleton(registry);

        // The dashboard says which line of the token file an admin's id stands for, even if it requires no token itself.
        services.Configure<RegistryOptions>(options => options.AdminTokensFile ??= registryOptions.Value.AdminTokensFile);
        if (secret is not null) services.AddSingleton(secret);
    }
}
