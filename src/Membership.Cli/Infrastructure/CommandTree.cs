using System.CommandLine;
using System.CommandLine.Completions;
using System.CommandLine.Help;
using System.CommandLine.Invocation;
using System.Globalization;
using Membership.Cli.Errors;

namespace Membership.Cli.Infrastructure;

/// <summary>Builds the root command: <c>network rename</c> becomes a subcommand of <c>network</c>.</summary>
internal static class CommandTree
{
    private static readonly Dictionary<string, string> GroupDescriptions = new(StringComparer.Ordinal)
    {
        ["address-range"] = "Shows and changes the range of the machines' IP addresses.",
        ["cluster"] = "Manages the cluster's replicas, leadership and time.",
        ["invite"] = "Sends, lists and responds to network invites.",
        ["join-key"] = "Manages join keys, which admit nodes to a network.",
        ["join-request"] = "Sends, lists, approves and declines join requests.",
        ["log"] = "Inspects the log in a data folder (offline).",
        ["member"] = "Manages a network's members.",
        ["network"] = "Manages networks.",
        ["node"] = "Manages nodes and their keys.",
        ["removal"] = "Lists and lifts removals, the records that block removed machines from re-enrolling.",
        ["secret"] = "Rotates the cluster secret.",
        ["signing-key"] = "Lists and rotates the keys that sign membership certificates.",
        ["snapshot"] = "Saves, verifies and restores backups.",
        ["transaction"] = "Applies several writes atomically.",
        ["value"] = "Reads and writes values, which hold your application's data.",
    };

    public static RootCommand Build(IEnumerable<ToolCommand> commands)
    {
        var root = new RootCommand("Manages a running registry, and inspects or repairs the files of a stopped replica.");
        root.Options.Add(CommonOptions.Output);
        root.Options.Add(CommonOptions.Profile);
        CompleteChoices(CommonOptions.Output.HelpName, CommonOptions.Output.CompletionSources);
        var help = root.Options.OfType<HelpOption>().Single();
        help.Action = new HelpWithExitCodes((SynchronousCommandLineAction)help.Action!);

        // Sorted, so that a command such as "audit" is added before "audit verify".
        foreach (var command in commands.OrderBy(command => command.Path, StringComparer.Ordinal))
        {
            foreach (var option in command.Command.Options) CompleteChoices(option.HelpName, option.CompletionSources);
            foreach (var argument in command.Command.Arguments) CompleteChoices(argument.HelpName ?? argument.Name, argument.CompletionSources);
            command.Command.Action = new Selected(command);
            ParentOf(command.Path, root).Subcommands.Add(command.Command);
        }

        return root;
    }

    // A name such as on|off lists the allowed words, and a shell can complete them.
    private static void CompleteChoices(string? name, List<Func<CompletionContext, IEnumerable<CompletionItem>>> sources)
    {
        if (name is null || !name.Contains('|', StringComparison.Ordinal)) return;
        sources.Clear();
        sources.Add(_ => name.Split('|').Select(word => new CompletionItem(word)));
    }

    private static Command ParentOf(string path, RootCommand root)
    {
        Command parent = root;
        foreach (var word in path.Split(' ')[..^1])
        {
            var next = parent.Subcommands.FirstOrDefault(command => command.Name == word);
            if (next is null) parent.Subcommands.Add(next = new(word, GroupDescriptions[word]));
            parent = next;
        }

        return parent;
    }

    /// <summary>Tells the caller of the parser which command to run. The parser does not run it, because it cannot pass the context of a run.</summary>
    public sealed class Selected(ToolCommand command) : SynchronousCommandLineAction
    {
        public ToolCommand Command => command;

        public override int Invoke(ParseResult parseResult) => throw new NotSupportedException($"'{command.Path}' needs the context of a run.");
    }

    /// <summary>Prints the usual help, and then the exit codes.</summary>
    private sealed class HelpWithExitCodes(SynchronousCommandLineAction help) : SynchronousCommandLineAction
    {
        public override int Invoke(ParseResult parseResult)
        {
            var result = help.Invoke(parseResult);
            var output = parseResult.InvocationConfiguration.Output;
            output.WriteLine("Exit codes:");
            foreach (var (code, meaning) in ExitCodes.All) output.WriteLine(string.Create(CultureInfo.InvariantCulture, $"  {(int)code,-4} {meaning}"));
            return result;
        }
    }
}
