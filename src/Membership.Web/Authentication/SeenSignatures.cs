namespace Membership.Web.Authentication;

/// <summary>Remembers the signatures that a gateway has accepted, until they expire. A full gateway refuses new signatures.</summary>
/// <param name="max">The largest number of signatures.</param>
/// <param name="time">The clock.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class SeenSignatures(int max, TimeProvider time)
{
    private const int Shares = 16;

    private readonly Lock _sync = new();
    private readonly HashSet<UInt128> _ids = [];
    private readonly PriorityQueue<(UInt128 Id, NodeId Node), long> _byAge = new();
    private readonly Dictionary<NodeId, int> _counts = [];

    // An earlier signature may have been forgotten, or accepted by the previous process.
    private long _oldest = time.GetUtcNow().ToUnixTimeSeconds();

    /// <summary>Remembers a signature. Returns the reason to refuse it; null when it is new.</summary>
    public Refusal? Add(SignatureUse use, NodeId node)
    {
        lock (_sync)
        {
            ForgetBefore(time.GetUtcNow().ToUnixTimeSeconds() - SignatureUse.AgeMaxS);
            if (use.Created < _oldest) return new(Code.RequestExpired, "The signature is older than the memory of this gateway. Sign the request again, and check the clocks.");
            if (_ids.Contains(use.Id)) return Refusal.Replay;
            var count = _counts.GetValueOrDefault(node);
            if (count >= max / Shares) return new(Code.RateLimited, "The node sends too many requests.");
            if (_ids.Count >= max) return new(Code.Overloaded, "The gateway cannot remember more signatures.");
            _ids.Add(use.Id);
            _byAge.Enqueue((use.Id, node), use.Created);
            _counts[node] = count + 1;
            return null;
        }
    }

    private void ForgetBefore(long limit)
    {
        while (_byAge.TryPeek(out var first, out var created) && created < limit)
        {
            _byAge.Dequeue();
            _ids.Remove(first.Id);
            if (--_counts[first.Node] == 0) _counts.Remove(first.Node);
            _oldest = created + 1;
        }
    }
}
