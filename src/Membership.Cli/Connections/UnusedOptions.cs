using System.CommandLine;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;

namespace Membership.Cli.Connections;

/// <summary>Finds the shared options that a run would ignore. The environment and profiles serve many commands, so only the command line counts.</summary>
internal static class UnusedOptions
{
    private static readonly Option[] OfWrites = [CommonOptions.DryRun, ChangeCommand.IdempotencyKey, ChangeCommand.Reason];

    /// <summary>Warns of the options that are harmless to ignore.</summary>
    /// <exception cref="ToolException">Ignoring an option would change the target or the result.</exception>
    public static void Check(CommandContext context, RegistryConnection registry)
    {
        if (registry.Key is null && context.Has(ConnectionOptions.Node)) CheckNode(context);
        if (registry.UsesTls) context.WarnIfGiven("with TLS", ConnectionOptions.InsecurePlaintext);
        if (IsWrite(context)) context.WarnIfGiven("on a write", ConnectionOptions.Consistency);
        else if (context.Command.Options.Contains(CommonOptions.DryRun)) context.WarnIfGiven("on a read", OfWrites);
        if (IsWrite(context) && context.Get(CommonOptions.DryRun)) context.WarnIfGiven("on a dry run", ChangeCommand.IdempotencyKey);
    }

    private static void CheckNode(CommandContext context)
    {
        var option = context.Command.Options.OfType<Option<IdOrName<NodeId>>>().FirstOrDefault(option => !context.Has(option));
        if (option is not null) throw WrongNode(option.Name);
        var argument = context.Command.Arguments.OfType<Argument<IdOrName<NodeId>>>().FirstOrDefault(argument => !context.Has(argument));
        if (argument is not null) throw WrongNode($"the argument {argument.Name}");
        context.WarnIfGiven("without --key", ConnectionOptions.Node);
    }

    private static ToolException WrongNode(string right) =>
        ToolException.WrongArgument($"--node only names the node that signs with --key, use {right} to select a node");

    // A command that can both read and write, such as 'network policy', writes when one of its own options is given.
    private static bool IsWrite(CommandContext context)
    {
        var options = context.Command.Options;
        if (!options.Contains(CommonOptions.DryRun)) return false;
        if (!options.Contains(ConnectionOptions.Consistency)) return true;
        return options.Except([.. ConnectionOptions.All, .. OfWrites, ConnectionOptions.Consistency, CommonOptions.Yes]).Any(context.Has);
    }
}
