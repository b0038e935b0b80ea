using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Options;

namespace Membership.Replication.Hosting;

/// <summary>
/// Starts the replica with the host. Ends the host when the replica stops for good, with an exit code of <see cref="ReplicaExitCode"/>. When the host stops,
/// the replica first hands leadership over while it still serves clients. The clients' requests then go to the next leader.
/// </summary>
/// <param name="services">
/// The services of the host, which contain the replica. This class resolves the replica only at the start, after the host has checked the options. If it
/// resolved the replica earlier, the first wrong option would cause an exception, and the host could not report all wrong options together.
/// </param>
/// <param name="lifetime">The lifetime of the host.</param>
internal sealed class MembershipReplicaService(IServiceProvider services, IHostApplicationLifetime lifetime) : IHostedLifecycleService
{
    private MembershipReplica? _replica;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _replica = services.GetRequiredService<MembershipReplica>();
        await _replica.StartAsync(cancellationToken).ConfigureAwait(false);
        _ = EndHostAtFaultAsync(_replica);
    }

    public Task StartedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppingAsync(CancellationToken cancellationToken) => _replica?.GiveLeadershipAwayAsync(cancellationToken) ?? Task.CompletedTask;

    // If the stop takes longer than the host allows, it continues until the process ends. The data folder is safe in any case.
    public Task StopAsync(CancellationToken cancellationToken) => _replica?.StopAsync().AsTask().WaitAsync(cancellationToken) ?? Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;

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
