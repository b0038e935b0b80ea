using System.Collections.Concurrent;
using System.Collections.Immutable;
using System.Diagnostics;

namespace Membership.TestSupport;

/// <summary>The kinds of connections between replicas.</summary>
[Flags]
internal enum Traffic
{
    Raft = 1,
    Peers = 2,
    All = Raft | Peers,
}

/// <summary>One direction of the connections between two replicas.</summary>
internal readonly record struct Link(string From, string To, Traffic Traffic)
{
    public Link Back => new(To, From, Traffic);
}

/// <summary>Cuts, delays and throttles the links of a <see cref="MemoryNetwork"/>. Thread-safe.</summary>
internal sealed class LinkFaults
{
    private readonly Lock _sync = new();
    private readonly ConcurrentDictionary<string, (Rate In, Rate Out)> _rates = [];
    private volatile ImmutableList<Func<Link, bool>> _cuts = [];
    private volatile ImmutableList<(Func<Link, bool> Applies, TimeSpan Time)> _delays = [];
    private volatile TaskCompletionSource _mended = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>True when the delays stand for busy machines, not for distance. The system of a busy machine still accepts a connection at once.</summary>
    public bool ConnectsAtOnce { get; set; }

    /// <summary>Holds the bytes of one direction back. Neither end sees an error.</summary>
    public void Cut(string from, string to, Traffic traffic = Traffic.All) => Cut(link => link.From == from && link.To == to && traffic.HasFlag(link.Traffic));

    /// <summary>Cuts all links between one replica and the others.</summary>
    public void Isolate(string replica, Traffic traffic = Traffic.All) =>
        Cut(link => (link.From == replica || link.To == replica) && traffic.HasFlag(link.Traffic));

    /// <summary>Ends all cuts. The bytes that were held back arrive first.</summary>
    public void Mend()
    {
        lock (_sync)
        {
            _cuts = [];
            _mended.SetResult();
            _mended = new(TaskCreationOptions.RunContinuationsAsynchronously);
        }
    }

    /// <summary>Sets the time that each byte takes to arrive, at one replica or at all. The last call that concerns a link counts.</summary>
    public void Delay(TimeSpan time, Traffic traffic = Traffic.All, string? to = null)
    {
        lock (_sync) _delays = _delays.Insert(0, (link => (to is null || link.To == to) && traffic.HasFlag(link.Traffic), time));
    }

    /// <summary>Limits the connections that a replica has accepted. They share this rate in each direction.</summary>
    public void Throttle(string replica, long bytesPerSecond) => _rates[replica] = (new(bytesPerSecond), new(bytesPerSecond));

    public bool IsCut(Link link) => _cuts.Any(cut => cut(link));

    public TimeSpan DelayOf(Link link) => _delays.Find(delay => delay.Applies(link)).Time;

    /// <summary>Returns the rate of a link on a connection that a replica has accepted; null for no limit.</summary>
    public Rate? RateOf(Link link, string acceptor) => _rates.TryGetValue(acceptor, out var rates) ? link.To == acceptor ? rates.In : rates.Out : null;

    /// <summary>Returns when the link is not cut.</summary>
    public async ValueTask PassAsync(Link link, CancellationToken token)
    {
        while (!_cuts.IsEmpty)
        {
            Task mended;
            lock (_sync)
            {
                if (!IsCut(link)) return;
                mended = _mended.Task;
            }

            await mended.WaitAsync(token);
        }
    }

    private void Cut(Func<Link, bool> applies)
    {
        lock (_sync) _cuts = _cuts.Add(applies);
    }

    /// <summary>Lets the bytes of several connections pass one after another.</summary>
    internal sealed class Rate(long bytesPerSecond)
    {
        // Timers are not more precise than this. Later calls make up for a shorter wait.
        private static readonly TimeSpan WaitMin = TimeSpan.FromMilliseconds(4);

        private readonly Lock _sync = new();
        private long _freeAt;

        public Task TakeAsync(int bytes, CancellationToken token)
        {
            lock (_sync)
            {
                var now = Stopwatch.GetTimestamp();
                _freeAt = long.Max(_freeAt, now) + bytes * Stopwatch.Frequency / bytesPerSecond;
                var wait = Stopwatch.GetElapsedTime(now, _freeAt);
                return wait > WaitMin ? Task.Delay(wait, token) : Task.CompletedTask;
            }
        }
    }
}
