using System.Diagnostics.CodeAnalysis;
using Membership;
using Membership.Replication;
using Membership.Replication.Hosting;
using Membership.Replication.Jobs;
using Membership.Replication.Watch;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Adds work that runs on one replica at a time: subscriptions and jobs. Every replica of the cluster must add the same work.</summary>
public static class MembershipJobServices
{
    private const int NameLengthMax = 63;

    /// <summary>
    /// Delivers every event in order and at least once to a subscriber, while this replica leads. The next leader continues where this one stopped. A new
    /// subscription begins with the first event of the cluster, or with a gap if that event is gone.
    /// </summary>
    /// <typeparam name="TSubscriber">The subscriber. It is resolved in a new scope for each call.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">Identifies the subscription and its cursor: 1 to 63 characters of <c>a-z 0-9 -</c>.</param>
    /// <param name="filter">Selects the events; null for all.</param>
    /// <returns>The services.</returns>
    /// <exception cref="ArgumentException">The name is invalid, or another job or subscription has it.</exception>
    public static IServiceCollection AddMembershipSubscription<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TSubscriber>(
        this IServiceCollection services, string name, WatchFilter? filter = null)
        where TSubscriber : class, ISubscriber
    {
        services.TryAddScoped<TSubscriber>();
        services.AddSingleton(new AddedSubscription(name)).TryAddSingleton(provider => new MembershipSubscriptions(
            provider.GetRequiredService<MembershipReplica>(), provider.GetServices<AddedSubscription>().Select(added => added.Name)));
        return services.AddJob(name, (provider, leadership, retries) => new Subscription(
            provider.GetRequiredService<MembershipReplica>(),
            leadership,
            filter ?? new(),
            retries,
            call => InScopeAsync<TSubscriber>(provider, call),
            provider.GetService<TimeProvider>() ?? TimeProvider.System).RunAsync());
    }

    /// <summary>Runs a job each time that this replica begins to lead.</summary>
    /// <typeparam name="TJob">The job. It is resolved in a new scope for each run.</typeparam>
    /// <param name="services">The host's services.</param>
    /// <param name="name">Identifies the job in the log, the metrics and the health: 1 to 63 characters of <c>a-z 0-9 -</c>.</param>
    /// <returns>The services.</returns>
    /// <exception cref="ArgumentException">The name is invalid, or another job or subscription has it.</exception>
    public static IServiceCollection AddMembershipLeaderJob<[DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicConstructors)] TJob>(
        this IServiceCollection services, string name)
        where TJob : class, ILeaderJob
    {
        services.TryAddScoped<TJob>();
        return services.AddJob(name, (provider, leadership, _) => InScopeAsync<TJob>(provider, job => job.RunAsync(leadership)));
    }

    private static IServiceCollection AddJob(this IServiceCollection services, string name, Func<IServiceProvider, Leadership, JobRetries, Task> run)
    {
        ArgumentNullException.ThrowIfNull(name);
        if (!NameRules.IsLabel(name, NameLengthMax)) throw new ArgumentException("A name has 1 to 63 of a-z, 0-9 and '-'.", nameof(name));
        if (services.Any(service => service.ServiceType == typeof(LeaderJobService) && name.Equals(service.ServiceKey)))
            throw new ArgumentException($"Another job or subscription has the name '{name}'.", nameof(name));

        services.AddKeyedSingleton(name, (provider, _) => new LeaderJobService(name, provider, (leadership, retries) => run(provider, leadership, retries)));
        services.AddSingleton<IHostedService>(Resolve);
        services.AddHealthChecks().Add(new HealthCheckRegistration($"membership-job-{name}", Resolve, HealthStatus.Degraded, [MembershipReplicaHealthChecks.ReadyTag]));
        return services;

        LeaderJobService Resolve(IServiceProvider provider) => provider.GetRequiredKeyedService<LeaderJobService>(name);
    }

    private static async Task InScopeAsync<T>(IServiceProvider provider, Func<T, Task> use)
        where T : notnull
    {
        var scope = provider.CreateAsyncScope();
        await using var disposal = scope.ConfigureAwait(false);
        await use(scope.ServiceProvider.GetRequiredService<T>()).ConfigureAwait(false);
    }

    private sealed record AddedSubscription(string Name);
}
