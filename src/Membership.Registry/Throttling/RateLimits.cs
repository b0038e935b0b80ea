using System.Collections.Concurrent;
using System.Net;

namespace Membership.Registry.Throttling;

/// <summary>Limits the mutations of each node. For each source, also limits the mutations that may be copies of a captured request.</summary>
/// <remarks>
/// Counts only mutations of authenticated nodes, so a client cannot use up the limit of another node. Idle nodes are removed. Thread-safe.
/// </remarks>
/// <param name="perSecond">The average number of mutations a second.</param>
/// <param name="burst">The number of mutations that a node may send at once after a pause.</param>
/// <param name="time">The clock.</param>
internal sealed class NodeMutationRate(int perSecond, int burst, TimeProvider time)
{
    private readonly TokenBuckets<Payer> _buckets = new(perSecond, burst, time);

    /// <summary>The number of mutations that a node may send at once.</summary>
    public int Burst => burst;

    /// <summary>Counts mutations. Returns false when there were too many.</summary>
    /// <param name="node">The node; 0 for a mutation that counts only for its source.</param>
    /// <param name="source">The address, to count the node's mutations from each address separately; null to count them together.</param>
    /// <param name="count">The number of mutations, at most <see cref="Burst"/>.</param>
    public bool TryTake(NodeId node, IPAddress? source = null, int count = 1) =>
        _buckets.TryTake(new(node, source is null ? null : SourceLimits.NetworkOf(source)), count);

    private readonly record struct Payer(NodeId Node, IPAddress? Source);
}

/// <summary>Limits how many nodes each address can register in a minute. The limit applies to clients that prove only their key.</summary>
/// <param name="max">The largest number of nodes.</param>
/// <param name="time">The clock.</param>
/// <remarks>
/// Thread-safe. Holds a bounded number of addresses. While there is no room for another address, registrations from new addresses are refused.
/// </remarks>
internal sealed class RegistrationLimit(int max, TimeProvider time)
{
    private const int AddressesMax = 65_536;
    private static readonly TimeSpan Window = TimeSpan.FromMinutes(1);

    private readonly Lock _sync = new();
    private readonly Dictionary<IPAddress, Queue<long>> _registrations = [];
    private long _lastCleaned = time.GetTimestamp();

    /// <summary>Counts a registration. Returns false when the address has too many. Callers within the process have no limit.</summary>
    public bool TryTake(IPAddress? address)
    {
        if (address is null) return true;
        address = SourceLimits.NetworkOf(address);
        var now = time.GetTimestamp();
        lock (_sync)
        {
            RemoveIdle(now);
            if (!_registrations.TryGetValue(address, out var times))
            {
                if (_registrations.Count >= AddressesMax) return false;
                _registrations.Add(address, times = new());
            }

            while (times.TryPeek(out var first) && IsOver(first, now)) times.Dequeue();
            if (times.Count >= max) return false;
            times.Enqueue(now);
            return true;
        }
    }

    private void RemoveIdle(long now)
    {
        if (!IsOver(_lastCleaned, now)) return;
        _lastCleaned = now;
        foreach (var (address, times) in _registrations)
        {
            if (IsOver(times.Last(), now)) _registrations.Remove(address);
        }
    }

    private bool IsOver(long then, long now) => time.GetElapsedTime(then, now) >= Window;
}

/// <summary>Limits the wrong join tokens of a node: ten in a row, and then one a second. A valid token counts only during its check.</summary>
/// <remarks>Thread-safe. Nodes without a recent wrong token are removed.</remarks>
internal sealed class JoinTokenAttempts(TimeProvider time)
{
    private const int InARow = 10;
    private const int NodesKept = 1_024;
    private static readonly TimeSpan Each = TimeSpan.FromSeconds(1);

    // Each attempt adds one second to the node's time. This time can be at most ten seconds ahead of the clock, so further attempts are refused.
    private readonly ConcurrentDictionary<NodeId, TimeSpan> _usedUntil = [];
    private readonly long _begun = time.GetTimestamp();

    /// <summary>Counts an attempt. Returns false when the node has none left.</summary>
    public bool TryTake(NodeId node)
    {
        var now = time.GetElapsedTime(_begun);
        if (_usedUntil.Count > NodesKept) RemoveIdle(now);
        while (true)
        {
            var isKnown = _usedUntil.TryGetValue(node, out var until);
            var next = (until > now ? until : now) + Each;
            if (next - now > InARow * Each) return false;
            if (isKnown ? _usedUntil.TryUpdate(node, next, until) : _usedUntil.TryAdd(node, next)) return true;
        }
    }

    /// <summary>Removes an attempt from the count, because the token was valid or was not checked.</summary>
    public void GiveBack(NodeId node) => _usedUntil.AddOrUpdate(node, TimeSpan.Zero, static (_, until) => until - Each);

    private void RemoveIdle(TimeSpan now)
    {
        foreach (var used in _usedUntil)
        {
            if (used.Value <= now) _usedUntil.TryRemove(used);
        }
    }
}
