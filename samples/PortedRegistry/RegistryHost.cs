using System.Net;
using Membership.Registry;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;

namespace PortedRegistry;

/// <summary>A registry with its own endpoint and its own table of nodes, in which a replica has the place of the Go package.</summary>
public static class RegistryHost
{
    private const int ConnectionsMax = 10_000;

    /// <summary>Returns the builder of one replica's host.</summary>
    public static WebApplicationBuilder CreateBuilder(string[] args)
    {
        var builder = WebApplication.CreateBuilder(args);
        var settings = builder.Configuration;

        builder.Services.AddMembership(settings);
        builder.Services.Configure<RegistryOptions>(options => options.BePilotCompatible());
        builder.Services.AddMembershipSubscription<Callbacks>("callbacks");

        builder.Services.AddSingleton(new Database(settings["Database"] ?? "Data Source=registry.db"));
        builder.Services.AddSingleton<NodeMessages>();
        builder.Services.AddSingleton<Messages>();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Limits.MaxConcurrentConnections = ConnectionsMax;
            kestrel.Listen(IPEndPoint.Parse(settings["Listen"] ?? "127.0.0.1:9000"), port =>
            {
                if (settings.GetSection("Kestrel:Certificates:Default").Exists()) port.UseHttps();
                port.UseConnectionHandler<ClientEndpoint>();
            });
        });
        return builder;
    }
}
