namespace Membership.Replication.Watch;

/// <summary>A queue of consumers that are due. The lanes of a replica share the time of the loop that serves consumers in equal parts.</summary>
/// <remarks>Not thread-safe.</remarks>
internal sealed class DeliveryLane
{
    private const int ServedAtOnce = 16;

    // A batch of costly pages is smaller, so that the other lanes wait for about this time.
    private static readonly TimeSpan BatchTime = TimeSpan.FromMilliseconds(2);

    private readonly Queue<Waiter> _due = [];

    // The further turns of nodes that have one in the queue. A node with many streams thus gets no more turns than a node with one.
    private readonly Dictionary<NodeId, Queue<Waiter>?> _behind = [];
    private int _taken;

    /// <summary>The time that the lane has used, with its pauses.</summary>
    public TimeSpan Used { get; set; }

    /// <summary>The size of the next batch.</summary>
    public int BatchSize { get; private set; } = ServedAtOnce;

    /// <summary>The number of consumers that were added, and of those that were taken.</summary>
    public (long Added, long Taken) Counts { get; private set; }

    public int Count => _due.Count;

    public IEnumerable<Waiter> All => _due.Concat(_behind.Values.SelectMany(static waiters => waiters ?? []));

    public void Add(Waiter waiter)
    {
        _due.Enqueue(waiter);
        Counts = (Counts.Added + 1, Counts.Taken);
    }

    /// <summary>Adds a consumer, or lets it wait behind another one of the same node.</summary>
    public void AddInTurn(Waiter waiter)
    {
        if (waiter.Node is not { } node || _behind.TryAdd(node, null)) Add(waiter);
        else (_behind[node] ??= []).Enqueue(waiter);
    }

    public void TakeInto(List<Waiter> batch)
    {
        for (_taken = 0; _taken < BatchSize && _due.TryDequeue(out var waiter); _taken++)
        {
            batch.Add(waiter);
            if (waiter.Node is not { } node || !_behind.TryGetValue(node, out var others)) continue;
            if (others?.TryDequeue(out var next) is true) Add(next);
            else _behind.Remove(node);
        }

        Counts = (Counts.Added, Counts.Taken + _taken);
    }

    /// <summary>Charges the last batch.</summary>
    /// <param name="took">The time of the consumers' own code.</param>
    /// <param name="paced">The time that the pace allows for them.</param>
    public void Charge(TimeSpan took, TimeSpan paced)
    {
        Used += took > paced ? took : paced;
        BatchSize = took <= TimeSpan.Zero ? ServedAtOnce : (int)Math.Clamp(_taken * (BatchTime / took), 1, ServedAtOnce);
    }
}
