using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Threading.RateLimiting;
using Membership.Registry.Wire;

namespace Membership.Registry.Throttling;

/// <summary>
/// Limits the connections, and the use by each source address. An IPv6 host usually has a whole /64 network, so that network counts as one source.
/// </summary>
/// <remarks>Thread-safe. Sources without connections and without recent failures are removed. A request without an address has no limit.</remarks>
internal sealed class SourceLimits : IDisposable
{
    /// <summary>The reason for aborting a connection that had to make room.</summary>
    public const string Evicted = "The connection has shown no credential, and its place is needed.";

    private const int NetworkBytes = 8;

    // After too many failures, the replica checks only 100 tokens a second for a source. Guessing a random token of eight lower-case letters then takes
    // decades.
    private const int ChecksPerTenth = 10;
    private static readonly TimeSpan Tenth = TimeSpan.FromMilliseconds(100);

    // The source stays limited for this time, so that a pause does not allow another burst of guesses. The limit does not delay a source that sends few
    // tokens.
    private static readonly TimeSpan SlowFor = TimeSpan.FromMinutes(10);

    private readonly Lock _sync = new();
    private readonly Dictionary<IPAddress, SourceUse> _connected = [];

    private readonly TokenBuckets<IPAddress> _failures;

    // The limiter has a timer, so it is created at its first use. It runs in real time, because waiting checks must go on while a test's clock stands still.
    private readonly Lazy<PartitionedRateLimiter<IPAddress>> _checks;
    private readonly ConcurrentDictionary<IPAddress, long> _slowed = [];
    private readonly TimeProvider _time;
    private readonly WireOptions _options;

    // The connections that have shown no credential, oldest first.
    private readonly LinkedList<SourceLease> _anonymous = [];
    private int _connections;

    /// <param name="options">The limits.</param>
    /// <param name="time">The clock; null for the system clock.</param>
    public SourceLimits(WireOptions options, TimeProvider? time = null)
    {
        _time = time ?? TimeProvider.System;
        _options = options;
        RequestsMax = options.InFlightPerSourceMax;
        _failures = new(options.FailedCredentialsPerMinute / 60.0, options.FailedCredentialsPerMinute, _time);
        var checks = new TokenBucketRateLimiterOptions
        {
            TokenLimit = ChecksPerTenth,
            TokensPerPeriod = ChecksPerTenth,
            ReplenishmentPeriod = Tenth,
            QueueLimit = int.MaxValue,
        };
        _checks = new(() => PartitionedRateLimiter.Create<IPAddress, IPAddress>(
            address => RateLimitPartition.GetTokenBucketLimiter(NetworkOf(address), _ => checks)));
    }

    /// <summary>The largest number of requests of one source at a time.</summary>
    public int RequestsMax { get; }

    /// <summary>The number of connections.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>
    /// Counts a connection. When there are too many, the oldest one without a credential makes room, if it is older than the stall timeout. Returns false when
    /// there is no room.
    /// </summary>
    /// <param name="address">The client's address.</param>
    /// <param name="lease">Must be disposed when the connection ends. Null without an address.</param>
    /// <param name="evict">Aborts the connection when it must make room; null when it never must.</param>
    public bool TryConnect(IPAddress? address, out SourceLease? lease, Action? evict = null)
    {
        lease = null;
        if (address is null) return true;
        var source = NetworkOf(address);
        SourceLease? victim = null;
        lock (_sync)
        {
            var use = _connected.TryGetValue(source, out var present) ? present : new SourceUse(source);
            var isSourceFull = use.Connections >= _options.ConnectionsPerSourceMax;
            if (isSourceFull || _connections >= _options.ConnectionsMax)
            {
                victim = (isSourceFull ? use.Anonymous : _anonymous).First?.Value;
                if (victim is null || _time.GetElapsedTime(victim.OpenedAt) < _options.StallTimeout) return false;
                Disconnect(victim);
            }

            _connections++;
            use.Connections++;
            _connected[source] = use;
            lease = new(this, use, _time.GetTimestamp(), evict);
            if (evict is not null) lease.Places = [_anonymous.AddLast(lease), use.Anonymous.AddLast(lease)];
        }

        victim?.Evict!();
        return true;
    }

    /// <summary>Protects a connection from eviction.</summary>
    internal void Keep(SourceLease lease)
    {
        lock (_sync)
        {
            foreach (var place in lease.Places ?? []) place.List!.Remove(place);
            lease.Places = null;
        }
    }

    /// <summary>Counts the end of a connection once. A source without connections is removed.</summary>
    internal void Disconnect(SourceLease lease)
    {
        lock (_sync)
        {
            if (lease.HasEnded) return;
            lease.HasEnded = true;
            Keep(lease);
            _connections--;
            if (--lease.Use.Connections == 0) _connected.Remove(lease.Use.Source);
        }
    }

    /// <summary>
    /// Waits until the replica may check another token from the source. The wait ends at once unless many tokens of the source have failed lately. A valid
    /// token waits, too, because a faster answer would reveal that the token is valid. Each connection waits for one check at a time, so that no connection
    /// uses up the checks of the whole source.
    /// </summary>
    /// <param name="address">The source.</param>
    /// <param name="oneAtATime">The semaphore of the connection.</param>
    /// <param name="isProven">Returns true when another request has proven the token on the same connection in the meantime. The wait then ends.</param>
    /// <param name="token">Cancels the wait.</param>
    public ValueTask WaitToCheckAsync(IPAddress? address, SemaphoreSlim oneAtATime, Func<bool> isProven, CancellationToken token) =>
        address is null || MayCheckAtOnce(address) ? default : WaitForTurnAsync(address, oneAtATime, isProven, token);

    private async ValueTask WaitForTurnAsync(IPAddress address, SemaphoreSlim oneAtATime, Func<bool> isProven, CancellationToken token)
    {
        await oneAtATime.WaitAsync(token).ConfigureAwait(false);
        try
        {
            if (isProven()) return;
            using var turn = await _checks.Value.AcquireAsync(address, cancellationToken: token).ConfigureAwait(false);
        }
        finally
        {
            oneAtATime.Release();
        }
    }

    /// <summary>Returns true when few credentials of the source have failed lately.</summary>
    public bool MayCheckAtOnce(IPAddress address) =>
        !_slowed.TryGetValue(NetworkOf(address), out var since) || _time.GetElapsedTime(since) >= SlowFor;

    /// <summary>Counts an invalid credential.</summary>
    public void CountFailure(IPAddress? address)
    {
        if (address is null || _failures.TryTake(NetworkOf(address))) return;
        foreach (var (source, since) in _slowed)
        {
            if (_time.GetElapsedTime(since) >= SlowFor) _slowed.TryRemove(source, out _);
        }

        _slowed[NetworkOf(address)] = _time.GetTimestamp();
    }

    public void Dispose() => _checks.Value.Dispose();

    /// <summary>Returns the address that identifies a source: the IPv4 address itself, or the /64 network of an IPv6 address.</summary>
    internal static IPAddress NetworkOf(IPAddress address)
    {
        if (address.AddressFamily != AddressFamily.InterNetworkV6) return address;
        var bytes = address.GetAddressBytes();
        bytes.AsSpan(NetworkBytes).Clear();
        return new(bytes);
    }
}
