using Membership.Client;
using Membership.Protocol.Tokens;
using Membership.Registry;
using Membership.Registry.Hosting;
using Membership.Registry.Wire;
using Membership.Replication;
using Membership.Replication.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds the registry to a host: its handlers and the endpoint for clients.</summary>
public static class MembershipRegistryServices
{
    /// <summary>
    /// Adds a replica and its registry, with options from the sections <c>Membership</c> and <c>Registry</c>. The application then injects
    /// <see cref="IMembership"/>. The endpoint for remote clients is opened only if <c>Registry:EndPoint</c> is set.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="configuration">The configuration, or a section of it, that contains both sections. A second call with the same one does nothing.</param>
    /// <returns>The services.</returns>
    /// <exception cref="InvalidOperationException">An earlier call has added another replica.</exception>
    public static IServiceCollection AddMembership(this IServiceCollection services, IConfiguration configuration)
    {
        ArgumentNullException.ThrowIfNull(configuration);
        var added = new AddedReplica(configuration.GetSection("Membership"));
        foreach (var earlier in services.Where(service => service.ServiceType == typeof(AddedReplica)).Select(service => (AddedReplica)service.ImplementationInstance!))
        {
            if (earlier.Section.AsEnumerable().SequenceEqual(added.Section.AsEnumerable()) && earlier.Section.Exists()) return services;
            if (earlier.Section["ReplicaId"] is { } first && added.Section["ReplicaId"] is not null)
                throw new InvalidOperationException($"A host has one replica, and AddMembership has already added '{first}'. Run the second replica in another host.");
        }

        services.AddSingleton(added).AddMembershipReplica(added.Section);
        var registry = configuration.GetSection("Registry");
        return services.AddRegistry(registry, configure: null, RegistryConfiguration.HasEndPoint(registry));
    }

    /// <summary>
    /// Adds <see cref="IMembership"/>, <see cref="RegistryHandlers"/>, and a <see cref="RegistryServer"/> that starts and stops with the host. The host also needs
    /// <c>AddMembershipReplica</c>. It does not start if an option is invalid.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="wire">The address of the endpoint, and its limits.</param>
    /// <param name="secret">
    /// The cluster's secret, which the caller disposes. The replica's <see cref="MembershipReplicaOptions.SecretId"/> and
    /// <see cref="MembershipReplicaOptions.PeerKey"/> are derived from it, unless they are already set.
    /// </param>
    /// <param name="configure">Sets the options of the registry; null for the defaults.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddMembershipRegistry(
        this IServiceCollection services, WireOptions wire, ClusterSecret secret, Action<RegistryOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(wire);
        ArgumentNullException.ThrowIfNull(secret);
        services.AddSingleton(secret);
        return services.AddRegistry((setup, _) => setup.Wire = wire, (options, _) => configure?.Invoke(options), listens: true);
    }

    /// <summary>
    /// Adds the registry with options from a configuration section. The settings have the names of the properties of <see cref="RegistryOptions"/> and
    /// <see cref="WireOptions"/>. An unknown name is an error.
    /// </summary>
    /// <param name="services">The host's services.</param>
    /// <param name="section">
    /// The section. Further settings are <c>SecretFile</c> or <c>Secret</c> (base64) with the cluster's secret, <c>AdminTokensFile</c> with one admin token per line, and
    /// <c>Certificate</c> with <c>CertificateFile</c> and <c>KeyFile</c>. The certificate and its key are PEM files, which are read again after each change.
    /// </param>
    /// <param name="configure">Sets further options of the registry; null for none.</param>
    /// <returns>The services.</returns>
    public static IServiceCollection AddMembershipRegistry(
        this IServiceCollection services, IConfiguration section, Action<RegistryOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(services);
        ArgumentNullException.ThrowIfNull(section);
        return services.AddRegistry(section, configure, listens: true);
    }

    private static IServiceCollection AddRegistry(this IServiceCollection services, IConfiguration section, Action<RegistryOptions>? configure, bool listens)
    {
        if (RegistryConfiguration.HasSecret(section)) services.AddSingleton(LoadSecret);
        else services.TryAddSingleton(LoadSecret);
        return services.AddRegistry((setup, provider) => RegistryConfiguration.Apply(SettingsOf(provider), setup, listens), Configure, listens);

        IConfiguration SettingsOf(IServiceProvider provider) => ContentRoot.ResolveFiles(section, provider);

        ClusterSecret LoadSecret(IServiceProvider provider) => RegistryConfiguration.LoadSecret(SettingsOf(provider));

        void Configure(RegistryOptions options, IServiceProvider provider)
        {
            if (provider.GetService<WithoutTokensFile>() is null) RegistryConfiguration.Apply(SettingsOf(provider), options);
            else RegistryConfiguration.ApplyWithoutTokensFile(SettingsOf(provider), options);
            configure?.Invoke(options);
        }
    }

    private static IServiceCollection AddRegistry(
        this IServiceCollection services, Action<WireSetup, IServiceProvider> wire, Action<RegistryOptions, IServiceProvider> configure, bool listens)
    {
        services.AddOptions<RegistryOptions>().Configure(configure).ValidateOnStart();
        services.AddOptions<WireSetup>().Configure(wire).ValidateOnStart();
        services.AddOptions<MembershipReplicaOptions>().PostConfigure<IServiceProvider>((options, provider) =>
        {
            try
            {
                var secret = provider.GetRequiredService<ClusterSecret>();
                options.SecretId ??= secret.Id;
                if (options.PeerKey.IsEmpty) options.PeerKey = secret.MakePeerKey();
                options.AcceptOtherOf(secret);
            }
            catch (OptionsValidationException e)
            {
                // The host reports these problems together with all other invalid options.
                options.Unread = [.. options.Unread, .. e.Failures];
            }
        });
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<RegistryOptions>, RegistryOptionsValidator>());
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IValidateOptions<WireSetup>, RegistryOptionsValidator>());
        services.AddSingleton(CreateHandlers);
        services.AddSingleton(provider => new RegistryServer(
            provider.GetRequiredService<RegistryHandlers>(),
            provider.GetRequiredService<IOptions<WireSetup>>().Value.Wire,
            provider.GetService<ILoggerFactory>(),
            provider.GetService<TimeProvider>()));
        services.TryAddSingleton<IMembership>(provider => provider.GetRequiredService<RegistryHandlers>().CreateClient());
        if (listens) services.AddSingleton<IHostedService, RegistryServerService>();
        else services.AddSingleton<IHostedService, RegistryHandlersService>();
        return services;
    }

    private static RegistryHandlers CreateHandlers(IServiceProvider provider)
    {
        var handlers = new RegistryHandlers(
            provider.GetRequiredService<MembershipReplica>(),
            provider.GetRequiredService<IOptions<RegistryOptions>>().Value,
            provider.GetRequiredService<ClusterSecret>(),
            provider.GetService<TimeProvider>(),
            provider.GetService<ILogger<RegistryHandlers>>());
        handlers.Gate.Budgets.TryUse(provider.GetRequiredService<IOptions<WireSetup>>().Value.Wire);
        return handlers;
    }

    private sealed record AddedReplica(IConfigurationSection Section);
}
