using Membership.Replication.Requests;
using Membership.Replication.Storage;

namespace Membership.Replication.Readers;

/// <summary>Creates the marks of a voter by linearizable reads. It does so only while readers ask, and all readers share the reads.</summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class VoterFreshness(Freshness freshness, ReadBarrier reads, DurableLog log, TimeProvider time)
{
    private static readonly TimeSpan Period = TimeSpan.FromMilliseconds(100);

    private readonly Lock _sync = new();
    private Task _confirming = Task.CompletedTask;
    private Deadline _next;

    /// <summary>Starts a read in the background, unless one is under way or has just begun.</summary>
    public void Renew()
    {
        lock (_sync)
        {
            if (!_confirming.IsCompleted || !_next.IsOver) return;
            _next = Deadline.After(Period, time);
            _confirming = Task.Run(() => ConfirmAsync(CancellationToken.None), CancellationToken.None);
        }
    }

    /// <summary>Returns an index that covers every entry that was committed before the call; null when no majority confirms one.</summary>
    public async Task<long?> ConfirmAsync(CancellationToken token)
    {
        var began = time.GetTimestamp();
        try
        {
            await reads.ConfirmAsync(canGoElsewhere: true, token).ConfigureAwait(false);
        }
        catch (Exception e) when (e is ReplicaUnavailableException or OperationCanceledException or ObjectDisposedException)
        {
            return null;
        }

        var index = log.LastAppliedIndex;
        freshness.Add(new(index, began));
        return index;
    }
}
