using Membership.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Membership.Server.Web;

/// <summary>Serves the registry's commands, and the routes for machines, over HTTP and HTTPS.</summary>
/// <param name="ports">The addresses.</param>
/// <param name="services">The services with the registry, which is resolved at the start.</param>
internal sealed class CommandServer(CommandPorts ports, IServiceProvider services) : IHostedService, IAsyncDisposable
{
    private const ForwardedHeaders OfProxy = ForwardedHeaders.XForwardedFor | ForwardedHeaders.XForwardedProto | ForwardedHeaders.XForwardedPrefix;

    private WebApplication? _web;

    /// <exception cref="IOException">The port is in use.</exception>
    public async Task StartAsync(CancellationToken cancellationToken)
    {
        var registry = services.GetRequiredService<RegistryServer>();
        _web = WebPorts.Build(
            services.GetRequiredService<ILoggerFactory>(),
            inner =>
            {
                inner.AddSingleton(services.GetRequiredService<RegistryHandlers>()).AddSingleton(registry);
                ports.Machines?.AddTo(inner, services);
            },
            kestrel =>
            {
                if (ports.Http is { } http) kestrel.Listen(http, listen => listen.UseMembershipLimits());
                if (ports.Https is { } https) kestrel.Listen(https, listen => registry.UseTls(listen.UseMembershipLimits()));
            });

        _web.Use(HostCheck.AdmitOriginAsync);

        // A proxy on this machine reports the address and the TLS of its clients. The limits and the check for TLS use them.
        // A machine's signature also covers the host name.
        _web.Use(ForwardedHeader.TranslateAsync);
        _web.UseForwardedHeaders(new() { ForwardedHeaders = ports.Machines is null ? OfProxy : OfProxy | ForwardedHeaders.XForwardedHost });
        ports.Machines?.Map(_web);
        _web.MapMembershipApi().MapGet("/", context => TypedResults.Redirect($"{context.Request.PathBase}/v1/openapi.json").ExecuteAsync(context));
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
}
