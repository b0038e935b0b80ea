using System.Diagnostics;
using System.Runtime.InteropServices;

namespace ThreeNodeCluster;

/// <summary>One replica process.</summary>
internal sealed class ReplicaProcess : IAsyncDisposable
{
    private static readonly TimeSpan StopLimit = TimeSpan.FromMinutes(1);
    private static readonly string[] SettingPrefixes = ["Membership_", "Registry__", "Kestrel__", "ASPNETCORE_"];

    private readonly Process _process;
    private readonly StreamWriter _log;
    private bool _isDisposed;

    private ReplicaProcess(string id, string dataFolder, Process process, StreamWriter log)
    {
        Id = id;
        DataFolder = dataFolder;
        _process = process;
        _log = log;
        Exit = WaitForExitAsync();
    }

    public string Id { get; }

    public string DataFolder { get; }

    public int ProcessId => _process.Id;

    /// <summary>Completes with the exit code when the process has ended and all its output is in the log file.</summary>
    public Task<int> Exit { get; }

    public bool HasExited => Exit.IsCompleted;

    /// <summary>The file with the output of the process.</summary>
    public string LogFile => DataFolder + ".log";

    /// <summary>Starts the host program that was built with this one.</summary>
    public static ReplicaProcess Start(string id, string dataFolder, IEnumerable<string> arguments)
    {
        var program = Path.Combine(AppContext.BaseDirectory, OperatingSystem.IsWindows() ? "ReplicaHost.exe" : "ReplicaHost");
        var start = new ProcessStartInfo(program, arguments)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = AppContext.BaseDirectory,
        };

        // The arguments contain all settings, so the host must not inherit others.
        foreach (var name in start.Environment.Keys.Where(IsSetting).ToList()) start.Environment.Remove(name);
        var log = new StreamWriter(dataFolder + ".log", append: true) { AutoFlush = true };
        var process = new Process { StartInfo = start };
        process.OutputDataReceived += (_, line) => Write(log, line.Data);
        process.ErrorDataReceived += (_, line) => Write(log, line.Data);
        process.Start();
        process.BeginOutputReadLine();
        process.BeginErrorReadLine();
        return new(id, dataFolder, process, log);
    }

    /// <summary>Kills the process with SIGKILL, so it cannot write anything more.</summary>
    public async Task KillAsync()
    {
        _process.Kill();
        await Exit;
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _isDisposed, true)) return;
        if (!_process.HasExited)
        {
            if (OperatingSystem.IsWindows()) _process.Kill();
            else _process.Signal(PosixSignal.SIGTERM);
            using var limit = new CancellationTokenSource(StopLimit);
            try
            {
                await _process.WaitForExitAsync(limit.Token);
            }
            catch (OperationCanceledException)
            {
                await KillAsync();
            }
        }

        await Exit;
        _process.Dispose();
        lock (_log) _log.Dispose();
    }

    private static bool IsSetting(string variable) => SettingPrefixes.Any(prefix => variable.StartsWith(prefix, StringComparison.OrdinalIgnoreCase));

    private async Task<int> WaitForExitAsync()
    {
        await _process.WaitForExitAsync();
        return _process.ExitCode;
    }

    private static void Write(StreamWriter log, string? line)
    {
        if (line is null) return;
        lock (log)
        {
            if (log.BaseStream is { CanWrite: true }) log.WriteLine(line);
        }
    }
}
