namespace Membership.Replication.Transport;

/// <summary>
/// Remembers that a forwarded batch has not reached the peer. A link can lose large packets and still deliver every small call, so only the arrival of an
/// equally large proposal shows that the link works again.
/// </summary>
/// <remarks>Thread-safe.</remarks>
internal sealed class LostBatch(TimeProvider time)
{
    // The periodic exchange tests the link for smaller batches.
    private const int BytesMin = 1_000;

    // Without a limit, the loss would count forever if no further large change came.
    private static readonly TimeSpan Life = TimeSpan.FromSeconds(20);

    private volatile Loss? _loss;
    private long _term;

    /// <summary>True after a recent second loss. The first one may have been the fault of a single connection.</summary>
    public bool Counts => _loss is { IsRepeated: true, Until.IsOver: false };

    /// <summary>Records that the peer has answered neither a batch nor any later call.</summary>
    public void OnLost(IReadOnlyList<ReadOnlyMemory<byte>> proposals, PeerConnection connection)
    {
        if (proposals.Sum(static proposal => proposal.Length) < BytesMin) return;
        var isRepeated = _loss is { } earlier && (earlier.IsRepeated || earlier.Connection != connection);
        _loss = new(Largest(proposals), Deadline.After(Life, time), isRepeated, connection);
    }

    /// <summary>Records that the peer has answered a batch.</summary>
    public void OnArrived(IReadOnlyList<ReadOnlyMemory<byte>> proposals)
    {
        if (_loss is { } loss && Largest(proposals) >= loss.Bytes) _loss = null;
    }

    /// <summary>Forgets a loss from another term, because the peer may have restarted since. Only one caller at a time may use this method.</summary>
    public void ForgetUnless(long term)
    {
        if (term != _term) (_loss, _term) = (null, term);
    }

    private static int Largest(IReadOnlyList<ReadOnlyMemory<byte>> proposals) => proposals.Max(static proposal => proposal.Length);

    private sealed record Loss(int Bytes, Deadline Until, bool IsRepeated, PeerConnection Connection);
}
