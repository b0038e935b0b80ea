namespace Membership.Client;

/// <summary>The requests of one caller, from its oldest open one to its newest. <see cref="ClientSession"/> holds its lock while it uses a window.</summary>
internal sealed class CallerWindow(WriteProgress progress)
{
    private readonly Queue<ulong> _begun = [];

    // Most windows have a single request, so these are created on demand.
    private HashSet<ulong>? _endedEarly;
    private List<ulong>? _reopened;

    public WriteProgress Progress => progress;

    /// <summary>The calls that wait for a request id, in order; null if none has waited.</summary>
    public Queue<TaskCompletionSource<RequestStamp>>? Waiting { get; set; }

    /// <summary>The sequence number of the oldest open request; <see cref="ulong.MaxValue"/> if none is open.</summary>
    public ulong Oldest => Math.Min(_begun.TryPeek(out var first) ? first : ulong.MaxValue, OldestReopened ?? ulong.MaxValue);

    public bool IsEmpty => Oldest == ulong.MaxValue;

    private ulong? OldestReopened => _reopened is { Count: > 0 } ? _reopened.Min() : null;

    /// <summary>Returns true if the request with this sequence number may begin.</summary>
    public bool Admits(ulong next)
    {
        // The window has forgotten which of the requests after a reopened one were its own, so all of them count.
        if (next - OldestReopened >= ClientSession.WindowMax) return false;
        return _begun.Count < ClientSession.WindowMax;
    }

    public void Begin(ulong sequence) => _begun.Enqueue(sequence);

    public void Reopen(ulong sequence) => (_reopened ??= []).Add(sequence);

    public void End(ulong sequence)
    {
        if (_reopened?.Remove(sequence) is true) return;
        if (_begun.Peek() != sequence)
        {
            (_endedEarly ??= []).Add(sequence);
            return;
        }

        _begun.Dequeue();
        while (_begun.TryPeek(out var next) && _endedEarly?.Remove(next) is true) _begun.Dequeue();
    }
}
