using System.Collections.Concurrent;
using System.Diagnostics;
using System.Threading.Channels;

namespace Membership.Harness;

/// <summary>A child process with its input and output. It releases its resources when it ends.</summary>
/// <remarks>Thread-safe.</remarks>
public sealed class ChildProcess : IRunningReplica
{
    private readonly Process _process;
    private readonly bool _endsWithInput;
    private readonly StreamWriter? _file;
    private readonly ConcurrentQueue<string> _lines = [];
    private readonly Channel<string> _unread = Channel.CreateUnbounded<string>();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly Lock _gate = new();
    private bool _isReleased;

    private ChildProcess(ProcessStartInfo start, string? logFile, bool endsWithInput)
    {
        (_process, _endsWithInput) = (Process.Start(start)!, endsWithInput);
        Id = _process.Id;
        _file = logFile is null ? null : new(logFile, append: true) { AutoFlush = true };
        Record($"== process {Id}");
        _process.OutputDataReceived += OnOutput;
        _process.ErrorDataReceived += OnOutput;
        _process.BeginOutputReadLine();
        if (start.RedirectStandardError) _process.BeginErrorReadLine();
        Exit = WaitForExitAsync();
    }

    public int Id { get; }

    public Task<int> Exit { get; }

    public bool HasExited => Exit.IsCompleted;

    /// <summary>The lines of both output streams so far.</summary>
    public IReadOnlyCollection<string> Lines => _lines;

    public string Log => string.Join('\n', _lines);

    /// <summary>Returns the path of a program that was built with this one.</summary>
    public static string Built(string program) => Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? $"{program}.exe" : program);

    /// <summary>Starts a process. It does not inherit the variables <c>MEMBERSHIP_*</c>, because a replica would take them for its settings.</summary>
    /// <param name="command">The program and its arguments.</param>
    /// <param name="variables">Additional environment variables.</param>
    /// <param name="logFile">A file to which the output, the input and the signals are appended, each with its time.</param>
    /// <param name="endsWithInput">Whether the end of the input stops the program, instead of SIGTERM.</param>
    /// <param name="showsErrors">Whether the program writes to the error stream of this process, instead of the log.</param>
    public static ChildProcess Start(
        string[] command, IReadOnlyDictionary<string, string>? variables = null, string? logFile = null, bool endsWithInput = false, bool showsErrors = false)
    {
        var start = new ProcessStartInfo(command[0], command[1..]);
        (start.RedirectStandardInput, start.RedirectStandardOutput, start.RedirectStandardError) = (true, true, !showsErrors);
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("MEMBERSHIP_", StringComparison.Ordinal)).ToList())
            start.Environment.Remove(name);
        foreach (var (name, value) in variables ?? new Dictionary<string, string>()) start.Environment[name] = value;
        return new(start, logFile, endsWithInput);
    }

    /// <summary>Runs a program to its end, and returns its output.</summary>
    /// <exception cref="InvalidOperationException">The exit code is not 0.</exception>
    public static async Task<string> RunAsync(params string[] command)
    {
        await using var process = Start(command);
        var exitCode = await process.Exit.WaitAsync(Wait.Limit);
        return exitCode == 0 ? process.Log : throw new InvalidOperationException($"{command[0]} has ended with {exitCode}:\n{process.Log}");
    }

    /// <summary>Writes a line to the input. Does nothing when the process has ended.</summary>
    public void WriteLine(string line) => WhileRunning(line, () => _process.StandardInput.WriteLine(line));

    /// <summary>Writes a line to the input, and reads the output up to the answer. Concurrent calls wait for one another.</summary>
    /// <param name="line">The line; null to only read.</param>
    /// <param name="isAnswer">Receives each line of the output that no earlier call has read.</param>
    /// <param name="cancel">Ends the wait.</param>
    /// <returns>The answer; null when the process has ended without one.</returns>
    public async Task<string?> AskAsync(string? line, Func<string, bool> isAnswer, CancellationToken cancel = default)
    {
        await _turn.WaitAsync(cancel);
        try
        {
            if (line is not null) WriteLine(line);
            await foreach (var read in _unread.Reader.ReadAllAsync(cancel))
            {
                if (isAnswer(read)) return read;
            }

            await Exit;
            return null;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Sends a signal. Does nothing when the process has ended.</summary>
    public void Signal(UnixSignal signal) => WhileRunning($"signal {signal}", () => signal.SendTo(Id));

    /// <summary>Kills the process with SIGKILL, so it cannot write anything more.</summary>
    public Task KillAsync()
    {
        WhileRunning("kill", _process.Kill);
        return Exit;
    }

    /// <summary>Asks the process to stop, and kills it after the time limit.</summary>
    public async ValueTask DisposeAsync()
    {
        if (_endsWithInput) WhileRunning("end of input", () => _process.StandardInput.Close());
        else if (OperatingSystem.IsWindows()) await KillAsync();
        else Signal(UnixSignal.Terminate);
        await ((Task)Exit).WaitAsync(Wait.Limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await KillAsync();
    }

    private void WhileRunning(string what, Action act)
    {
        lock (_gate)
        {
            if (_isReleased || _process.HasExited) return;
            Record($"== {what}");
            try
            {
                act();
            }
            catch (IOException)
            {
                // The process has just closed its input. Its exit code tells why.
            }
        }
    }

    private void OnOutput(object sender, DataReceivedEventArgs output)
    {
        if (output.Data is not { } line) return;
        _lines.Enqueue(line);
        _unread.Writer.TryWrite(line);
        Record(line);
    }

    private void Record(string line)
    {
        if (_file is null) return;
        lock (_file) _file.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {line}");
    }

    private async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync();
        lock (_gate) _isReleased = true;
        _unread.Writer.Complete();
        using (_file) using (_process) return _process.ExitCode;
    }
}
