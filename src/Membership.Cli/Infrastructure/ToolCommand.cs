using System.CommandLine;

namespace Membership.Cli.Infrastructure;

/// <summary>One command of the tool, such as <c>network rename</c>.</summary>
internal class ToolCommand
{
    private readonly Func<CommandContext, Task> _runAsync;

    /// <param name="path">The words of the command, such as <c>network rename</c>.</param>
    /// <param name="description">One or two sentences for the help.</param>
    /// <param name="symbols">The arguments in their order, and the options.</param>
    /// <param name="runAsync">Runs the command and shows its result. Throws a <see cref="Errors.ToolException"/> for an expected error.</param>
    public ToolCommand(string path, string description, IEnumerable<Symbol> symbols, Func<CommandContext, Task> runAsync)
    {
        Path = path;
        Command = new(path[(path.LastIndexOf(' ') + 1)..], description);
        _runAsync = runAsync;
        foreach (var symbol in symbols)
        {
            if (symbol is Argument argument) Command.Arguments.Add(argument);
            else Command.Options.Add((Option)symbol);
        }
    }

    public string Path { get; }

    /// <summary>The command as the parser knows it.</summary>
    public Command Command { get; }

    /// <summary>True for a command that connects to replicas.</summary>
    protected virtual bool UsesProfile => false;

    public Task RunAsync(CommandContext context)
    {
        if (!UsesProfile) context.WarnIfGiven("on an offline command", CommonOptions.Profile);
        return _runAsync(context);
    }
}
