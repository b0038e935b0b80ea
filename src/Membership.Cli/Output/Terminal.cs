using System.Text;
using Membership.Cli.Errors;
using Microsoft.Win32.SafeHandles;
using Spectre.Console;

namespace Membership.Cli.Output;

/// <summary>The standard streams of the process. Results go to the output; errors, questions and progress go to the error stream.</summary>
internal sealed class Terminal
{
    /// <summary>Some editors put this character at the start of a file.</summary>
    public const char ByteOrderMark = '\uFEFF';

    // The width of the output in characters. Every row is shorter, so a row never wraps.
    private const int UnfoldedWidth = 100_000;

    // The error number of a pipe without a reader, on Linux and macOS.
    private const int BrokenPipe = 32;

    private readonly TextWriter _error;
    private readonly bool _showsProgress;
    private readonly bool _hasKeyboard;

    // This class decides when to prompt. Left alone, Spectre.Console would throw if stdout is redirected, or if it finds the variables of a CI system.
    private readonly Lazy<IAnsiConsole> _errorConsole = new(() => AnsiConsole.Create(new()
    {
        Out = new AnsiConsoleOutput(Console.Error),
        Interactive = InteractionSupport.Yes,
        Enrichment = new() { UseDefaultEnrichers = false },
    }));

    private TextWriter _output;

