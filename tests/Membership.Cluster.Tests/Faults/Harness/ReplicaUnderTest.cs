using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Threading.Channels;

namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>One replica process with its folder and log. It runs <c>Membership.FaultReplica</c>.</summary>
/// <param name="id">Its id.</param>
/// <param name="folder">Its data folder. The log is next to it.</param>
/// <param name="wire">The address at which it serves clients.</param>
/// <param name="arguments">The command line of each start.</param>
internal sealed class ReplicaUnderTest(string id, string folder, IPEndPoint wire, IReadOnlyList<string> arguments) : IAsyncDisposable
{
    private const int LastLinesMax = 4;
    private const int LineLengthMax = 300;

    private static readonly string Program = Path.Combine(AppContext.BaseDirectory, "Membership.FaultReplica");

    private readonly StreamWriter _log = new(folder + ".log", append: true) { AutoFlush = true };
    private readonly Queue<string> _lastLines = new();
    private Channel<string> _signs = Channel.CreateUnbounded<string>();
    private Process? _process;
    private TimeSpan _clock;
    private TimeSpan _skipped;

    public string Id => id;

    public string Folder => folder;

    public IPEndPoint Wire => wire;

    /// <summary>The id of the replica from which a reader prefers to copy the log; null for none.</summary>
    public string? Source { get; init; }

    /// <summary>Whether its settings ask for a new cluster. Takes effect when the next process starts.</summary>
    public bool Bootstraps { get; set; }

    /// <summary>The value of <c>--replicas</c>. Takes effect when the next process starts.</summary>
    public required string List { get; set; }

    /// <summary>True while the replica is not part of the cluster, and its process does not run.</summary>
    public bool IsSpare { get; set; }

    /// <summary>Whether the replica is restarted after an unexpected end.</summary>
    public bool IsSupervised { get; set; }

    /// <summary>True when the process has ended.</summary>
    public bool HasEnded => _process is not { HasExited: false };

    /// <summary>The exit code and the last lines of output.</summary>
    public string LastOutput
    {
        get
        {
            lock (_lastLines) return $"exit code {(HasEnded ? _process?.ExitCode : null)}: {string.Join(" | ", _lastLines)}";
        }
    }

    public int? ExitCode => HasEnded ? _process?.ExitCode : null;

    /// <summary>Starts the process, or lets a stopped replica open its folder again.</summary>
    /// <returns>True when the replica serves; false when the process ended.</returns>
    public async Task<bool> StartAsync(TimeSpan limit)
    {
        lock (_lastLines) _lastLines.Clear();
        if (HasEnded)
        {
            StartProcess();
            Order($"skip {_skipped.TotalMilliseconds:F0}");
        }

        SetClock(_clock);
        Order("start");
        return await WaitForAsync("@up", limit);
    }

    /// <summary>Makes the replica close its folder. The process continues.</summary>
    /// <returns>False when the process ended.</returns>
    public Task<bool> StopAsync(TimeSpan limit)
    {
        Order("stop");
        return WaitForAsync("@stopped", limit);
    }

    /// <summary>Sets the error of the replica's clock, also for later starts.</summary>
    public void SetClock(TimeSpan offset)
    {
        _clock = offset;
        Order($"clock {offset.TotalMilliseconds:F0}");
    }

    /// <summary>Lets time pass at once for the replica, also for later starts. A paused replica sees it when it continues.</summary>
    public void Skip(TimeSpan time)
    {
        _skipped += time;
        Order($"skip {time.TotalMilliseconds:F0}");
    }

    /// <summary>Sends an order to <c>Membership.FaultReplica</c>. Does nothing when the process has ended.</summary>
    public void Order(string order)
    {
        if (HasEnded) return;
        Write($"== {order}");
        try
        {
            _process!.StandardInput.WriteLine(order);
            _process.StandardInput.Flush();
        }
        catch (IOException)
        {
            // The process has just ended. The caller notices that elsewhere.
        }
    }

    /// <summary>Kills the process with SIGKILL.</summary>
    public async Task KillAsync()
    {
        Write("== kill");
        if (_process is null) return;
        _process.Kill(); // Does nothing when the process has ended.
        await _process.WaitForExitAsync();
    }

    /// <summary>Sends a signal such as STOP or CONT.</summary>
    public async Task SignalAsync(string signal)
    {
        Write($"== {signal}");
        using var kill = Process.Start("kill", [$"-{signal}", _process!.Id.ToString(CultureInfo.InvariantCulture)]);
        await kill.WaitForExitAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await KillAsync();
        _process?.Dispose();
        lock (_log) _log.Dispose();
    }

    private void StartProcess()
    {
        Write("== new process");
        string[] all = [.. arguments, "--replicas", List, .. Source is null ? [] : new[] { "--reader-sources", Source }];
        var start = new ProcessStartInfo(Program, Bootstraps ? [.. all, "--bootstrap"] : all)
        {
            RedirectStandardInput = true, RedirectStandardOutput = true, RedirectStandardError = true,
        };

        // The settings of a test run must not apply to replicas.
        foreach (var name in start.Environment.Keys.Where(name => name.StartsWith("MEMBERSHIP_", StringComparison.Ordinal)).ToList()) start.Environment.Remove(name);
        var process = new Process { StartInfo = start, EnableRaisingEvents = true };
        var signs = _signs = Channel.CreateUnbounded<string>();
        process.OutputDataReceived += (_, line) => OnOutput(line.Data, signs.Writer);
        process.ErrorDataReceived += (_, line) => OnOutput(line.Data, signs.Writer);
        process.Exited += (_, _) => signs.Writer.TryComplete();
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();

        // Other threads may use the former process until here.
        var former = Interlocked.Exchange(ref _process, process);
        former?.Dispose();
    }

    private void OnOutput(string? line, ChannelWriter<string> signs)
    {
        if (line is null) return;
        if (line.StartsWith('@')) signs.TryWrite(line);
        Write(line);
        lock (_lastLines)
        {
            _lastLines.Enqueue(line.Length > LineLengthMax ? line[..LineLengthMax] : line);
            if (_lastLines.Count > LastLinesMax) _lastLines.Dequeue();
        }
    }

    private async Task<bool> WaitForAsync(string sign, TimeSpan limit)
    {
        using var late = new CancellationTokenSource(limit);
        try
        {
            while (await _signs.Reader.ReadAsync(late.Token) != sign)
            {
                // Skips an earlier sign for which no caller waited.
            }

            return true;
        }
        catch (ChannelClosedException)
        {
            await _process!.WaitForExitAsync();
            return false;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"Replica {id} neither said {sign} within {limit.TotalSeconds:F0} s nor ended.");
        }
    }

    private void Write(string line)
    {
        lock (_log)
        {
            if (_log.BaseStream is { CanWrite: true }) _log.WriteLine($"{DateTime.UtcNow:HH:mm:ss.fff} {line}");
        }
    }
}
