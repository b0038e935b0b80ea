using Membership.Replication.Storage;

namespace Membership.Replication.Readers;

/// <summary>States that the log up to an index contains every change that was acknowledged before a moment.</summary>
/// <param name="Index">The log index.</param>
/// <param name="Timestamp">The moment, on this replica's monotonic clock.</param>
internal readonly record struct FreshMark(long Index, long Timestamp);

/// <summary>Knows the latest moment at which this replica's state was certainly complete. Thread-safe.</summary>
internal sealed class Freshness(DurableLog log, TimeProvider time)
{
    private const int WaitingMax = 64;

    private readonly Lock _sync = new();
    private readonly List<FreshMark> _waiting = [];
    private FreshMark? _applied;

    /// <summary>The newest mark whose entries are applied; null when there was none since the start.</summary>
    public FreshMark? Mark
    {
        get
        {
            var applied = log.LastAppliedIndex;
            lock (_sync)
            {
                for (; _waiting is [var first, ..] && first.Index <= applied; _waiting.RemoveAt(0)) _applied = first;
                return _applied;
            }
        }
    }

    /// <summary>The age of <see cref="Mark"/>; null when there is none.</summary>
    public TimeSpan? Age => Mark is { } mark ? time.GetElapsedTime(mark.Timestamp) : null;

    /// <summary>Adds a mark. It counts when its entries are applied.</summary>
    public void Add(FreshMark mark)
    {
        var applied = Mark;
        lock (_sync)
        {
            if (mark.Timestamp <= (_waiting is [.., var last] ? last : applied)?.Timestamp) return;

            // A reader that is far behind needs the oldest marks first.
            if (_waiting.Count == WaitingMax) _waiting.RemoveAt(WaitingMax - 1);
            _waiting.Add(mark);
        }
    }
}
