using System.CommandLine;
using Membership.Cli.Infrastructure;

namespace Membership.Cli.Connections;

/// <summary>A command that can change the registry's state. It has the options for a dry run, an idempotency key and a reason.</summary>
/// <inheritdoc cref="RegistryCommand"/>
internal sealed class ChangeCommand(string path, string description, IEnumerable<Symbol> symbols, Func<CommandContext, RegistryConnection, Task> runAsync)
    : RegistryCommand(path, description, [.. symbols, CommonOptions.DryRun, IdempotencyKey, Reason], runAsync)
{
    /// <summary>Makes a change repeatable.</summary>
    public static Option<string> IdempotencyKey { get; } = new("--idempotency-key")
    {
        Description = "make retries safe: for up to 24 hours, the same write with the same key is applied only once and returns the original result",
        HelpName = "TEXT",
        CustomParser = Parsing.Of<string>(word => RequestId.IsIdempotencyKey(word) ? word : null, "a string of 1 to 256 bytes"),
    };

    /// <summary>Explains a change in the audit trail.</summary>
    public static Option<string> Reason { get; } = new("--reason") { Description = "a reason for the audit trail, up to 256 bytes", HelpName = "TEXT" };
}
