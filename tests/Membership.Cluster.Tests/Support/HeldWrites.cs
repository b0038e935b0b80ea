using System.ComponentModel;
using System.Diagnostics;
using System.Globalization;
using System.Runtime.CompilerServices;
using Xunit;

namespace Membership.Cluster.Tests.Support;

/// <summary>Delays or fails the writes of another process with <c>strace</c>, until it is disposed.</summary>
internal sealed class HeldWrites : IAsyncDisposable
{
    /// <summary>
    /// The system calls with which the log writes. The first passes the bytes to the system. After the second the bytes are on the disk.
    /// </summary>
    public const string Calls = "pwrite64,fdatasync";

    private const string Flushes = "fsync,fdatasync";

    private readonly Process _strace;

    private HeldWrites(Process strace) => _strace = strace;

    /// <summary>
    /// Delays each write of the process by the given time. Returns when the delay is active. With files given, only writes to these files are
    /// delayed.
    /// </summary>
    /// <exception cref="InvalidOperationException">strace is not permitted here.</exception>
    public static Task<HeldWrites> BeginAsync(int processId, TimeSpan delay, params string[] files) =>
        BeginAsync(processId, Calls, string.Create(CultureInfo.InvariantCulture, $"delay_enter={delay.TotalMicroseconds:F0}"), files);

    /// <summary>Makes each write of the process to the given files fail. Returns when this is active.</summary>
    /// <exception cref="InvalidOperationException">strace is not permitted here.</exception>
    public static Task<HeldWrites> FailAsync(int processId, params string[] files) =>
        BeginAsync(processId, Calls, "error=EIO", files);

    /// <summary>
    /// Makes each flush of the given files or folders fail. Returns when this is active. Other readers still see the written bytes, because they are
    /// in the page cache.
    /// </summary>
    /// <param name="processId">The process; it may be this one.</param>
    /// <param name="error">The name of the error, such as <c>EIO</c>.</param>
    /// <param name="files">The files or folders.</param>
    /// <exception cref="InvalidOperationException">strace is not permitted here.</exception>
    public static Task<HeldWrites> FailFlushesAsync(int processId, string error, params string[] files) =>
        BeginAsync(processId, Flushes, $"error={error}", files);

    private static async Task<HeldWrites> BeginAsync(int processId, string calls, string fault, string[] files)
    {
        // strace injects faults only into calls that it also traces.
        string[] arguments =
        [
            "-f", "-o", "/dev/null", .. files.SelectMany(file => new[] { "-P", file }), "-e", $"trace={calls}", "-e", $"inject={calls}:{fault}", "-p", processId.ToString(CultureInfo.InvariantCulture),
        ];
        var strace = Process.Start(new ProcessStartInfo("strace", arguments) { RedirectStandardError = true })!;
        var held = new HeldWrites(strace);
        try
        {
            // strace prints its first line when it is attached to all threads.
            var line = await strace.StandardError.ReadLineAsync().WaitAsync(Wait.Limit);
            if (line?.Contains(" attached", StringComparison.Ordinal) is not true) throw new InvalidOperationException(line ?? "strace said nothing");
        }
        catch
        {
            await held.DisposeAsync();
            throw;
        }

        _ = strace.StandardError.ReadToEndAsync();
        return held;
    }

    public async ValueTask DisposeAsync()
    {
        // SIGTERM, not SIGKILL: strace must first release the threads that it holds.
        if (!_strace.HasExited) Process.Start("kill", ["-TERM", $"{_strace.Id}"]).Dispose();
        await _strace.WaitForExitAsync().WaitAsync(Wait.Limit);
        _strace.Dispose();
    }
}

/// <summary>A test that needs <c>strace</c> and the permission to trace other processes. It is skipped without them.</summary>
[AttributeUsage(AttributeTargets.Method)]
internal sealed class StraceFactAttribute : FactAttribute
{
    private static readonly Lazy<string?> Hindrance = new(() => FindHindranceAsync().GetAwaiter().GetResult());

    public StraceFactAttribute([CallerFilePath] string? sourceFilePath = null, [CallerLineNumber] int sourceLineNumber = -1)
        : base(sourceFilePath, sourceLineNumber)
    {
        if (Hindrance.Value is { } hindrance) Skip = $"Writes cannot be held by strace: {hindrance}";
    }

    // The program may exist without the permission, as in a container without ptrace.
    private static async Task<string?> FindHindranceAsync()
    {
        if (!OperatingSystem.IsLinux()) return "it is for Linux";
        using var someone = Process.Start("sleep", "60");
        try
        {
            await using var held = await HeldWrites.BeginAsync(someone.Id, TimeSpan.FromMilliseconds(1));
            return null;
        }
        catch (Exception e) when (e is Win32Exception or InvalidOperationException or TimeoutException)
        {
            return e.Message;
        }
        finally
        {
            someone.Kill();
        }
    }
}