    /// <summary>Uses the streams of the process.</summary>
    public Terminal()
        : this(OpenOutput() is { } pipe ? new StreamWriter(pipe, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false)) : Console.Out, Console.Error)
    {
        IsRedirected = Console.IsOutputRedirected;
        _showsProgress = !Console.IsErrorRedirected;
        _hasKeyboard = !Console.IsInputRedirected;
        CanAsk = _showsProgress && _hasKeyboard;
    }

    /// <summary>Writes results and errors as if both were redirected. The path <c>-</c> still means a stream of the process.</summary>
    public Terminal(TextWriter output, TextWriter error) => (_output, _error) = (output, error);

    /// <summary>True when results go to a file or another program.</summary>
    public bool IsRedirected { get; private set; } = true;

    /// <summary>True when the program that reads the output has closed it, as <c>head</c> does. The command still finishes, and gives its verdict.</summary>
    public bool IsOutputClosed { get; private set; }

    /// <summary>True when a user can answer questions.</summary>
    public bool CanAsk { get => field || Answer is not null; }

    /// <summary>Answers confirmations in place of a user; null to ask at the terminal.</summary>
    public Func<string, bool>? Answer { get; init; }

    /// <summary>Reads the secret in a line of a file.</summary>
    /// <returns>The secret; null for a blank line or a comment.</returns>
    public static string? SecretIn(string line) => line.TrimStart(ByteOrderMark).Trim() is [not '#', ..] secret ? secret : null;

    /// <summary>Writes a part of the result. The text must contain all line ends.</summary>
    public void Write(string text)
    {
        if (IsOutputClosed) return;
        try
        {
            _output.Write(text);
            _output.Flush();
        }
        catch (IOException e) when ((e.HResult & 0xffff) == BrokenPipe && !OperatingSystem.IsWindows())
        {
            IsOutputClosed = true;
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException)
        {
            throw ToolException.FileFailed($"cannot write the output ({e.Message.TrimEnd('.')}), check whether the command took effect");
        }
    }

    /// <summary>Writes a table line by line, with bold names at a terminal.</summary>
    public void Write(IEnumerable<(string Name, string Text)> table)
    {
        foreach (var (name, text) in table)
        {
            var isBold = !IsRedirected && name.Length > 0;
            if (isBold) WriteHeading(name);
            Write(isBold ? $"{text}\n" : $"{name}{text}\n");
        }
    }

    /// <summary>Writes the heading of a list at a terminal.</summary>
    public static void WriteHeading(string line)
    {
        AnsiConsole.Profile.Width = UnfoldedWidth;
        AnsiConsole.Write(new Text(line, new(decoration: Decoration.Bold)));
    }

    public void WriteError(string line) => _error.WriteLine(SafeText.Of(line));

    /// <summary>Reserves the standard output for a file that the command writes, and returns it. Results then go to the error stream as plain text.</summary>
    /// <param name="isText">Whether a terminal may show the file.</param>
    /// <exception cref="ToolException">The output is a terminal that must not show the file.</exception>
    public Stream TakeOutput(bool isText)
    {
        if (!isText && !IsRedirected) throw ToolException.WrongArgument("binary data cannot go to a terminal, name a file or redirect the output");
        (_output, IsRedirected) = (_error, true);
        return OpenOutput() ?? Console.OpenStandardOutput();
    }

    /// <summary>Asks a question. The default answer is "no".</summary>
    /// <exception cref="ToolException">The user pressed Ctrl-C.</exception>
    public bool Ask(string question, CancellationToken cancel) =>
        Answer?.Invoke(question) ?? AwaitAnswer(() => _errorConsole.Value.Confirm(Markup.Escape(SafeText.Of(question)), defaultValue: false), cancel);

    /// <summary>Asks for a secret, which the terminal does not show. From a pipe, reads the first line that is neither blank nor a comment.</summary>
    /// <exception cref="ToolException">The user pressed Ctrl-C.</exception>
    public string AskSecret(string name, CancellationToken cancel) => AwaitAnswer(() => _hasKeyboard ? PromptSecret(name) : ReadSecretLine(), cancel);

    /// <summary>Runs long work, with a progress bar at a terminal.</summary>
    /// <param name="title">The title of the progress bar.</param>
    /// <param name="work">The work. It reports its progress from 0 to 1.</param>
    public async Task<T> WithProgressAsync<T>(string title, Func<IProgress<double>, Task<T>> work)
    {
        if (!_showsProgress) return await work(new ProgressBar(null));
        return await _errorConsole.Value.Progress().AutoClear(true)
            .StartAsync(context => work(new ProgressBar(context.AddTask(Markup.Escape(title), maxValue: 1))));
    }

    // Returns a stream if the output is a pipe. For a pipe, System.Console would ignore that the reader has closed it. Returns null for a file and a
    // terminal, for which the tool uses System.Console. A file needs System.Console because other programs may write to the same file.
    private static FileStream? OpenOutput()
    {
        if (!Console.IsOutputRedirected || OperatingSystem.IsWindows()) return null;
        var pipe = new FileStream(new SafeFileHandle(1, ownsHandle: false), FileAccess.Write, bufferSize: 0);
        return pipe.CanSeek ? null : pipe;
    }

    private string PromptSecret(string name)
    {
        // The terminal stops echoing at the first check for a key. Without this check, the terminal would show a secret that the user pastes before the
        // prompt appears.
        _ = Console.KeyAvailable;
        return _errorConsole.Value.Prompt(new TextPrompt<string>(Markup.Escape($"{name}:")).Secret(mask: null).AllowEmpty());
    }

    // Reads byte by byte, because another option may read a document from the rest of the input.
    private static string ReadSecretLine()
    {
        using var input = Console.OpenStandardInput();
        var line = new List<byte>();
        while (true)
        {
            var next = input.ReadByte();
            if (next is not (-1 or '\n'))
            {
                line.Add((byte)next);
                continue;
            }

            if (SecretIn(Encoding.UTF8.GetString([.. line])) is { } secret) return secret;
            if (next < 0) return "";
            line.Clear();
        }
    }

    // A thread that reads from the terminal does not notice Ctrl-C, so this method stops waiting for it.
    private T AwaitAnswer<T>(Func<T> ask, CancellationToken cancel)
    {
        try
        {
            return Task.Run(ask, cancel).WaitAsync(cancel).GetAwaiter().GetResult();
        }
        catch (OperationCanceledException) when (cancel.IsCancellationRequested)
        {
            _error.WriteLine();
            throw new ToolException(ExitCode.Interrupted, "interrupted", "nothing was changed, run the command again");
        }
    }

    private sealed class ProgressBar(ProgressTask? task) : IProgress<double>
    {
        public void Report(double value)
        {
            if (task is not null) task.Value = value;
        }
    }
}

/// <summary>Stops a stream whose reader has closed the output. The run then ends successfully.</summary>
internal sealed class OutputClosedException : IOException;
