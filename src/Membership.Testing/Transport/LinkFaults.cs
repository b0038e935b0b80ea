using System.Collections.Concurrent;

namespace Membership.Testing.Transport;

/// <summary>The kinds of connections between replicas.</summary>
[Flags]
internal enum Traffic
{
    Raft = 1,
    Peers = 2,
    All = Raft | Peers,
}

/// <summary>One direction of the connections between two replicas.</summary>
/// <param name="From">The sender.</param>
/// <param name="To">The receiver.</param>
/// <param name="Traffic">The kind of the connections.</param>
/// <param name="IsAnswer">False when the sender has opened the connections, and true when it has accepted them.</param>
internal readonly record struct Link(string From, string To, Traffic Traffic, bool IsAnswer = false)
{
    public Link Back => new(To, From, Traffic, !IsAnswer);
}

/// <summary>Cuts, delays and throttles the links of a <see cref="MemoryNetwork"/>. Thread-safe.</summary>
/// <param name="time">The clock of all delays and rates; null for the system clock.</param>
internal sealed class LinkFaults(TimeProvider? time = null)
{
    private const int LargeBytesMin = 1_400;

    private readonly Lock _sync = new();
    private readonly ConcurrentDictionary<string, (Rate In, Rate Out)> _rates = [];
    private readonly ConcurrentDictionary<(string From, string To), Rate> _linkRates = [];
    private volatile (Func<Link, bool> Applies, int BytesMin)[] _cuts = [];
    private volatile (Func<Link, bool> Applies, TimeSpan Time)[] _delays = [];
    private volatile TaskCompletionSource _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>The only clock that the network uses.</summary>
    public TimeProvider Time { get; } = time ?? TimeProvider.System;

    /// <summary>True when the delays stand for busy machines, not for distance. The system of a busy machine still accepts a connection at once.</summary>
    public bool ConnectsAtOnce { get; set; }

    /// <summary>True when a cut link refuses new connections, and breaks an open one at its next use. Otherwise a cut link is silent.</summary>
    /// <remarks>A change also concerns the bytes that are held back.</remarks>
    public bool CutsBreak
    {
        get;
        set
        {
            lock (_sync)
            {
                field = value;
                WakeWaiters();
            }
        }
    }

    /// <summary>Holds the bytes of one direction back. Neither end sees an error.</summary>
    public void Cut(string from, string to, Traffic traffic = Traffic.All) => Cut(link => link.From == from && link.To == to && traffic.HasFlag(link.Traffic));

    /// <summary>Cuts the connections that one replica opens to another, as a firewall does. Connections that the other one opens still work.</summary>
    public void Block(string caller, string callee, Traffic traffic = Traffic.All) =>
        Cut(link => (link.IsAnswer ? link.Back : link) is var call && call.From == caller && call.To == callee && traffic.HasFlag(link.Traffic));

    /// <summary>Holds the large packets of one direction back, as a wrong MTU does. The later bytes of the same connection wait behind them.</summary>
    public void LoseLargePackets(string from, string to, Traffic traffic = Traffic.All) =>
        Cut(link => link.From == from && link.To == to && traffic.HasFlag(link.Traffic), LargeBytesMin);

    /// <summary>Cuts all links between one replica and the others.</summary>
    public void Isolate(string replica, Traffic traffic = Traffic.All) =>
        Cut(link => (link.From == replica || link.To == replica) && traffic.HasFlag(link.Traffic));

    /// <summary>Ends all cuts, and the limits of single directions. The bytes that were held back arrive first.</summary>
    public void Mend()
    {
        lock (_sync)
        {
            _cuts = [];
            _linkRates.Clear();
            WakeWaiters();
        }
    }

    /// <summary>Sets the time that each byte takes to arrive, at one replica or at all. The last call that concerns a link counts.</summary>
    public void Delay(TimeSpan delay, Traffic traffic = Traffic.All, string? to = null)
    {
        lock (_sync) _delays = [(link => (to is null || link.To == to) && traffic.HasFlag(link.Traffic), delay), .. _delays];
    }

    /// <summary>Limits the connections that a replica has accepted. They share this rate in each direction.</summary>
    public void Throttle(string replica, long bytesPerSecond) => _rates[replica] = (new(bytesPerSecond, Time), new(bytesPerSecond, Time));

    /// <summary>Limits one direction between two replicas. All their connections share this rate.</summary>
    public void Throttle(string from, string to, long bytesPerSecond) => _linkRates[(from, to)] = new(bytesPerSecond, Time);

    /// <summary>Returns whether a link holds back a packet of this size.</summary>
    public bool IsCut(Link link, int bytes = 0)
    {
        foreach (var (applies, bytesMin) in _cuts)
        {
            if (bytes >= bytesMin && applies(link)) return true;
        }

        return false;
    }

    public bool IsBroken(Link link) => CutsBreak && IsCut(link);

    public TimeSpan DelayOf(Link link)
    {
        foreach (var (applies, delay) in _delays)
        {
            if (applies(link)) return delay;
        }

        return TimeSpan.Zero;
    }

    /// <summary>Returns the rate of a link on a connection that a replica has accepted; null for no limit.</summary>
    public Rate? RateOf(Link link, string acceptor) =>
        _rates.TryGetValue(acceptor, out var rates) ? link.To == acceptor ? rates.In : rates.Out : _linkRates.GetValueOrDefault((link.From, link.To));

    /// <summary>Returns true when the link is not cut, and false at once when it is broken.</summary>
    public async ValueTask<bool> PassAsync(Link link, int bytes, CancellationToken token)
    {
        while (_cuts.Length > 0)
        {
            Task changed;
            lock (_sync)
            {
                if (!IsCut(link, bytes)) return true;
                if (CutsBreak) return false;
                changed = _changed.Task;
            }

            await changed.WaitAsync(token).ConfigureAwait(false);
        }

        return true;
    }

    private void WakeWaiters()
    {
        _changed.SetResult();
        _changed = new(TaskCreationOptions.RunContinuationsAsynchronously);
    }

    private void Cut(Func<Link, bool> applies, int bytesMin = 0)
    {
        lock (_sync) _cuts = [.. _cuts, (applies, bytesMin)];
    }

    /// <summary>Lets the bytes of several connections pass one after another.</summary>
    internal sealed class Rate(long bytesPerSecond, TimeProvider time)
    {
        // Timers are not more precise than this. Later calls make up for a shorter wait.
        private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(4);

        private readonly Lock _sync = new();
        private long _freeAt;

        public Task TakeAsync(int bytes, CancellationToken token)
        {
            lock (_sync)
            {
                var now = time.GetTimestamp();
                _freeAt = long.Max(_freeAt, now) + bytes * time.TimestampFrequency / bytesPerSecond;
                var wait = time.GetElapsedTime(now, _freeAt);
                return wait > WaitMin ? Task.Delay(wait, time, token) : Task.CompletedTask;
            }
        }
    }
}
