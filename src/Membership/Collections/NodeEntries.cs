using System.Diagnostics;
using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;

namespace Membership.Collections;

/// <summary>The entries of one node: ascending keys, each with a slot. A slot is a value in a leaf and a child in an inner node.</summary>
/// <remarks>
/// <para>
/// Keys and slots share one array. Two parallel arrays would make searches slightly faster, but edits at least a quarter slower, because each edit would copy
/// two arrays.
/// </para>
/// <para>
/// Each editing method returns the edited entries. With <c>reuse</c>, the method can change the array of the old entries, and the caller must not use the old
/// entries afterwards. Without <c>reuse</c>, the old entries never change.
/// </para>
/// </remarks>
internal readonly struct NodeEntries<TKey, TSlot>
    where TKey : IComparable<TKey>
{
    /// <summary>The number of entries in use. The array can be longer.</summary>
    public readonly int Count;

    private readonly Entry[] _array;

    private NodeEntries(Entry[] array, int count)
    {
        _array = array;
        Count = count;
    }

    public ReadOnlySpan<Entry> InUse => _array.AsSpan(0, Count);

    // First and EntryAt do not check bounds, so they need not read the array's length from memory. This is safe, because every index is below Count and no
    // array is shorter than Count.
    private ref Entry First => ref MemoryMarshal.GetArrayDataReference(_array);

    private ref Entry EntryAt(int index)
    {
        Debug.Assert((uint)index < (uint)Count && Count <= _array.Length, "Not an entry in use.");
        return ref Unsafe.Add(ref First, index);
    }

    /// <summary>Returns the key at an index, which must be less than <see cref="Count"/>.</summary>
    public ref readonly TKey KeyAt(int index) => ref EntryAt(index).Key;

    /// <summary>Returns the slot at an index, which must be less than <see cref="Count"/>. Only the owner of the array can write to it.</summary>
    public ref TSlot SlotAt(int index) => ref EntryAt(index).Slot;

    /// <summary>
    /// Creates a single entry in an array of length 1. A longer array would waste memory, because the maps of most sessions never have more than one entry.
    /// </summary>
    public static NodeEntries<TKey, TSlot> Single(TKey key, TSlot slot) => new([new(key, slot)], 1);

    /// <summary>Creates two entries. The first key must be the lower one.</summary>
    public static NodeEntries<TKey, TSlot> Pair(TKey key1, TSlot slot1, TKey key2, TSlot slot2) =>
        new([new(key1, slot1), new(key2, slot2)], 2);

    /// <summary>Copies entries with ascending keys into an array of the full capacity.</summary>
    public static NodeEntries<TKey, TSlot> Of(ReadOnlySpan<Entry> entries)
    {
        var copy = Allocated(entries.Length, NodeFill.Max);
        entries.CopyTo(copy._array);
        return copy;
    }

    /// <summary>
    /// Returns the index of the greatest key that is not greater than <paramref name="key"/>; 0 when there is none. The method never reads the key at
    /// index 0. The entries must not be empty.
    /// </summary>
    public int Floor(TKey key)
    {
        Debug.Assert(Count > 0 && Count <= _array.Length, "No entries to search.");
        ref Entry first = ref First;
        var low = 0;
        var length = Count;
        while (length > 1)
        {
            var half = length >> 1;
            var order = key.CompareTo(Unsafe.Add(ref first, low + half).Key);

            // Adds half unless the order is negative. A branch would be slower, because the processor would mispredict it about half of the time.
            low += half & ~(order >> 31);
            length -= half;
        }

        return low;
    }

    /// <summary>Returns the number of keys less than <paramref name="key"/>, and whether the key exists. The entries must not be empty.</summary>
    public int CountLess(TKey key, out bool found)
    {
        var floor = Floor(key);
        var order = KeyAt(floor).CompareTo(key);
        found = order == 0;
        return order < 0 ? floor + 1 : floor;
    }

    /// <summary>Prefetches the memory of the entries in use.</summary>
    public void PrefetchAll() => Prefetch.Array(in _array, Count);

    /// <summary>Returns a copy with an array of its own.</summary>
    public NodeEntries<TKey, TSlot> Copied()
    {
        var copy = Allocated(Count, NodeFill.Capacity(Count));
        CopyTo(copy, 0, Count, 0);
        return copy;
    }

    /// <summary>Returns the entries with a new entry at index <paramref name="at"/>. The node must not be full.</summary>
    public NodeEntries<TKey, TSlot> Inserted(int at, TKey key, TSlot slot, bool reuse)
    {
        if (!reuse) return CopiedWith(0, Count, at, key, slot, NodeFill.Capacity(Count + 1));
        if (Count == _array.Length) return CopiedWith(0, Count, at, key, slot, NodeFill.GrownCapacity(Count));
        NodeEntries<TKey, TSlot> grown = new(_array, Count + 1);
        CopyTo(grown, at, Count, at + 1);
        _array[at] = new(key, slot);
        return grown;
    }

    /// <summary>
    /// Splits the entries of a full node into two halves and inserts a new entry at <paramref name="at"/>. When the new entry belongs at the end of the last
    /// node of a level, the method puts only this entry into <paramref name="right"/> and leaves the other entries unchanged.
    /// </summary>
    /// <remarks>
    /// The right half gets its full capacity at once, because the same batch usually fills it. If the array had to grow later, the new array would lie
    /// further from its node in memory.
    /// </remarks>
    public NodeEntries<TKey, TSlot> SplitInserted(
        int at, TKey key, TSlot slot, bool last, bool reuse, out NodeEntries<TKey, TSlot> right)
    {
        var keep = NodeFill.SplitAt(at, last);
        if (at >= keep)
        {
            right = CopiedWith(keep, Count, at, key, slot, NodeFill.Max);
            return keep == Count ? this : Truncated(keep, reuse);
        }

        right = Allocated(Count - keep, NodeFill.Max);
        CopyTo(right, keep, Count, 0);
        return reuse
            ? Truncated(keep, reuse).Inserted(at, key, slot, reuse)
            : CopiedWith(0, keep, at, key, slot, NodeFill.Capacity(keep + 1));
    }

    /// <summary>Returns the entries without the entry at index <paramref name="at"/>.</summary>
    public NodeEntries<TKey, TSlot> Removed(int at, bool reuse)
    {
        var rest = reuse
            ? new(_array, Count - 1)
            : Allocated(Count - 1, NodeFill.Capacity(Count - 1));
        if (!reuse) CopyTo(rest, 0, at, 0);
        CopyTo(rest, at + 1, Count, at);
        if (reuse) ClearFrom(Count - 1);
        return rest;
    }

    /// <summary>Returns a copy of a range in the combined entries of <paramref name="left"/> and <paramref name="right"/>.</summary>
    public static NodeEntries<TKey, TSlot> Window(
        in NodeEntries<TKey, TSlot> left, in NodeEntries<TKey, TSlot> right, int start, int end)
    {
        var window = Allocated(end - start, NodeFill.Capacity(end - start));
        var fromLeft = Math.Max(0, Math.Min(end, left.Count) - start);
        if (fromLeft > 0) left.CopyTo(window, start, start + fromLeft, 0);
        if (end > left.Count) right.CopyTo(window, start + fromLeft - left.Count, end - left.Count, fromLeft);
        return window;
    }

    /// <summary>Moves entries between two neighbours until the left one has the given number. Changes nothing when one of the arrays is too short.</summary>
    /// <param name="left">The entries with the lower keys.</param>
    /// <param name="right">The entries with the greater keys. Can be empty on return.</param>
    /// <param name="leftCount">The number of entries in the left node on return.</param>
    /// <returns>False when one of the arrays is too short.</returns>
    public static bool TryShift(ref NodeEntries<TKey, TSlot> left, ref NodeEntries<TKey, TSlot> right, int leftCount)
    {
        Debug.Assert(left._array != right._array, "Neighbours have arrays of their own.");
        var rightCount = left.Count + right.Count - leftCount;
        if (leftCount > left._array.Length || rightCount > right._array.Length) return false;
        var moved = leftCount - left.Count;
        if (moved >= 0)
        {
            right.CopyTo(left, 0, moved, left.Count);
            right.CopyTo(right, moved, right.Count, 0);
            right.ClearFrom(rightCount);
        }
        else
        {
            right.CopyTo(right, 0, right.Count, -moved);
            left.CopyTo(right, leftCount, left.Count, 0);
            left.ClearFrom(leftCount);
        }

        left = new(left._array, leftCount);
        right = new(right._array, rightCount);
        return true;
    }

    private static NodeEntries<TKey, TSlot> Allocated(int count, int capacity) =>
        new(new Entry[capacity], count);

    private void CopyTo(in NodeEntries<TKey, TSlot> target, int start, int end, int at) =>
        _array.AsSpan(start, end - start).CopyTo(target._array.AsSpan(at));

    private NodeEntries<TKey, TSlot> CopiedWith(int start, int end, int at, TKey key, TSlot slot, int capacity)
    {
        var copy = Allocated(end - start + 1, capacity);
        CopyTo(copy, start, at, 0);
        CopyTo(copy, at, end, at - start + 1);
        copy._array[at - start] = new(key, slot);
        return copy;
    }

    private NodeEntries<TKey, TSlot> Truncated(int count, bool reuse)
    {
        if (reuse)
        {
            ClearFrom(count);
            return new(_array, count);
        }

        var copy = Allocated(count, NodeFill.Capacity(count));
        CopyTo(copy, 0, count, 0);
        return copy;
    }

    // Clears removed references, so that the garbage collector can free their objects.
    private void ClearFrom(int count)
    {
        if (RuntimeHelpers.IsReferenceOrContainsReferences<Entry>()) _array.AsSpan(count, Count - count).Clear();
    }

    /// <summary>A key and its slot.</summary>
    internal struct Entry(TKey key, TSlot slot) : IComparable<Entry>
    {
        public readonly TKey Key = key;

        /// <summary>The value or child.</summary>
        public TSlot Slot = slot;

        /// <summary>Compares the keys.</summary>
        [MethodImpl(MethodImplOptions.AggressiveInlining)]
        public readonly int CompareTo(Entry other) => Key.CompareTo(other.Key);
    }
}

