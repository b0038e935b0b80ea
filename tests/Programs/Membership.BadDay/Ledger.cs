using System.Collections.Concurrent;
using System.Diagnostics;

namespace Membership.BadDay;

/// <summary>Knows which nodes may leave the lists, and collects what went wrong. Thread-safe.</summary>
internal sealed class Ledger
{
    private readonly Stopwatch _clock = Stopwatch.StartNew();
    private readonly ConcurrentDictionary<uint, Departure> _departures = [];

    public TimeSpan Now => _clock.Elapsed;

    public ConcurrentQueue<string> Faults { get; } = [];

    /// <summary>The problems that agents have reported, with their numbers.</summary>
    public ConcurrentDictionary<string, int> Reports { get; } = [];

    public IEnumerable<Departure> Kicks => _departures.Values.Where(departure => departure.KickedAt is not null);

    /// <summary>Announces that a node is about to be removed, or to let its lease end.</summary>
    public Departure Expect(uint node) => _departures.GetOrAdd(node, _ => new(Now));

    /// <summary>Notes that a machine has removed the tunnel to a peer.</summary>
    /// <param name="machine">The node of the machine.</param>
    /// <param name="startedAt">The last start of its agent. A machine that was off cannot have received a kick.</param>
    /// <param name="peer">The peer.</param>
    public void NoteLoss(uint machine, TimeSpan startedAt, uint peer)
    {
        if (_departures.TryGetValue(peer, out var departure))
        {
            if (startedAt < departure.ExpectedAt) departure.NoteLoss(Now);
        }
        else if (!_departures.ContainsKey(machine))
        {
            Faults.Enqueue($"At {Now}, node {machine} has lost its peer {peer}.");
        }
    }
}

/// <summary>The end of one node.</summary>
internal sealed class Departure(TimeSpan expectedAt)
{
    private readonly Lock _sync = new();
    private readonly TimeSpan _pausedBefore = GC.GetTotalPauseDuration();

    public TimeSpan ExpectedAt => expectedAt;

    /// <summary>The time at which the kick was acknowledged; null for another end.</summary>
    public TimeSpan? KickedAt { get; set; }

    /// <summary>The time at which the last running machine removed its tunnel.</summary>
    public TimeSpan LastLoss { get; private set; }

    /// <summary>The number of machines that removed their tunnel more than a second after the kick.</summary>
    public int LateMachines { get; private set; }

    /// <summary>The time for which the garbage collector has paused all machines, until the last one removed its tunnel.</summary>
    public TimeSpan Paused { get; private set; }

    public void NoteLoss(TimeSpan now)
    {
        lock (_sync)
        {
            (LastLoss, Paused) = (now > LastLoss ? now : LastLoss, GC.GetTotalPauseDuration() - _pausedBefore);
            if (now - KickedAt > TimeSpan.FromSeconds(1)) LateMachines++;
        }
    }
}
