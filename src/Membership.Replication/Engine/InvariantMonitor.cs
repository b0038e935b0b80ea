using Membership.Replication.Telemetry;
using Membership.State;
using Microsoft.Extensions.Logging;

namespace Membership.Replication.Engine;

/// <summary>Reports the invariants that a loaded snapshot breaks, and rechecks the live state until later writes have corrected it.</summary>
/// <remarks>Does no work while all invariants hold. Thread-safe.</remarks>
internal sealed class InvariantMonitor(MembershipStore store, TimeProvider time, ILogger logger, CancellationToken stop)
{
    // A check reads every record, so the pause after it is this many times as long as the check.
    private const int PauseFactor = 20;

    private static readonly TimeSpan PauseMin = TimeSpan.FromMilliseconds(250);

    private readonly Lock _sync = new();
    private volatile string? _broken;
    private long _loadedIndex;

    /// <summary>The first few violations; null when none is known.</summary>
    public string? Broken => _broken;

    /// <summary>Takes note of a state that was read from a snapshot. The store must already have this state or a later one.</summary>
    public void OnLoaded(MembershipState state)
    {
        if (state.BrokenAtLoad is not { } broken) return;
        logger.InvariantsBroken(state.Revision, broken);
        lock (_sync)
        {
            if (_broken is null) _ = Task.Run(RecheckAsync, CancellationToken.None).MayBeAbandoned();
            (_broken, _loadedIndex) = (broken, state.AppliedIndex);
        }
    }

    // Ends with an exception when the replica stops.
    private async Task RecheckAsync()
    {
        var pause = PauseMin;
        while (true)
        {
            await time.PauseAsync(pause, stop).ConfigureAwait(false);
            var begun = time.GetTimestamp();
            if (store.Read(this, static (state, watch) => watch.TryClear(state))) return;
            pause = PauseMin + (PauseFactor * time.GetElapsedTime(begun));
        }
    }

    private bool TryClear(MembershipState state)
    {
        var broken = Invariants.Summarize(Invariants.CheckRecords(state));
        lock (_sync)
        {
            // A newer snapshot was installed during the check.
            if (state.AppliedIndex < _loadedIndex) return false;
            _broken = broken;
        }

        if (broken is null) logger.InvariantsHold(state.Revision);
        return broken is null;
    }
}
