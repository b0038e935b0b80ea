using System.CommandLine;
using System.CommandLine.Invocation;
using System.CommandLine.Parsing;
using System.Runtime.InteropServices;
using Membership.Cli.Errors;
using Membership.Cli.Output;

namespace Membership.Cli.Infrastructure;

/// <summary>Parses the command line, runs the command, and turns every exception into an exit code and an error of one line.</summary>
/// <param name="commands">All commands. Commands share their options, so a process creates only one command line. Its runs can overlap.</param>
internal sealed class CommandLine(IEnumerable<ToolCommand> commands)
{
    public RootCommand Root { get; } = CommandTree.Build(commands);

    /// <summary>Runs a command with the streams, the environment and the signals of this process.</summary>
    public async Task<ExitCode> RunAsync(string[] arguments)
    {
        using var stop = new CancellationTokenSource();
        using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
        using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
        return await RunAsync(arguments, new Terminal(), Settings.OfProcess(), Console.Out, stop.Token);

        void Stop(PosixSignalContext signal)
        {
            signal.Cancel = true;
            stop.Cancel();
        }
    }

    /// <summary>Runs a command.</summary>
    /// <param name="arguments">The command line.</param>
    /// <param name="terminal">Receives results and errors.</param>
    /// <param name="settings">The environment and the profiles.</param>
    /// <param name="help">Receives the parser's own output: the help, the version and completions.</param>
    /// <param name="stop">Interrupts the command.</param>
    public async Task<ExitCode> RunAsync(string[] arguments, Terminal terminal, Settings settings, TextWriter help, CancellationToken stop)
    {
        // Arguments can begin with @, so @FILE must not be replaced by the lines of a file.
        var parsed = Root.Parse(arguments, new ParserConfiguration { ResponseFileTokenReplacer = null });
        return parsed.Action switch
        {
            CommandTree.Selected selected => await RunAsync(selected.Command, new(parsed, terminal, settings, stop)),
            ParseErrorAction => Fail(terminal, ToolException.WrongArgument($"{FirstErrorOf(parsed)}, see '{PathOf(parsed)} --help'")),
            _ => (ExitCode)parsed.Invoke(new() { EnableDefaultExceptionHandler = false, ProcessTerminationTimeout = null, Output = help }),
        };
    }

    private static async Task<ExitCode> RunAsync(ToolCommand command, CommandContext context)
    {
        try
        {
            context.RejectEmptyOptions();
            await command.RunAsync(context);
            return ExitCode.Ok;
        }
        catch (OutputClosedException)
        {
            return ExitCode.Ok;
        }
        catch (Exception e)
        {
            return Fail(context.Terminal, ToError(e, context.Cancel));
        }
    }

    /// <summary>Returns the error line and the exit code for an exception.</summary>
    public static ToolException ToError(Exception e, CancellationToken stop) => e switch
    {
        ToolException known => known,
        OperationCanceledException when stop.IsCancellationRequested =>
            new(ExitCode.Interrupted, "interrupted", "stopped by a signal, check whether the command took effect"),
        InvalidDataException => ToolException.Corrupt($"{e.Message.TrimEnd('.')}, use another replica or another copy"),
        UnsupportedFormatException => ToolException.Corrupt($"{e.Message.TrimEnd('.')}, use a newer version of the CLI"),
        IOException or UnauthorizedAccessException =>
            ToolException.FileFailed($"{e.Message.TrimEnd('.')}, check the path, its permissions and the free disk space"),
        _ => new(ExitCode.Internal, "internal", $"{e.GetType().Name}: {e.Message}, please report this error"),
    };

    private static ExitCode Fail(Terminal terminal, ToolException error)
    {
        terminal.WriteError($"error: {error.Code}: {error.Message}");
        return error.ExitCode;
    }

    // For an unknown word, the parser reports only that a command is missing. So this method names the word.
    private static string FirstErrorOf(ParseResult parsed) => parsed.UnmatchedTokens is [var word, ..] && parsed.CommandResult.Command.Subcommands.Count > 0
        ? $"'{word}' is not a command"
        : parsed.Errors[0].Message.TrimEnd('.');

    private static string PathOf(ParseResult parsed)
    {
        var words = new Stack<string>();
        for (var command = parsed.CommandResult; command.Parent is CommandResult parent; command = parent) words.Push(command.Command.Name);
        return string.Join(' ', words.Prepend("membership"));
    }
}
