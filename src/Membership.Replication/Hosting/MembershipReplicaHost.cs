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

    // Returns the failure that ended the host. A host stops when one of its services fails, but does not report the reason.
    private static async Task<Exception?> RunAsync(IHost host, CancellationToken token)
    {
        Exception? failure = null;
        var stopping = host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStopping;
        using var atStop = stopping.Register(() => failure = FailureIn(host.Services));
        try
        {
            await host.StartAsync(token).ConfigureAwait(false);
            await host.WaitForShutdownAsync(token).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (token.IsCancellationRequested || stopping.IsCancellationRequested)
        {
            // The host was stopped during its start, or a service took longer to stop than the host allows.
        }

        return failure;
    }

    private static Exception? FailureIn(IServiceProvider services) =>
        services.GetRequiredService<IOptions<HostOptions>>().Value.BackgroundServiceExceptionBehavior == BackgroundServiceExceptionBehavior.Ignore
            ? null
            : services.GetServices<IHostedService>().OfType<BackgroundService>().Select(service => service.ExecuteTask?.Exception?.InnerException)
                .FirstOrDefault(e => e is not null);
}
