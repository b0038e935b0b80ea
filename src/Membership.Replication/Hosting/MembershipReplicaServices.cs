using Membership.Replication;
using Membership.Replication.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds a replica to a host.</summary>
public static class MembershipReplicaServices
{
    /// <summary>
    /// Adds a <see cref="MembershipReplica"/> and its health checks. The replica starts and stops with the host. The host fails to start with invalid options.
    /// When the host stops, a leader first hands leadership over. A replica that stops permanently shuts down the host with an exit code of
    /// <see cref="ReplicaExitCode"/>, unless <see cref="MembershipReplicaOptions.StopHostOnFault"/> is false.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configure">Sets the options. A host has only one replica, so a further call sets more options of the same replica.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddMembershipReplica(this IServiceCollection services, Action<MembershipReplicaOptions> configure)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(configure);
        services.AddOptions<MembershipReplicaOptions>().Configure(configure).ValidateOnStart();
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<MembershipReplicaOptions>, ReplicaOptionsValidator>());
        services.TryAddSingleton(_ => new MachineHost());
        services.TryAddSingleton(provider => new MembershipReplica(
            provider.GetRequiredService<IOptions<MembershipReplicaOptions>>().Value,
            provider.GetService<ILoggerFactory>(),
            provider.GetService<TimeProvider>())
        {
            MachineHost = provider.GetRequiredService<MachineHost>(),
        });
        if (services.Any(service => service.ImplementationType == typeof(MembershipReplicaService))) return services;
        services.AddOptions<MembershipReplicaOptions>().PostConfigure<IServiceProvider>((options, provider) =>
        {
            options.DataFolder = ContentRoot.Resolve(options.DataFolder, provider);
            options.IsForDevelopment |= provider.GetService<IHostEnvironment>()?.IsDevelopment() is true;
        });
        services.AddSingleton<IHostedService, MembershipReplicaService>();
        services.AddHealthChecks().AddMembershipReplica();
        return services;
    }

    /// <summary>
    /// Adds a replica as <see cref="AddMembershipReplica(IServiceCollection, Action{MembershipReplicaOptions})"/> does, with options from a configuration
    /// section. The settings have the names of the options. An unknown name is an error.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="section">
    /// The section. <c>Replicas</c> is a list of <c>{ "Id", "Raft", "Peer" }</c>, where <c>Raft</c> and <c>Peer</c> have the form <c>host:port</c>.
    /// <c>Tls</c> has <c>CertificateFile</c>, <c>KeyFile</c> and <c>AuthorityFile</c>, which name PEM files. <c>Bootstrap</c> is ignored in a
    /// settings file.
    /// </param>
    /// <param name="configure">Sets further options, or replaces those of the section; null for none.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddMembershipReplica(
        this IServiceCollection services, IConfiguration section, Action<MembershipReplicaOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(section);
        services.AddOptions<MembershipReplicaOptions>().Configure<IServiceProvider>((options, provider) =>
        {
            var mayBootstrap = options.Bootstrap || BootstrapSetting.IsDeliberate(section);
            ReplicaConfiguration.Apply(ContentRoot.ResolveFiles(section, provider), options);
            options.Bootstrap &= mayBootstrap;
        });
        return services.AddMembershipReplica(options => configure?.Invoke(options));
    }
}

/// <summary>Adds the health checks of a replica.</summary>
public static class MembershipReplicaHealthChecks
{
    /// <summary>The tag of the check that shows whether the process should continue to run.</summary>
    public const string LiveTag = "live";

    /// <summary>The tag of the check that shows whether requests should be sent to this replica.</summary>
    public const string ReadyTag = "ready";

    /// <summary>
    /// Adds two checks. <c>membership-live</c>, with <see cref="LiveTag"/>, fails when the replica has stopped for good. <c>membership-ready</c>, with
    /// <see cref="ReadyTag"/>, fails when the replica cannot serve changes now. The data of each result contains a value for each single check: <c>ok</c>, or
    /// the problem and what to do.
    /// </summary>
    /// <param name="builder">
    /// The builder of the host's health checks. The host's services must contain the <see cref="Membership.Replication.MembershipReplica"/>.
    /// </param>
    /// <returns>The builder.</returns>
    public static IHealthChecksBuilder AddMembershipReplica(this IHealthChecksBuilder builder)
    {
        ArgumentNullException.ThrowIfNull(builder);
        return builder.AddCheck<ReplicaLiveCheck>("membership-live", tags: [LiveTag]).AddCheck<ReplicaReadyCheck>("membership-ready", tags: [ReadyTag]);
    }
}
