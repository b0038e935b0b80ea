using System.Runtime.InteropServices;
using Membership.Replication;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.Hosting;

/// <summary>Runs a host that contains a replica, and returns an exit code.</summary>
public static class MembershipReplicaHost
{
    /// <summary>
    /// Runs the host until it is stopped or cannot continue, and returns the exit code for the process. Logs the reason for a failure instead of throwing an
    /// exception. A SIGHUP does not terminate the process.
    /// </summary>
    /// <param name="host">A host with <c>AddMembershipReplica</c>. The caller disposes it.</param>
    /// <param name="token">Stops the host.</param>
    /// <returns>0 after a requested stop; otherwise a code of <see cref="ReplicaExitCode"/>.</returns>
    public static async Task<int> RunReplicaAsync(this IHost host, CancellationToken token = default)
    {
        ArgumentNullException.ThrowIfNull(host);
        var logger = new GuardedLoggers(host.Services.GetRequiredService<ILoggerFactory>()).CreateLogger<MembershipReplica>();
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, signal =>
        {
            signal.Cancel = true;
            logger.IgnoresHangUp();
        });
        try
        {
            // The options are validated first. Otherwise the creation of the replica would fail, and the exception would not name the wrong options of other
            // services.
            foreach (var validator in host.Services.GetServices<IAsyncStartupValidator>()) await validator.ValidateAsync(token).ConfigureAwait(false);
            var fault = host.Services.GetRequiredService<MembershipReplica>().Fault;
            var failure = await RunAsync(host, token).ConfigureAwait(false);
            if (fault.IsCompleted) return ReplicaExitCode.Of((await fault.ConfigureAwait(false)).Kind);
            if (failure is null) return 0;
            logger.CannotRun(ReplicaExitCode.TryAgain, FailureText.Of(failure));
            return ReplicaExitCode.TryAgain;
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested)
        {
            return 0;
        }
        catch (Exception e)
        {
            var code = ReplicaExitCode.Of(e);
            logger.CannotRun(code, FailureText.Of(e));
            return code;
        }
    }

    // Throws only for a failed start. After that, no exception means a wrong setting, so it is returned instead.
    private static async Task<Exception?> RunAsync(IHost host, CancellationToken token)
    {
        Exception? cause = null;
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        var starting = host.StartAsync(token);

        // During the start, a stop also cancels the services. The last callback runs first, so this one can't mistake their reaction for the cause.
        using var atStop = stopping.Register(() => cause = token.IsCancellationRequested ? null : FindCauseOfStop(host.Services));
        try
        {
            await starting.ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested || stopping.IsCancellationRequested)
        {
            return cause;
        }

        try
        {
            await host.WaitForShutdownAsync(token).ConfigureAwait(false);
            return null;
        }
        catch (Exception e)
        {
            return cause ?? FindFailedStop(e, host.Services);
        }
    }

    // The host also stops for a background service that lets a cancellation escape, such as an HTTP timeout.
    private static Exception? FindCauseOfStop(IServiceProvider services)
    {
        if (services.GetRequiredService<IOptions<HostOptions>>().Value.BackgroundServiceExceptionBehavior == BackgroundServiceExceptionBehavior.Ignore)
            return null;
        var failed = BackgroundTasks(services).FirstOrDefault(task => task.IsFaulted || task.IsCanceled);
        return failed is null ? null : failed.Exception?.InnerException ?? new TaskCanceledException(failed);
    }

    // A requested stop is still a normal one if a service exceeds the shutdown timeout, or turns its cancellation into another exception.
    private static Exception? FindFailedStop(Exception thrown, IServiceProvider services)
    {
        if (thrown is OperationCanceledException || BackgroundTasks(services).Any(task => task.Exception?.InnerException == thrown)) return null;
        if (thrown is not AggregateException several) return thrown;
        return several.InnerExceptions.FirstOrDefault(one => FindFailedStop(one, services) is not null);
    }

    private static IEnumerable<Task> BackgroundTasks(IServiceProvider services) =>
        services.GetServices<IHostedService>().OfType<BackgroundService>().Select(service => service.ExecuteTask).OfType<Task>();
}
