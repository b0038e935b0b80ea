namespace Membership.Registry.Admission;

/// <summary>Divides a number of slots among holders, by the rule of <see cref="Share"/>. A holder always gets its first slot.</summary>
/// <param name="places">The number of slots.</param>
/// <param name="parts">The divisor of the rule.</param>
/// <remarks>Thread-safe.</remarks>
internal sealed class Shares<TKey>(int places, double parts = Share.Parts)
    where TKey : notnull
{
    private readonly Lock _sync = new();
    private readonly Dictionary<TKey, int> _held = [];

    /// <summary>The number of taken slots.</summary>
    public int Count { get; private set; }

    /// <summary>Takes a slot. Returns false when the holder has used up its share.</summary>
    public bool TryTake(TKey holder)
    {
        lock (_sync)
        {
            if (_held.TryGetValue(holder, out var held) && !Share.Allows(held, places - Count, parts)) return false;
            _held[holder] = held + 1;
            Count++;
            return true;
        }
    }

    public void Release(TKey holder)
    {
        lock (_sync)
        {
            Count--;
            if (--_held[holder] == 0) _held.Remove(holder);
        }
    }
}
