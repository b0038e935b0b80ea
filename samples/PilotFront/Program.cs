using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Membership.Client;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Diagnostics.HealthChecks;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Https;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using PilotFront;
using PilotFront.Clients;
using PilotFront.Cluster;
using PilotFront.Old;

// The exit codes of sysexits.h, as in the other programs of this repository.
const int WrongUsage = 64, TryAgain = 75;

if (args is [] or ["--help"])
{
    Console.WriteLine(FrontSettings.Usage);
    return args is [] ? WrongUsage : 0;
}

try
{
    var settings = FrontSettings.Read(args, Environment.GetEnvironmentVariables());
    var tls = settings.ReplicaAuthorities is { } authorities ? new ClientTls { Authorities = authorities } : null;
    await using var cluster = new MembershipClient(
        new() { Cluster = settings.Cluster, Replicas = settings.Replicas, Tls = tls }, ClientIdentity.AdminToken(settings.AdminToken));
    await using var relay = new ReplicaRelay(settings.Replicas, tls);
    var store = new FrontStore(settings.Data, settings.OldAdminToken);
    using var ids = new NodeIds(cluster, store);

    var builder = WebApplication.CreateEmptyBuilder(new());
    builder.Logging.AddSimpleConsole(console => (console.TimestampFormat, console.UseUtcTimestamp, console.SingleLine) = ("yyyy-MM-dd'T'HH:mm:ss.fff'Z' ", true, true))
        .AddFilter("Microsoft", LogLevel.Warning).AddFilter("Microsoft.Extensions.Hosting", LogLevel.None);
    builder.Services.AddSingleton(settings).AddSingleton(cluster).AddSingleton(relay).AddSingleton(store).AddSingleton(ids).AddSingleton<JoinProofs>();
    builder.Services.AddSingleton<Repetition>().AddHostedService(services => services.GetRequiredService<Repetition>());
    builder.Services.AddSingleton<Differences>().AddSingleton<ClusterOnlyChanges>();
    builder.Services.AddSingleton<NodeCopies>().AddSingleton<Registrations>().AddSingleton<ClientConnections>().AddRouting();
    builder.Services.AddHealthChecks().AddCheck<Repetition>("old registry");
    builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration().ConfigureKestrel(kestrel =>
    {
        kestrel.Listen(settings.Listen, Serve);
        if (settings.HealthPort is { } port) kestrel.Listen(IPAddress.Loopback, port);
    });

    await using var host = builder.Build();
    host.MapHealthChecks("/health", new HealthCheckOptions
    {
        ResponseWriter = (context, report) => context.Response.WriteAsJsonAsync(
            report.Entries.Values.Select(entry => new { status = $"{entry.Status}", text = entry.Description, data = entry.Data }).Single()),
    });
    await host.Services.GetRequiredService<Repetition>().PrepareAsync(CancellationToken.None);
    await host.StartAsync();
    host.Services.GetRequiredService<ILogger<FrontSettings>>().LogInformation("Clients are served at {EndPoint}.", settings.Listen);
    await host.WaitForShutdownAsync();
    return 0;

    void Serve(ListenOptions listen)
    {
        if (settings.Certificate is { } certificate)
            listen.UseHttps(new TlsHandshakeCallbackOptions { OnConnection = _ => new(new SslServerAuthenticationOptions { ServerCertificateContext = certificate }) });
        listen.UseConnectionHandler<ClientConnections>();
    }
}
catch (Exception e) when (e is FormatException or PlaintextTokenException)
{
    Console.Error.WriteLine(e.Message);
    return WrongUsage;
}
catch (Exception e) when (e is IOException or SocketException or UnauthorizedAccessException or MembershipRequestException or OldRegistryException)
{
    Console.Error.WriteLine(e.Message);
    return TryAgain;
}
