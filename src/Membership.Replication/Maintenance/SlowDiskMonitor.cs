using Membership.Replication.Raft;
using Membership.Replication.Storage;
using Membership.Replication.Telemetry;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Maintenance;

/// <summary>
/// Keeps a replica from leading while its disk does not respond, because another replica may have a working disk. The replica continues when the disk responds,
/// and stops for good when the disk takes too long.
/// </summary>
/// <remarks>
/// The class counts checks of the same write instead of measuring time. While the process or its machine is paused nothing is counted, so a pause
/// does not look like a slow disk.
/// </remarks>
internal sealed class SlowDiskMonitor(
    DurableLog log, Func<int> stretch, ElectionEligibility eligibility, MembershipReplicaOptions options, FaultSignal fault, TimeProvider time, ILogger logger)
{
    private const int LooksPerTimeout = 6;

    // The disk counts as paused after this number of checks, which take one and a half election timeouts. So a leader can give up leadership before a second
    // election timeout is over. The number grows with the timeouts, because no other replica has a faster disk then.
    private const int PauseLooks = 9;

    private readonly TimeSpan _period = TimeSpan.FromMilliseconds(options.ElectionTimeoutMaxMs) / LooksPerTimeout;
    private volatile int _pausedLooks;

    /// <summary>The time for which the disk has not responded to a write of the log or of a vote; null while it responds.</summary>
    public TimeSpan? Pause => _pausedLooks is var looks and > 0 ? looks * _period : null;

    /// <summary>Checks the write in progress until the token is cancelled or a fault ends the replica.</summary>
    public async Task WatchAsync(CancellationToken stop)
    {
        var ticker = new Ticker(_period, time);
        var looksMax = Math.Max(PauseLooks, TimeSpan.FromMilliseconds(options.DiskWaitLimitMs) / _period);
        var (write, looks, refusing) = (default(long?), 0, Task.CompletedTask);
        while (await ticker.NextAsync(stop).ConfigureAwait(false))
        {
            var before = write;
            write = log.WriteInProgress;
            if (write is null || write != before)
            {
                if (Pause is { TotalSeconds: var seconds }) logger.DiskAnswers(seconds);
                eligibility.Allow(IneligibilityReason.Disk);
                _pausedLooks = looks = 0;
                continue;
            }

            if (++looks < Math.Min(looksMax, stretch() * PauseLooks) && Pause is null) continue;
            if (Interlocked.Exchange(ref _pausedLooks, looks) == 0) logger.DiskPauses(Pause!.Value.TotalSeconds, options.DiskWaitLimitMs / 1_000.0);

            // Stepping down can block while the Raft package waits for the disk.
            if (refusing.IsCompleted) refusing = eligibility.RefuseAsync(IneligibilityReason.Disk, CancellationToken.None);
            if (looks < looksMax) continue;
            fault.Raise(new(ReplicaFaultKind.DiskSlow, $"The disk has not responded for {Pause!.Value.TotalSeconds:0.0} s."));
            return;
        }
    }
}
