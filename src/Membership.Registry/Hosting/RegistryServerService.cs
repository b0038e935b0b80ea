using Membership.Registry.Telemetry;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Registry.Hosting;

/// <summary>Starts and stops the endpoint with the host.</summary>
/// <param name="services">Creates the endpoint. The endpoint is created when the host starts, because the options are validated only then.</param>
/// <param name="logger">Logs the address.</param>
internal sealed class RegistryServerService(IServiceProvider services, ILogger<RegistryServer> logger) : IHostedService
{
    private RegistryServer? _server;

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        _server = services.GetRequiredService<RegistryServer>();
        await _server.StartAsync(cancellationToken).ConfigureAwait(false);
        GuardedLoggers.Guard(logger).ServesClients(_server.EndPoint);
    }

    public Task StopAsync(CancellationToken cancellationToken) => _server?.StopAsync(cancellationToken) ?? Task.CompletedTask;
}

/// <summary>Creates the handlers when a host without an endpoint starts. They hold the admin tokens, which the replica needs for its peers' requests.</summary>
/// <param name="services">Creates the handlers, after the options have been validated.</param>
internal sealed class RegistryHandlersService(IServiceProvider services) : IHostedService
{
    public Task StartAsync(CancellationToken cancellationToken)
    {
        services.GetRequiredService<RegistryHandlers>();
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}

/// <summary>Validates the options when the host starts, and reports all invalid ones together.</summary>
internal sealed class RegistryOptionsValidator : IValidateOptions<RegistryOptions>, IValidateOptions<WireSetup>
{
    public ValidateOptionsResult Validate(string? name, RegistryOptions options) => ResultOf(OptionRules.FindProblems(options));

    public ValidateOptionsResult Validate(string? name, WireSetup options) => ResultOf(OptionRules.FindProblems(options.Wire));

    private static ValidateOptionsResult ResultOf(IEnumerable<string> problems) =>
        problems.ToArray() is { Length: > 0 } found ? ValidateOptionsResult.Fail(found) : ValidateOptionsResult.Success;
}
