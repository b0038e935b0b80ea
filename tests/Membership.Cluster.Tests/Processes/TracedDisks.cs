using System.Text.RegularExpressions;
using Membership.Cluster.Tests.Support;

namespace Membership.Cluster.Tests.Processes;

/// <summary>Delays the writes and flushes of replicas with <c>strace</c>, and records their order.</summary>
internal sealed class TracedDisks : IAsyncDisposable
{
    private readonly List<(ChildProcess Strace, string File)> _traces = [];

    /// <summary>Returns when each call of these replicas is delayed.</summary>
    public static async Task<TracedDisks> BeginAsync(ProcessCluster cluster, IEnumerable<string> ids, TimeSpan delay)
    {
        var disks = new TracedDisks();
        foreach (var id in ids)
        {
            var file = $"{cluster.DataOf(id)}.trace";
            var strace = ChildProcess.Start(
            [
                "strace", "-f", "-xx", "-s", "65536", "-o", file, "-p", $"{cluster.ProcessOf(id).Id}",
                "-e", $"trace={HeldWrites.Calls}", "-e", $"inject={HeldWrites.Calls}:delay_enter={(long)delay.TotalMicroseconds}",
            ]);
            disks._traces.Add((strace, file));

            // strace prints this line when it is attached to all threads.
            _ = await strace.AskAsync(line: null, line => line.Contains(" attached", StringComparison.Ordinal)).WaitAsync(Wait.Limit)
                ?? throw new InvalidOperationException(strace.Log);
        }

        return disks;
    }

    /// <summary>Returns whether one of the replicas has written the key, and has then completed a flush.</summary>
    /// <remarks><c>strace</c> records the end of a call before the replica continues.</remarks>
    public bool HasAnyFlushed(PublicKey key)
    {
        var bytes = new byte[PublicKey.Length];
        key.CopyTo(bytes);
        var written = string.Concat(bytes.Select(one => $@"\\x{one:x2}"));
        return _traces.Any(trace => Regex.IsMatch(File.ReadAllText(trace.File), $@"(?s){written}.*fdatasync(\(\d+| resumed>)\) += 0"));
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (strace, _) in _traces) await strace.DisposeAsync();
    }
}
