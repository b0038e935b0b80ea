using System.CommandLine;
using System.CommandLine.Parsing;
using Membership.Cli.Errors;
using Membership.Cli.Output;

namespace Membership.Cli.Infrastructure;

/// <summary>One run of a command: its arguments, its output, its settings, and a token that Ctrl-C cancels.</summary>
internal sealed class CommandContext(ParseResult parsed, Terminal terminal, Settings settings, CancellationToken cancel)
{
    /// <summary>Cancelled by Ctrl-C.</summary>
    public CancellationToken Cancel => cancel;

    public Terminal Terminal => terminal;

    public Settings Settings => settings;

    public Command Command => parsed.CommandResult.Command;

    public OutputFormat Format => parsed.GetValue(CommonOptions.Output);

    /// <summary>The fields that <see cref="Show"/> appends to a result.</summary>
    public Fields Appendix { get; } = [];

    /// <summary>True when <see cref="Confirm"/> asks the user.</summary>
    public bool WillAsk => terminal.CanAsk && !Get(CommonOptions.Yes) && !Get(CommonOptions.DryRun);

    /// <summary>Returns the value of an argument. The parser guarantees that a required argument has a value.</summary>
    public T Get<T>(Argument<T> argument) => parsed.GetValue(argument)!;

    /// <summary>Returns the value of an option, or its default value.</summary>
    public T? Get<T>(Option<T> option) => parsed.GetValue(option);

    /// <summary>Returns the id of the network or node in a required argument.</summary>
    public T Get<T>(Argument<IdOrName<T>> argument)
        where T : struct => parsed.GetValue(argument)!.Id;

    /// <summary>Returns the id of the network or node in an optional argument; null when it is missing.</summary>
    public T? Find<T>(Argument<IdOrName<T>> argument)
        where T : struct => parsed.GetValue(argument)?.Id;

    /// <summary>Returns the id of the network or node in an option; null when it is missing.</summary>
    public T? Get<T>(Option<IdOrName<T>> option)
        where T : struct => parsed.GetValue(option)?.Id;

    /// <summary>Returns all networks, or all nodes, in the arguments and options of this run.</summary>
    public IEnumerable<IdOrName<T>> AllOf<T>()
        where T : struct
    {
        var command = parsed.CommandResult.Command;
        return command.Arguments.OfType<Argument<IdOrName<T>>>().Select(argument => parsed.GetValue(argument))
            .Concat(command.Options.OfType<Option<IdOrName<T>>>().Select(option => parsed.GetValue(option)))
            .OfType<IdOrName<T>>();
    }

    /// <summary>True when the option is on the command line.</summary>
    public bool Has(Option option) => parsed.GetResult(option) is { Implicit: false };

    /// <summary>True when the argument is on the command line.</summary>
    public bool Has(Argument argument) => parsed.GetResult(argument) is { Tokens.Count: > 0 };

    /// <summary>Rejects an option with a blank value, which is often a variable that a script has not set, unless its help gives that a meaning.</summary>
    /// <exception cref="ToolException">An option is blank.</exception>
    public void RejectEmptyOptions()
    {
        foreach (var given in parsed.CommandResult.Children.OfType<OptionResult>())
        {
            var hasMeaning = given.Option.Description?.Contains("\"\" for none", StringComparison.Ordinal) is true;
            if (hasMeaning || !given.Tokens.Any(token => string.IsNullOrWhiteSpace(token.Value))) continue;
            throw ToolException.WrongArgument($"{given.Option.Name} is empty, give it a value or leave it out");
        }
    }

    /// <summary>Warns of each of these options that is on the command line, because this run does not use it.</summary>
    /// <param name="circumstance">The words after "has no effect".</param>
    /// <param name="options">The options.</param>
    public void WarnIfGiven(string circumstance, params IEnumerable<Option> options)
    {
        foreach (var option in options.Where(Has)) terminal.WriteError($"warning: {option.Name} has no effect {circumstance}");
    }

    /// <summary>Shows one result: a table with a name and a value on each line, or a JSON object.</summary>
    public void Show(Fields fields)
    {
        fields = fields.With(Appendix);
        if (Format == OutputFormat.Json) terminal.Write(JsonFormat.Document(fields));
        else terminal.Write(TableFormat.Of(fields));
    }

    /// <summary>Shows a list in parts while the tool receives it. The output is a table, or a JSON object that contains the list.</summary>
    public async Task ShowAsync(Listing listing)
    {
        var isHeading = Format == OutputFormat.Table && !terminal.IsRedirected;
        var parts = Format == OutputFormat.Json ? JsonFormat.DocumentAsync(listing) : TableFormat.PartsAsync(listing, terminal.IsRedirected);
        await foreach (var part in parts)
        {
            if (isHeading) Terminal.WriteHeading(part);
            else terminal.Write(part);
            if (terminal.IsOutputClosed) return;
            isHeading = false;
        }
    }

    /// <summary>Shows one item of a stream: a line of text, or a JSON object on one line.</summary>
    /// <exception cref="OutputClosedException">Nobody reads the stream any more.</exception>
    public void ShowLine(Fields fields, Func<Fields, string> toText)
    {
        terminal.Write((Format == OutputFormat.Json ? JsonFormat.Line(fields) : SafeText.Of(toText(fields))) + "\n");
        if (terminal.IsOutputClosed) throw new OutputClosedException();
    }

    /// <summary>Runs long work that changes nothing. Ctrl-C abandons it immediately.</summary>
    /// <param name="title">The title of the progress bar.</param>
    /// <param name="work">The work. It reports its progress from 0 to 1.</param>
    public Task<T> ReadAsync<T>(string title, Func<IProgress<double>, T> work) =>
        terminal.WithProgressAsync(title, progress => Task.Run(() => work(progress)).WaitAsync(cancel));

    /// <summary>Continues only after a confirmation: by <see cref="CommonOptions.Yes"/>, or by an answer at a terminal. A dry run needs none.</summary>
    /// <param name="consequence">A sentence about the effect of the command, without its full stop.</param>
    /// <exception cref="ToolException">The user did not confirm.</exception>
    public void Confirm(string consequence)
    {
        if (Get(CommonOptions.Yes) || Get(CommonOptions.DryRun) || (terminal.CanAsk && terminal.Ask($"{consequence}. Continue?", cancel))) return;
        throw new ToolException(ExitCode.NotConfirmed, "not_confirmed", $"{consequence}, set --yes to continue");
    }
}
