using Membership.Replication.Jobs;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Membership.Replication.Hosting;

/// <summary>Runs a job or a subscription of the application while the replica leads. Its health check is "degraded" while the work fails.</summary>
/// <param name="name">The name of the job or of the subscription.</param>
/// <param name="services">The host's services.</param>
/// <param name="run">Does the work of one leadership.</param>
internal sealed class LeaderJobService(string name, IServiceProvider services, Func<Leadership, JobRetries, Task> run) : BackgroundService, IHealthCheck
{
    private static readonly TimeSpan UsualStopMax = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = services.GetService<ILogger<MembershipReplica>>() ?? NullLogger<MembershipReplica>.Instance;
    private readonly TimeProvider _time = services.GetService<TimeProvider>() ?? TimeProvider.System;
    private volatile JobRetries? _retries;

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default) =>
        Task.FromResult(_retries?.Problem is { } problem ? HealthCheckResult.Degraded($"{name} fails and is retried: {problem}") : HealthCheckResult.Healthy());

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await using var slow = _time.CreateTimer(_ => _logger.JobDelaysStop(name), null, UsualStopMax, Timeout.InfiniteTimeSpan).ConfigureAwait(false);
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The services of a host start in the order in which they were added, so the replica may start after this service.
        var started = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(started, stoppingToken))
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stoppingToken.IsCancellationRequested) return;

        var replica = services.GetRequiredService<MembershipReplica>();
        var retries = _retries = new(name, replica.Meter, _time, _logger);
        await replica.RunAsLeaderAsync(leadership => retries.RunAsync(() => run(leadership, retries), leadership.Ended), stoppingToken).ConfigureAwait(false);
    }
}