/// <summary>The limits for the number of entries in a node of an <see cref="OrderedMap{TKey,TValue}"/>.</summary>
internal static class NodeFill
{
    /// <summary>The maximum number of entries of a node.</summary>
    /// <remarks>
    /// Small nodes are cheap to copy. This matters, because a batch usually copies a leaf for only one change. At this size, a million entries need only four
    /// levels.
    /// </remarks>
    public const int Max = 32;

    /// <summary>The minimum number of entries of a node, except for the last node of each level.</summary>
    /// <remarks>
    /// The minimum is a quarter of the maximum, not a half. A node that was just split or balanced is therefore merged only after many removals.
    /// The last node of a level is exempt. So a map that grows at its end has full nodes, and a map that shrinks from its end drops empty nodes
    /// without moving entries. The exemption does not increase the height, because the root's first child is never the last node of its level.
    /// </remarks>
    public const int Min = Max / 4;

    /// <summary>
    /// The maximum number of inner nodes on a path from the root to a leaf. Below the root's first child, each level has at least <see cref="Min"/> times as
    /// many entries as the level above. A map has fewer than 2^31 entries, so a higher tree is impossible.
    /// </summary>
    public const int MaxInnerLevels = 10;

    /// <summary>
    /// Returns the number of entries that stay in the left half when a full node is split for an insertion at <paramref name="at"/>.
    /// </summary>
    /// <param name="at">The index of the new entry, from 0 to <see cref="Max"/>.</param>
    /// <param name="last">True when the node is the last of its level.</param>
    /// <remarks>
    /// Keys often arrive in order, in the whole map or in a group of keys. After a split at either end, one half usually receives no further insertions. This
    /// half therefore keeps as many entries as possible.
    /// </remarks>
    public static int SplitAt(int at, bool last) => at switch
    {
        Max => last ? Max : Max - Min,
        0 => Min,
        _ => Max / 2,
    };

    /// <summary>Returns the capacity of a new array for <paramref name="count"/> entries, with some room to grow.</summary>
    public static int Capacity(int count) => count <= 2 ? count : Math.Min(Max, (count + 3) & ~3);

    /// <summary>Returns the new capacity when an array of <paramref name="count"/> entries is full.</summary>
    public static int GrownCapacity(int count) => Math.Min(Max, count * 2);
}
