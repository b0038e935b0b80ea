using System.Reflection;
using Membership.Replication;
using Membership.Server.Hosting;
using Membership.Server.Settings;
using Microsoft.Extensions.Configuration;

namespace Membership.Server.Commands;

/// <summary>Chooses the command by the first argument. Without a command, the program runs a replica.</summary>
internal static class ServerCommands
{
    private const int UsageWidth = 29;

    private static readonly string Usage = $"""
        usage: membership-server --dev
               membership-server --config FILE
               membership-server --id ID --cluster ID --replicas LIST --data DIR [settings]
               membership-server COMMAND …
               membership-server --version

        {string.Join('\n', SettingTable.All.Select(setting => $"  {setting.Usage,-UsageWidth} {setting.Meaning}"))}

        You can also pass any setting as an environment variable, such as MEMBERSHIP_ID or MEMBERSHIP_SECRET_FILE.

        Commands, each with its own --help:
          {InitCommand.Name,-UsageWidth} generates the secret, admin token, certificates and settings files for a new cluster
          {CertificatesCommand.Name,-UsageWidth} issues and renews TLS certificates
          {ProbeCommand.Name,-UsageWidth} checks whether a running replica is ready
        """;

    /// <summary>Runs the command line and returns the exit code.</summary>
    public static async Task<int> RunAsync(string[] args)
    {
        switch (args)
        {
            case [InitCommand.Name, .. var rest]:
                return InitCommand.Run(rest);
            case [CertificatesCommand.Name, .. var rest]:
                return CertificatesCommand.Run(rest);
            case [ProbeCommand.Name, .. var rest]:
                return await ProbeCommand.RunAsync(rest);
            case ["--help" or "-h"]:
                Console.WriteLine(Usage);
                return 0;
            case ["--version"]:
                Console.WriteLine(typeof(ServerCommands).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion);
                return 0;
            case [] when SettingsInEnvironment.Variables.AsEnumerable().All(variable => variable.Value is null):
                Console.Error.WriteLine(Usage);
                return ReplicaExitCode.WrongUsage;
            default:
                return await ReplicaProgram.RunAsync(args);
        }
    }
}
