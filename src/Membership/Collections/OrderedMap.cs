using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;

namespace Membership.Collections;

/// <summary>
/// A persistent ordered map, implemented as a B+ tree. An edit returns a new map, which shares all unchanged nodes with the old one.
/// </summary>
/// <remarks>
/// <para>
/// The default value is the empty map. An edit without a mark leaves the old map unchanged. A batch of edits creates one <see cref="EditMark"/> and passes it
/// to each edit. The batch copies an old node before its first change, and then changes the copy in place. Within the batch, only the map that the last edit
/// returned can be used. Maps from before the batch never change. To publish a map, stop using the mark.
/// </para>
/// <para>
/// <see cref="IComparable{T}.CompareTo"/> of the keys must define a total order. Replacing a value keeps the existing key. Any number of threads can
/// read a published map; a batch belongs to one thread. A map has fewer than 2^31 entries.
/// </para>
/// </remarks>
[DebuggerDisplay("Count = {Count}")]
internal readonly partial struct OrderedMap<TKey, TValue>
    where TKey : IComparable<TKey>
{
    private readonly Node<TKey, TValue>? _root;

    private OrderedMap(Node<TKey, TValue>? root) => _root = root;

    /// <summary>The empty map.</summary>
    public static OrderedMap<TKey, TValue> Empty => default;

    /// <summary>The number of entries. Takes constant time.</summary>
    public int Count => _root?.Size ?? 0;

    /// <summary>True when the map has no entries.</summary>
    public bool IsEmpty => _root is null;

    /// <summary>Returns a map of many entries. Of entries with equal keys, the map has one.</summary>
    /// <param name="entries">The entries in any order. The method uses them as its buffer.</param>
    /// <param name="mark">The mark of the current batch; null for none.</param>
    public static OrderedMap<TKey, TValue> Of(Span<NodeEntries<TKey, TValue>.Entry> entries, EditMark? mark)
    {
        entries.Sort();
        var count = 0;
        foreach (var entry in entries)
        {
            if (count == 0 || entry.CompareTo(entries[count - 1]) > 0) entries[count++] = entry;
        }

        return new(SortedLoad<TKey, TValue>.Build(entries[..count], mark));
    }

    /// <summary>Finds the value of <paramref name="key"/>.</summary>
    public bool TryGetValue(TKey key, [MaybeNullWhen(false)] out TValue value)
    {
        if (_root is not null)
        {
            var leaf = LeafFor(_root, key);
            var at = leaf.Entries.CountLess(key, out var found);
            if (found)
            {
                value = leaf.Entries.SlotAt(at);
                return true;
            }
        }

        value = default;
        return false;
    }

    /// <summary>Returns the value of a key that must exist.</summary>
    public TValue Get(TKey key) => TryGetValue(key, out var value) ? value : throw Missing(key);

    /// <summary>Returns the value of a key, or the default value when the map does not contain it.</summary>
    public TValue? GetValueOrDefault(TKey key) => TryGetValue(key, out var value) ? value : default;

    /// <summary>Returns true when the map contains <paramref name="key"/>.</summary>
    public bool ContainsKey(TKey key)
    {
        if (_root is null) return false;
        LeafFor(_root, key).Entries.CountLess(key, out var found);
        return found;
    }

    /// <summary>Returns a map in which <paramref name="key"/> has <paramref name="value"/>. Inserts the key, or replaces its value if the key exists.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The new value of the key.</param>
    /// <param name="mark">The mark of the current batch; null for a single edit. The batch must not use the old map afterwards.</param>
    public OrderedMap<TKey, TValue> Set(TKey key, TValue value, EditMark? mark)
    {
        if (_root is null) return new(new LeafNode<TKey, TValue>(mark, NodeEntries<TKey, TValue>.Single(key, value)));
        Insertion<TKey, TValue> insertion = new(key, value, mark);
        var edited = _root.Set(ref insertion, last: true);
        return new(insertion.Right is { } right ? new InnerNode<TKey, TValue>(mark, edited, right) : edited);
    }

    /// <summary>Returns the map without <paramref name="key"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="mark">The mark of the current batch; null for a single edit. The batch must not use the old map afterwards.</param>
    public OrderedMap<TKey, TValue> Remove(TKey key, EditMark? mark) => new(RootOf(_root?.Remove(key, mark, last: true)));

    /// <summary>Finds the entry with the lowest key.</summary>
    public bool TryGetFirst(out KeyValuePair<TKey, TValue> first)
    {
        var node = _root;
        while (node is InnerNode<TKey, TValue> inner) node = inner.ChildAt(0);
        return TryGetEntry(node, 0, out first);
    }

    /// <summary>Returns the entry with the lowest key. The map must not be empty.</summary>
    public KeyValuePair<TKey, TValue> GetFirst() => TryGetFirst(out var first) ? first : throw new UnreachableException("The map is empty.");

    /// <summary>Returns the number of keys less than <paramref name="key"/>. Takes logarithmic time.</summary>
    public int CountLess(TKey key)
    {
        if (_root is null) return 0;
        var count = 0;
        var node = _root;
        while (node is InnerNode<TKey, TValue> inner)
        {
            var at = inner.IndexFor(key);
            count += inner.SizeBefore(at);
            node = inner.ChildAt(at);
        }

        return count + ((LeafNode<TKey, TValue>)node).Entries.CountLess(key, out _);
    }

    /// <summary>
    /// Returns the number of keys from <paramref name="from"/> (included) to <paramref name="to"/> (excluded). Takes logarithmic time.
    /// </summary>
    public int CountBetween(TKey from, TKey to) => Math.Max(0, CountLess(to) - CountLess(from));

    /// <summary>Checks all rules of the tree. For tests, because it visits every entry.</summary>
    /// <exception cref="InvalidOperationException">The tree violates a rule, which the message names.</exception>
    internal void CheckStructure()
    {
        if (_root is InnerNode<TKey, TValue> { Count: 1 })
            throw new InvalidOperationException("Broken map: root has a single child.");
        if (_root?.CheckStructure(last: true) > NodeFill.MaxInnerLevels + 1)
            throw new InvalidOperationException("Broken map: too many levels.");
    }

    /// <summary>Counts the leaves. For tests that check how full the leaves are.</summary>
    internal int CountLeaves()
    {
        return CountBelow(_root);

        static int CountBelow(Node<TKey, TValue>? node)
        {
            if (node is not InnerNode<TKey, TValue> inner) return node is null ? 0 : 1;
            var count = 0;
            for (var i = 0; i < inner.Count; i++) count += CountBelow(inner.ChildAt(i));
            return count;
        }
    }

    private static UnreachableException Missing(TKey key) => new($"The state has no {typeof(TValue).Name} for {key}.");

    // An inner root with a single child is replaced by that child.
    private static Node<TKey, TValue>? RootOf(Node<TKey, TValue>? edited) =>
        edited is InnerNode<TKey, TValue> { Count: 1 } inner ? inner.ChildAt(0) : edited;

    private static LeafNode<TKey, TValue> LeafFor(Node<TKey, TValue> node, TKey key)
    {
        // Each step of a binary search would wait for another line of memory. In a large map, the two lowest levels are seldom in the cache.
        const int UncachedSizeMin = 20_000;
        var isLarge = node.Size >= UncachedSizeMin;
        while (node is InnerNode<TKey, TValue> inner)
        {
            if (isLarge && inner.Size <= NodeFill.Max * NodeFill.Max) inner.PrefetchEntries();
            node = inner.ChildAt(inner.IndexFor(key));
        }

        var leaf = (LeafNode<TKey, TValue>)node;
        if (isLarge) leaf.PrefetchEntries();
        return leaf;
    }

    private static bool TryGetEntry(Node<TKey, TValue>? leaf, int index, out KeyValuePair<TKey, TValue> entry)
    {
        if (leaf is null)
        {
            entry = default;
            return false;
        }

        ref readonly NodeEntries<TKey, TValue> entries = ref ((LeafNode<TKey, TValue>)leaf).Entries;
        entry = new(entries.KeyAt(index), entries.SlotAt(index));
        return true;
    }

    /// <summary>
    /// Finds several keys at once. The edits that follow are faster, because the nodes on the paths to these keys are then in the processor's cache.
    /// </summary>
    /// <param name="keys">Up to <see cref="Prefetch.KeysMax"/> keys.</param>
    /// <param name="values">Receives the value of each key; the default value when the map does not contain it.</param>
    /// <remarks>
    /// In a large map, an edit spends most of its time waiting for memory. Separate lookups would wait at each level, one after another. This method moves
    /// all keys down one level at a time, and prefetches the next level for all of them.
    /// </remarks>
    public void GetMany(ReadOnlySpan<TKey> keys, Span<TValue?> values)
    {
        values = values[..keys.Length];
        values.Clear();
        if (_root is null || keys.IsEmpty) return;
        Cursors cursors = default;
        Span<Node<TKey, TValue>?> nodes = cursors;
        nodes = nodes[..keys.Length];
        FindLeaves(keys, nodes);
        for (var i = 0; i < nodes.Length; i++)
        {
            ref readonly NodeEntries<TKey, TValue> entries = ref ((LeafNode<TKey, TValue>)nodes[i]!).Entries;
            var at = entries.CountLess(keys[i], out var found);
            if (found) values[i] = entries.SlotAt(at);
        }
    }

    /// <summary>Loads the leaves of several keys into the processor's cache, as <see cref="GetMany"/> does.</summary>
    public void PrefetchMany(ReadOnlySpan<TKey> keys)
    {
        if (_root is null || keys.IsEmpty) return;
        Cursors cursors = default;
        FindLeaves(keys, cursors[..keys.Length]);
    }

    private void FindLeaves(ReadOnlySpan<TKey> keys, Span<Node<TKey, TValue>?> nodes)
    {
        nodes.Fill(_root);
        while (nodes[0] is InnerNode<TKey, TValue>) MoveDown(keys, nodes);
    }

    // All leaves have the same depth, so the nodes are either all inner nodes or all leaves.
    private static void MoveDown(ReadOnlySpan<TKey> keys, Span<Node<TKey, TValue>?> nodes)
    {
        for (var i = 0; i < nodes.Length; i++)
        {
            var inner = (InnerNode<TKey, TValue>)nodes[i]!;
            nodes[i] = inner.ChildAt(inner.IndexFor(keys[i]));
        }

        // The prefetches have a loop of their own. Each prefetch can wait for an address translation. These waits overlap only when the prefetches follow each
        // other directly.
        foreach (ref var node in nodes) Prefetch.Object(ref node);
        foreach (var node in nodes) node!.PrefetchEntries();
    }

    [InlineArray(Prefetch.KeysMax)]
    private struct Cursors
    {
        private Node<TKey, TValue>? _first;
    }
}
