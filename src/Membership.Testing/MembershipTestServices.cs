using Membership.Client;
using Membership.Protocol.Tokens;
using Membership.Registry;
using Membership.Registry.Hosting;
using Membership.Replication;
using Membership.Replication.Hosting;
using Membership.Testing;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Puts a replica of a test cluster into a host.</summary>
public static class MembershipTestServices
{
    /// <summary>Replaces the host's replica with the present leader of a test cluster. So the host's jobs and subscriptions run.</summary>
    /// <param name="services">The host's services, after the application has added its own.</param>
    /// <param name="cluster">The cluster. It must live longer than the host.</param>
    /// <returns>The services.</returns>
    /// <remarks>See <see cref="UseMembershipTestReplica"/> for what is replaced.</remarks>
    public static IServiceCollection UseMembershipTestCluster(this IServiceCollection services, MembershipTestCluster cluster)
    {
        ArgumentNullException.ThrowIfNull(cluster);
        return services.UseMembershipTestReplica(cluster.Leader);
    }

    /// <summary>
    /// Replaces the host's replica, its <see cref="IMembership"/> and its <see cref="TimeProvider"/> with those of a test cluster. The host then needs no
    /// settings of a replica, no secret and no file of tokens. It opens no endpoint for clients, and ignores the settings of that endpoint. The other options
    /// of the registry stay in effect.
    /// </summary>
    /// <param name="services">The host's services, after the application has added its own.</param>
    /// <param name="replica">
    /// A running replica. The host neither starts nor stops it. A kill stands for the end of the host's process, so start a new host after a restart.
    /// </param>
    /// <returns>The services.</returns>
    public static IServiceCollection UseMembershipTestReplica(this IServiceCollection services, TestReplica replica)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(replica);
        var (cluster, running) = (replica.Cluster, replica.Replica);
        foreach (var service in services.Where(IsHostedPart).ToList()) services.Remove(service);

        services.ResetOptions<WireSetup>().ResetOptions<MembershipReplicaOptions>();
        services.AddOptions<MembershipReplicaOptions>().ValidateOnStart().Configure(options =>
        {
            if (services.Any(IsHostedPart))
                throw new InvalidOperationException("Call UseMembershipTestCluster or UseMembershipTestReplica after AddMembership.");
            (options.ClusterId, options.ReplicaId) = (running.ClusterId, replica.Id);
        });
        services.AddSingleton(new WithoutTokensFile()).PostConfigure<RegistryOptions>(options => options.AdminTokens.Add(MembershipTestCluster.AdminToken));
        services.PostConfigure<RegistryOptions>(options => options.FindTimeOfProof = cluster.ProofTimes.Find);

        // The host does not dispose the objects that it receives as instances.
        services.RemoveAll<MembershipReplica>().AddSingleton(running).RemoveAll<MachineHost>();
        services.RemoveAll<ClusterSecret>().AddSingleton(cluster.Secret);
        services.RemoveAll<TimeProvider>().AddSingleton(cluster.Time);
        services.TryAddSingleton(provider => new RegistryHandlers(
            running,
            provider.GetRequiredService<IOptions<RegistryOptions>>().Value,
            cluster.Secret,
            cluster.Time,
            provider.GetService<ILogger<RegistryHandlers>>()));
        return services.RemoveAll<IMembership>().AddSingleton(provider => ClientOf(replica, provider.GetRequiredService<RegistryHandlers>()));
    }

    private static bool IsHostedPart(ServiceDescriptor service) =>
        service.ImplementationType is { } type
        && (type == typeof(MembershipReplicaService) || type == typeof(RegistryServerService) || type == typeof(RegistryHandlersService));

    private static IServiceCollection ResetOptions<T>(this IServiceCollection services)
        where T : class =>
        services.RemoveAll<IConfigureOptions<T>>().RemoveAll<IPostConfigureOptions<T>>().RemoveAll<IValidateOptions<T>>();

    private static IMembership ClientOf(TestReplica replica, RegistryHandlers handlers) => replica.Cluster.NewClient(
        () => replica.IsRunning && replica.Handlers.Replica == handlers.Replica ? handlers : throw new InvalidOperationException(
            $"Replica {replica} of this host was killed. Start a new host after the restart, or give the host another replica with UseMembershipTestReplica."));
}
