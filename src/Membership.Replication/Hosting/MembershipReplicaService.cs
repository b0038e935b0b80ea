using Membership.Replication.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Replication.Hosting;

/// <summary>
/// Starts the replica before the other hosted services start, and stops it after them. When the host begins to stop, the replica hands leadership over while
/// it still serves clients. Ends the host when the replica stops for good, see <see cref="MembershipReplicaOptions.StopHostOnFault"/>.
/// </summary>
/// <param name="services">
/// The services of the host, which contain the replica. This class resolves the replica only at the start, after the host has checked the options. If it
/// resolved the replica earlier, the first wrong option would cause an exception, and the host could not report all wrong options together.
/// </param>
/// <param name="lifetime">The lifetime of the host.</param>
internal sealed class MembershipReplicaService(IServiceProvider services, IHostApplicationLifetime lifetime) : IHostedLifecycleService
{
    private MembershipReplica? _replica;
    private bool _stopsLast;

    public async Task StartingAsync(CancellationToken cancellationToken)
    {
        _replica = services.GetRequiredService<MembershipReplica>();
        try
        {
            await _replica.StartAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (Exception e) when (!_replica.StopsHost && e is not (OperationCanceledException or ArgumentException))
        {
            _replica.StartError = e;
            GuardedLoggers.Guard(services.GetService<ILogger<MembershipReplica>>()).HostRunsWithoutReplica(e.Message, e);
        }

        if (_replica.StopsHost) _ = EndHostAtFaultAsync(_replica);
    }

    // A caller that knows only IHostedService begins here.
    public Task StartAsync(CancellationToken cancellationToken) => _replica is null ? StartingAsync(cancellationToken) : Task.CompletedTask;

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken)
    {
        _stopsLast = true;
        return _replica?.GiveLeadershipAwayAsync(cancellationToken) ?? Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => _stopsLast ? Task.CompletedTask : StoppedAsync(cancellationToken);

    // If the stop takes longer than the host allows, it continues in the background. The data folder is safe in any case.
    public async Task StoppedAsync(CancellationToken cancellationToken)
    {
        if (_replica is { } replica) await replica.StopAsync().AsTask().WaitAsync(cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task EndHostAtFaultAsync(MembershipReplica replica)
    {
        Environment.ExitCode = ReplicaExitCode.Of((await replica.Fault.ConfigureAwait(false)).Kind);
        lifetime.StopApplication();
    }
}

/// <summary>Makes a host refuse to start with wrong options, and names all of them.</summary>
internal sealed class ReplicaOptionsValidator : IValidateOptions<MembershipReplicaOptions>
{
    /// <inheritdoc/>
    public ValidateOptionsResult Validate(string? name, MembershipReplicaOptions options) =>
        ReplicaOptionRules.FindProblems(options).ToArray() is { Length: > 0 } problems ? ValidateOptionsResult.Fail(problems) : ValidateOptionsResult.Success;
}
