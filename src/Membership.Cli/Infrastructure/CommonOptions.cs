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
        Description = "table (default), or json: one document, or one line for each item of a stream",
        HelpName = "table|json",
        Recursive = true,
        CustomParser = Parsing.Of<OutputFormat>(word => word switch { "table" => OutputFormat.Table, "json" => OutputFormat.Json, _ => null }, "table or json"),
    };

    /// <summary>Only commands that connect to replicas use the profile.</summary>
    public static Option<string> Profile { get; } = new("--profile")
    {
        Description = "use the settings of this profile in profiles.ini [env MEMBERSHIP_PROFILE]",
        HelpName = "NAME",
        Recursive = true,
    };

    /// <summary>An option of every command that asks for a confirmation; see <see cref="CommandContext.Confirm"/>.</summary>
    public static Option<bool> Yes { get; } = new("--yes") { Description = "continue without a confirmation" };

    /// <summary>An option of every command that changes the registry's state.</summary>
    public static Option<bool> DryRun { get; } = new("--dry-run") { Description = "change nothing; show the result and the events that the change would have" };
}
