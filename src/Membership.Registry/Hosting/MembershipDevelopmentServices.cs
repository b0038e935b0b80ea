using System.Net;
using Membership.Client;
using Membership.Registry.Hosting;
using Membership.Replication;
using Membership.Replication.Telemetry;
using Membership.Replication.Transport;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a replica for development to a host.</summary>
public static class MembershipDevelopmentServices
{
    private const string Id = "dev";

    private static readonly string[] SettingsOfDeployment =
        ["Membership:ClusterId", "Membership:ReplicaId", "Membership:DataFolder", "Membership:Replicas", "Registry:Secret", "Registry:SecretFile"];

    /// <summary>
    /// Adds <see cref="IMembership"/> with a cluster of one that needs no secret, port or settings, in place of <c>AddMembership</c>. The cluster's id is
    /// <c>dev</c>. Other settings of the sections <c>Membership</c> and <c>Registry</c> apply, such as admin tokens.
    /// </summary>
    /// <param name="builder">The builder of a host whose environment is <c>Development</c>.</param>
    /// <param name="folder">Keeps the state between runs, relative to the content root. With null, each run begins empty in a temporary folder.</param>
    /// <returns>The host's services.</returns>
    /// <exception cref="InvalidOperationException">The host has another environment, or the settings of a deployed replica.</exception>
    public static IServiceCollection AddDevelopmentMembership(this IHostApplicationBuilder builder, string? folder = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        RefuseDeployment(builder);
        var kept = folder is null ? null : Path.GetFullPath(folder, builder.Environment.ContentRootPath);
        var services = builder.Services;
        services.AddSingleton(provider => new DevelopmentFolder(kept, GuardedLoggers.Guard(provider.GetService<ILogger<MembershipReplica>>())));
        services.AddSingleton(provider => provider.GetRequiredService<DevelopmentFolder>().LoadSecret());
        services.AddMembership(builder.Configuration).AddOptions<MembershipReplicaOptions>().Configure<DevelopmentFolder>((options, own) =>
        {
            (options.ClusterId, options.ReplicaId, options.DataFolder, options.Bootstrap) = (Id, Id, own.Data, true);
            (options.Peers, options.FoundingPauseMs) = (new() { Network = new NoNetwork() }, 0);

            // A killed process leaves its temporary folder behind, with up to two log files of this size.
            if (kept is null) options.SegmentBytes = 1 << 20;
            options.Replicas.Add(new(Id, new IPEndPoint(IPAddress.Loopback, 1)));
        });
        return services;
    }

    private static void RefuseDeployment(IHostApplicationBuilder builder)
    {
        if (!builder.Environment.IsDevelopment())
        {
            throw new InvalidOperationException(
                $"AddDevelopmentMembership works only in the environment Development, and this is {builder.Environment.EnvironmentName}. "
                + "In a deployment, call AddMembership. On a developer's machine, set DOTNET_ENVIRONMENT=Development.");
        }

        if (Array.Find(SettingsOfDeployment, name => builder.Configuration.GetSection(name).Exists()) is { } setting)
        {
            throw new InvalidOperationException(
                $"AddDevelopmentMembership would ignore {setting}. "
                + "In a deployment, call AddMembership. On a developer's machine, move the setting to appsettings.Production.json.");
        }
    }
}
