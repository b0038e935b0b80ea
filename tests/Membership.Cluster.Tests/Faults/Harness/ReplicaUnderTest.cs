namespace Membership.Cluster.Tests.Faults.Harness;

/// <summary>One replica of a <see cref="FaultCluster"/>: its place in the cluster, and the orders for its program <c>Membership.FaultReplica</c>.</summary>
/// <param name="cluster">Runs its processes.</param>
/// <param name="id">Its id.</param>
/// <param name="arguments">Its own arguments for each start.</param>
internal sealed class ReplicaUnderTest(ProcessCluster cluster, string id, string[] arguments)
{
    private const int LastLinesMax = 4;
    private const int LineLengthMax = 300;

    private TimeSpan _clock;
    private TimeSpan _skipped;

    public string Id => id;

    public string Folder => cluster.DataOf(id);

    /// <summary>Its latest process; null before the first start.</summary>
    public ChildProcess? Process { get; private set; }

    /// <summary>The id of the replica from which a reader prefers to copy the log; null for none.</summary>
    public string? Source { get; init; }

    /// <summary>Whether its settings ask for a new cluster. Takes effect when the next process starts.</summary>
    public bool Bootstraps { get; set; }

    /// <summary>The ids in <c>--replicas</c>. Takes effect when the next process starts.</summary>
    public required string[] List { get; set; }

    /// <summary>True while the replica is not part of the cluster, and its process does not run.</summary>
    public bool IsSpare { get; set; }

    /// <summary>Whether the replica is restarted after an unexpected end.</summary>
    public bool IsSupervised { get; set; }

    /// <summary>True when the process has ended.</summary>
    public bool HasEnded => Process is not { HasExited: false };

    public int? ExitCode => Process is { HasExited: true } ended ? ended.Exit.Result : null;

    /// <summary>The exit code and the last lines of output.</summary>
    public string LastOutput =>
        $"exit code {ExitCode}: {string.Join(" | ", Process?.Lines.TakeLast(LastLinesMax).Select(line => line[..int.Min(line.Length, LineLengthMax)]) ?? [])}";

    /// <summary>Starts the process, or lets a stopped replica open its folder again.</summary>
    /// <returns>True when the replica serves; false when the process ended.</returns>
    public Task<bool> StartAsync(TimeSpan limit)
    {
        if (HasEnded)
        {
            string[] source = Source is null ? [] : ["--reader-sources", Source], bootstrap = Bootstraps ? ["--bootstrap"] : [];
            cluster.Start(id, FaultCluster.ClusterId, List, [.. arguments, .. source, .. bootstrap]);
            Process = cluster.ProcessOf(id);
            Order($"skip {_skipped.TotalMilliseconds:F0}");
        }

        SetClock(_clock);
        return AskAsync("start", "@up", limit);
    }

    /// <summary>Makes the replica close its folder. The process continues.</summary>
    /// <returns>False when the process ended.</returns>
    public Task<bool> StopAsync(TimeSpan limit) => AskAsync("stop", "@stopped", limit);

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

    /// <summary>Sends an order. Does nothing when no process runs.</summary>
    public void Order(string order) => Process?.WriteLine(order);

    private async Task<bool> AskAsync(string order, string answer, TimeSpan limit)
    {
        using var late = new CancellationTokenSource(limit);
        try
        {
            return await Process!.AskAsync(order, answer.Equals, late.Token) is not null;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"Replica {id} neither said {answer} within {limit.TotalSeconds:F0} s nor ended.");
        }
    }
}
