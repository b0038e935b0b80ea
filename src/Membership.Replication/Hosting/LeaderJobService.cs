using Membership.Replication.Jobs;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Hosting;

/// <summary>
/// Runs a job or a subscription of the application while the replica leads. Its health check is "degraded" while the work fails or is stuck, and while the
/// leader does not have it.
/// </summary>
/// <param name="name">The name of the job or of the subscription.</param>
/// <param name="services">The host's services.</param>
/// <param name="run">Does the work of one leadership.</param>
internal sealed class LeaderJobService(string name, IServiceProvider services, Func<Leadership, JobRetries, Task> run) : BackgroundService, IHealthCheck
{
    private static readonly TimeSpan UsualStopMax = TimeSpan.FromSeconds(2);

    private readonly ILogger _logger = GuardedLoggers.Guard(services.GetService<ILogger<MembershipReplica>>());
    private readonly TimeProvider _time = services.GetService<TimeProvider>() ?? TimeProvider.System;
    private volatile JobRetries? _retries;
    private volatile MissingJobMonitor? _missing;

    /// <inheritdoc/>
    public Task<HealthCheckResult> CheckHealthAsync(HealthCheckContext context, CancellationToken cancellationToken = default)
    {
        var problem = _retries?.Watch.Problem ?? (_retries?.Problem is { } failure ? $"{name} fails and is retried: {failure}" : _missing?.Problem);
        Dictionary<string, object> data = _retries?.Watch.Backlog is { } backlog ? new() { ["backlog"] = backlog } : [];
        return Task.FromResult(new HealthCheckResult(problem is null ? HealthStatus.Healthy : HealthStatus.Degraded, problem, data: data));
    }

    /// <inheritdoc/>
    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        await using var slow = _time.CreateTimer(_ => _logger.JobDelaysStop(name), null, UsualStopMax, Timeout.InfiniteTimeSpan).ConfigureAwait(false);
        await base.StopAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        // The work may use any other service, so it waits until all have started.
        var started = services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted;
        using (var either = CancellationTokenSource.CreateLinkedTokenSource(started, stoppingToken))
            await Task.Delay(Timeout.InfiniteTimeSpan, TimeProvider.System, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (stoppingToken.IsCancellationRequested) return;

        var replica = services.GetRequiredService<MembershipReplica>();
        if (replica.StartError is not null) return;
        var retries = _retries = new(name, replica.Meter, _time, _logger);
        var missing = _missing = new(name, _logger);
        var watching = missing.RunAsync(replica.Engine, _time, stoppingToken);
        replica.Meter.Jobs[name] = retries.Watch;
        try
        {
            await replica.RunAsLeaderAsync(LeadAsync, stoppingToken).ConfigureAwait(false);
        }
        finally
        {
            replica.Meter.Jobs.TryRemove(new(name, retries.Watch));
        }

        await watching.ConfigureAwait(false);

        Task LeadAsync(Leadership leadership) => retries.Watch.RunAsync(() => retries.RunAsync(() => run(leadership, retries), leadership.Ended), leadership.Ended);
    }
}
