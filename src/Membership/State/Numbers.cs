using System.Collections.Immutable;

namespace Membership.State;

/// <summary>Finds free numbers among the values with one unique name. A number is a text of decimal digits without leading zeros, below 2^32.</summary>
internal static class Numbers
{
    /// <summary>Returns the counter of a pool. The index of unique values counts its keys, so each call takes logarithmic time.</summary>
    public static TakenBelow CounterOf(in ValueTables values, PoolKey pool)
    {
        var index = values.Unique;
        var greatest = UniqueKey.Of(pool, uint.MaxValue);
        return bound => bound <= uint.MaxValue
            ? index.CountLess(UniqueKey.Of(pool, (uint)bound))
            : index.CountLess(greatest) + (index.ContainsKey(greatest) ? 1 : 0);
    }

    /// <summary>Returns the first free number from <paramref name="start"/> on, continuing at the start of the range; null when all are taken.</summary>
    /// <remarks>A number that was released recently comes last, because machines may still have it in their configuration.</remarks>
    public static uint? FindFree(TakenBelow taken, uint first, uint last, uint start, ImmutableArray<uint> released)
    {
        for (var skipped = 0; skipped <= released.Length; skipped++)
        {
            if ((FindFirstFree(taken, start, last) ?? FindFirstFree(taken, first, last)) is not { } free) return null;
            if (!released.Contains(free)) return free;
            start = free == last ? first : free + 1;
        }

        return released.First(number => number >= first && number <= last && taken(number + 1L) == taken(number));
    }

    /// <summary>Returns the number after the last allocated one, from which a search starts.</summary>
    /// <remarks>If that was from another range, a start at the first number would prefer the numbers that were released.</remarks>
    public static uint StartAfter(PoolHistory? history, uint first, uint last)
    {
        if (history is null || history.Last == last) return first;
        if (history.Last >= first && history.Last < last) return history.Last + 1;
        return first + (uint)(history.Last % (last - first + 1L));
    }

    /// <summary>Returns the first gap, by a binary search that does not read the numbers before it; null for none.</summary>
    public static uint? FindFirstFree(TakenBelow taken, uint from, uint to)
    {
        var before = taken(from);
        if (taken(from + 1L) == before) return from;
        var low = from + 1L;
        var high = to + 1L;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (taken(middle + 1) - before == middle + 1 - from) low = middle + 1;
            else high = middle;
        }

        return low <= to ? (uint)low : null;
    }
}

/// <summary>Counts the taken numbers below a bound of up to 2^32. All results may have the same offset.</summary>
internal delegate long TakenBelow(long bound);

/// <summary>The values among which a number is unique: those with one name, of nodes or of the members of one network.</summary>
/// <param name="Network">The network of the members; the backbone for the values of nodes.</param>
/// <param name="Name">The name of the values.</param>
internal readonly record struct PoolKey(NetworkId Network, string Name) : IComparable<PoolKey>
{
    // The tilde sorts after every character of a name.
    public static (PoolKey From, PoolKey To) RangeOf(NetworkId network) => (new(network, ""), new(network, "~"));

    public int CompareTo(PoolKey other) => Network != other.Network ? Network.CompareTo(other.Network) : string.CompareOrdinal(Name, other.Name);
}

/// <summary>The history of a pool, which keeps it from reusing a number at once.</summary>
/// <param name="Last">The number that was allocated last.</param>
/// <param name="Released">The numbers that were released last, the oldest first.</param>
internal sealed record PoolHistory(uint Last, ImmutableArray<uint> Released)
{
    /// <summary>The greatest length of <see cref="Released"/>.</summary>
    public const int ReleasedMax = 16;

    public PoolHistory AfterAllocating(uint number) => new(number, Released.Remove(number));

    public PoolHistory AfterReleasing(uint number) => this with { Released = [.. Released.Remove(number).TakeLast(ReleasedMax - 1), number] };
}
