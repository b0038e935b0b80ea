using System.CommandLine;

namespace Membership.Cli.Infrastructure;

internal enum OutputFormat
{
    Table,
    Json,
}

/// <summary>Options with the same meaning for every command that has them.</summary>
internal static class CommonOptions
{
    public static Option<OutputFormat> Output { get; } = new("--output", "-o")
    {
        Description = "the output format: table (default) or json; streams print one JSON line per item",
        HelpName = "table|json",
        Recursive = true,
        CustomParser = Parsing.Of<OutputFormat>(word => word switch { "table" => OutputFormat.Table, "json" => OutputFormat.Json, _ => null }, "table or json"),
    };

    /// <summary>Only commands that connect to replicas use the profile.</summary>
    public static Option<string> Profile { get; } = new("--profile")
    {
        Description = "load settings from this profile in profiles.ini [env MEMBERSHIP_PROFILE]",
        HelpName = "NAME",
        Recursive = true,
    };

    /// <summary>An option of every command that asks for a confirmation; see <see cref="CommandContext.Confirm"/>.</summary>
    public static Option<bool> Yes { get; } = new("--yes") { Description = "skip the confirmation prompt" };

    /// <summary>An option of every command that changes the registry's state.</summary>
    public static Option<bool> DryRun { get; } = new("--dry-run") { Description = "show the result and events of a write without applying it" };
}
