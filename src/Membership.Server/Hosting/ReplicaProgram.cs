using Membership.Protocol.Tokens;
using Membership.Registry;
using Membership.Replication;
using Membership.Server.Settings;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Membership.Server.Hosting;

/// <summary>Runs one replica until it is stopped or fails permanently.</summary>
internal static class ReplicaProgram
{
    // Settings of the log name this category.
    private const string LogCategory = "RegistryReplica";

    /// <summary>Runs the replica and returns the exit code.</summary>
    /// <param name="args">The command line.</param>
    /// <param name="adapt">Changes the services; tests replace the clock and the disk.</param>
    /// <param name="variables">The settings from the environment; null for those of this process.</param>
    public static async Task<int> RunAsync(string[] args, Action<IServiceCollection>? adapt = null, IConfiguration? variables = null)
    {
        // Errors before the host runs are errors in the settings.
        var failure = ReplicaExitCode.WrongUsage;
        try
        {
            var given = ReplicaSettings.Collect(args, variables);
            using var plan = ReplicaPlan.Make(TrialSettings.Complete(given));
            using var host = Build(plan, adapt);

            // Validates the options before anything starts, so that wrong settings are distinguished from problems of the machine.
            _ = host.Services.GetRequiredService<IOptions<RegistryOptions>>().Value;
            var options = host.Services.GetRequiredService<IOptions<MembershipReplicaOptions>>().Value;
            plan.Commands?.Machines?.Announce(host.Services);
            var log = host.Services.GetRequiredService<ILoggerFactory>().CreateLogger(LogCategory);
            if (TrialSettings.FindWarning(given) is { } warning) log.LogWarning("{Problem}", warning);
            host.Services.GetRequiredService<IHostApplicationLifetime>().ApplicationStarted.Register(() => Announce(options, plan, log));
            failure = ReplicaExitCode.TryAgain;
            return await host.RunReplicaAsync();
        }
        catch (UnauthorizedAccessException e)
        {
            // A container may run with an account that has no name.
            var account = Environment.UserName is { Length: > 0 } name ? $"'{name}'" : "an account without a name";
            Console.Error.WriteLine($"{e.Message} This program runs as {account}: check the owner and mode of the file and its folders.");
            return failure;
        }
        catch (Exception e)
        {
            Console.Error.WriteLine(FailureText.Of(e));
            return failure;
        }
    }

    private static void Announce(MembershipReplicaOptions options, ReplicaPlan plan, ILogger log)
    {
        foreach (var ignored in plan.Telemetry.Collectors.Problems) log.LogWarning("{Problem}", ignored);
        if (plan.Tokens.All.Any(TokenStrength.IsWeak)) log.LogWarning("An admin token is easy to guess. Create a better one with 'openssl rand -base64 24'.");

        if (plan.Tokens.All.Any(token => token.Contains(" #", StringComparison.Ordinal) || token.Contains("\t#", StringComparison.Ordinal)))
            log.LogWarning("An admin token contains a space and '#'. The whole line is the token: write a comment on a line of its own.");

        WarnOfUncoveredNames(plan, log);

        // Scripts wait for this line, so its text must not change.
        log.LogInformation("Replica {Replica} of cluster {Cluster} is up, its data in {Folder}.", options.ReplicaId, options.ClusterId, options.DataFolder);
        if (plan.Telemetry.Metrics is { } metrics) log.LogInformation("Metrics are at http://{EndPoint}/metrics.", metrics);
        foreach (var collector in plan.Telemetry.Collectors.Hosts) log.LogInformation("Telemetry goes to the collector at {Collector}.", collector);
        if (plan.Commands?.Http is { } http) AnnounceCommands(new($"http://{http}"), log);
        if (plan.Commands?.Https is { } https) AnnounceCommands(new($"https://{https}"), log);
        if (plan.Commands?.Machines is { } machines) log.LogInformation("Machines can connect under the names {Names}.", string.Join(", ", machines.Hosts));
        if (plan.Page is { } page)
        {
            var readers = page.Tokens is null ? "it requires no token" : "it requires an admin token";
            log.LogInformation("The dashboard is at http://127.0.0.1:{Port}/, and {Readers}.", page.Port, readers);
        }

        if (ReplicaSettings.IsOn(plan.Settings, "dev")) Console.WriteLine(TrialSettings.Describe(plan.Settings, plan.Page?.Port, plan.Page?.Tokens));
    }

    private static void WarnOfUncoveredNames(ReplicaPlan plan, ILogger log)
    {
        if (plan is not { Commands: { Https: not null, Machines: { } machines }, Wire.CertificateFiles: { } files }) return;
        foreach (var name in machines.FindUncovered(files.Certificate))
        {
            log.LogWarning(
                "The certificate {File} does not cover the name {Name}, so machines that reach this replica by that name fail TLS. "
                + "Add the name with 'membership-server make-certificates', or set wire-tls-certificate.", files.FilePath, name);
        }
    }

    private static void AnnounceCommands(Uri url, ILogger log) =>
        log.LogInformation("Commands are at {Scheme}://{Host}:{Port}/v1, described by openapi.json there.", url.Scheme, url.Host, url.Port);

    private static IHost Build(ReplicaPlan plan, Action<IServiceCollection>? adapt)
    {
        if (plan.Telemetry.Metrics is null)
        {
            var builder = Host.CreateEmptyApplicationBuilder(new());
            AddTo(builder, plan);
            adapt?.Invoke(builder.Services);
            return builder.Build();
        }

        var web = WebApplication.CreateEmptyBuilder(new());
        AddTo(web, plan);
        adapt?.Invoke(web.Services);
        web.Services.AddRouting();
        web.WebHost.UseKestrelCore().ConfigureKestrel(plan.Telemetry.Listen);
        var application = web.Build();
        plan.Telemetry.Map(application);
        return application;
    }

    private static void AddTo(IHostApplicationBuilder builder, ReplicaPlan plan)
    {
        plan.Log.AddTo(builder.Logging);
        plan.Telemetry.Collectors.AddTo(builder.Configuration);
        builder.Services.Configure<ConsoleLifetimeOptions>(console => console.SuppressStatusMessages = true);
        plan.AddTo(builder.Services);
    }
}
