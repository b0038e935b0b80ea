using System.Net;
using Membership.Registry.Requests;
using Membership.Registry.Wire;
using Membership.Replication.Overload;
using Membership.Replication.Telemetry;

namespace Membership.Registry.Admission;

/// <summary>Limits the connections, and the use by each source address.</summary>
/// <param name="options">The limits.</param>
/// <param name="time">The clock; null for the system clock.</param>
/// <param name="report">Logs that a client has reached a limit; null for no log.</param>
/// <remarks>Thread-safe. Sources without connections are removed. A request without an address has no limit.</remarks>
internal sealed class SourceLimits(WireOptions options, TimeProvider? time = null, LimitReached? report = null)
{
    private readonly Lock _sync = new();
    private readonly TimeProvider _time = time ?? TimeProvider.System;
    private readonly Dictionary<Payer, SourceUse> _connected = [];

    // The spare connections, which can be evicted, oldest first.
    private readonly LinkedList<SourceLease> _spare = [];

    // The protected connections, except those of admins. They use at most 7/8 of the limit, so that an admin can always connect or evict a spare one.
    private readonly Shares<Payer> _kept = new(KeptMax(options));
    private readonly HealthReserve _reserve = new(time ?? TimeProvider.System);
    private readonly OverloadSignal _exceeded = new(time ?? TimeProvider.System);
    private int _connections;

    /// <summary>The largest number of requests of one source at a time.</summary>
    public int RequestsMax => options.InFlightPerSourceMax;

    /// <summary>Signals a reconnect storm before it reaches a connection limit.</summary>
    public OverloadSignal Overload { get; init; } = OverloadSignal.Shared;

    /// <summary>A counted connection to a web server waits here before its TLS handshake and first request.</summary>
    /// <remarks>A machine waits 20 seconds, and HTTP clients commonly allow 10 for a handshake.</remarks>
    public HandshakeQueue WebHandshakes { get; } = new(inOrderMax: TimeSpan.FromSeconds(9));

    /// <summary>The same for the TCP port, whose clients by default give up a handshake after 2 seconds.</summary>
    public HandshakeQueue TcpHandshakes { get; } = new(inOrderMax: TimeSpan.FromSeconds(1));

    /// <summary>The time for which the oldest new connection has waited; zero for none.</summary>
    public TimeSpan Backlog => TimeSpan.FromTicks(Math.Max(WebHandshakes.LongestWait.Ticks, TcpHandshakes.LongestWait.Ticks));

    /// <summary>The number of connections, without those in the reserve.</summary>
    public int Connections => Volatile.Read(ref _connections);

    /// <summary>
    /// Counts a connection. When there are too many, it evicts the oldest spare one, if that is older than the stall timeout or comes from a busier source.
    /// Returns false when the new connection must be rejected.
    /// </summary>
    /// <param name="address">The client's address.</param>
    /// <param name="lease">Must be disposed when the connection ends. Null without an address.</param>
    /// <param name="evict">Aborts the connection to evict it; null if it must never be evicted.</param>
    /// <param name="mayUseReserve">True to use the <see cref="HealthReserve"/> as a last resort. It needs <paramref name="evict"/>.</param>
    public bool TryConnect(IPAddress? address, out SourceLease? lease, Action? evict = null, bool mayUseReserve = false)
    {
        lease = null;
        if (address is null) return true;
        var source = Payer.Of(address);
        string? limit;
        SourceLease? victim = null;
        lock (_sync)
        {
            var use = _connected.GetValueOrDefault(source) ?? new(source);
            limit = FindReachedLimit(use);
            if (limit is nameof(options.ConnectionsMax)) _exceeded.Raise();
            if (limit is nameof(options.ConnectionsPerSourceMax)) (use.Exceeded ??= new(_time)).Raise();
            if (limit is not null) victim = FindSpare(use);
            if (limit is null || victim is not null) lease = Connect(use, evict);
            else if (mayUseReserve && _reserve.HasRoom(use, out victim)) lease = ConnectInReserve(use, evict);
            if (victim is not null) Disconnect(victim);
        }

        if (limit is not null) report?.Invoke(limit, address);
        victim?.Evict!();
        return lease is not null;
    }

    /// <inheritdoc cref="SourceLease.FreeConnections"/>
    internal int CountFree(SourceUse use)
    {
        var isOverloaded = Overload.IsRaised;
        var free = isOverloaded || _exceeded.IsRaised ? options.ConnectionsMax - Connections : options.ConnectionsMax;
        return isOverloaded || use.Exceeded is { IsRaised: true } ? Math.Min(free, LimitOf(use) - use.Connections) : free;
    }

    /// <summary>Logs that a source has too many unanswered requests.</summary>
    internal void ReportRequests(SourceUse use) => report?.Invoke(nameof(options.InFlightPerSourceMax), use.Source.Source);

    /// <summary>Protects a connection from eviction, if it is within its caller's share.</summary>
    internal void Keep(SourceLease lease, Payer caller)
    {
        lock (_sync)
        {
            if (lease.Places is null) return;
            if (!caller.IsAdmin)
            {
                if (_kept.Count >= KeptMax(options)) return;
                if (!_kept.TryTake(caller)) return;
                lease.Holder = caller;
            }

            Unlist(lease);
        }
    }

    /// <summary>Counts the end of a connection once. A source without connections is removed.</summary>
    internal void Disconnect(SourceLease lease)
    {
        lock (_sync)
        {
            if (lease.HasEnded) return;
            lease.HasEnded = true;
            Unlist(lease);
            if (lease.Holder is { } holder) _kept.Release(holder);
            if (lease.IsInReserve)
            {
                _reserve.Remove(lease);
            }
            else
            {
                _connections--;
                lease.Use.Connections--;
            }

            if (lease.Use is { Connections: 0, InReserve: 0 }) _connected.Remove(lease.Use.Source);
        }
    }

    private int LimitOf(SourceUse use) => use.IsProxy ? int.MaxValue : options.ConnectionsPerSourceMax;

    private string? FindReachedLimit(SourceUse use)
    {
        if (use.Connections >= LimitOf(use)) return nameof(options.ConnectionsPerSourceMax);
        return _connections >= options.ConnectionsMax ? nameof(options.ConnectionsMax) : null;
    }

    // Returns the connection to evict for a new one from this source; null for none.
    private SourceLease? FindSpare(SourceUse use)
    {
        var spare = use.Connections >= LimitOf(use) ? use.Spare : _spare;
        if (spare.First?.Value is not { } oldest) return null;
        if (_time.GetElapsedTime(oldest.OpenedAt) >= options.StallTimeout) return oldest;
        return oldest.Use.Connections > use.Connections + 1 ? oldest : null;
    }

    private SourceLease Connect(SourceUse use, Action? evict)
    {
        _connections++;
        use.Connections++;
        _connected[use.Source] = use;
        var lease = new SourceLease(this, use, _time.GetTimestamp(), evict);
        if (evict is not null) lease.Places = [_spare.AddLast(lease), use.Spare.AddLast(lease)];
        return lease;
    }

    private SourceLease ConnectInReserve(SourceUse use, Action? evict)
    {
        _connected[use.Source] = use;
        var lease = new SourceLease(this, use, _time.GetTimestamp(), evict) { IsInReserve = true };
        _reserve.Add(lease);
        return lease;
    }

    private static int KeptMax(WireOptions options) => options.ConnectionsMax - (options.ConnectionsMax / 8);

    private static void Unlist(SourceLease lease)
    {
        foreach (var place in lease.Places ?? []) place.List!.Remove(place);
        lease.Places = null;
    }
}
