namespace Membership.Collections;

/// <summary>Builds the nodes of an <see cref="OrderedMap{TKey,TValue}"/> level by level, which is many times faster than inserting each key.</summary>
internal static class SortedLoad<TKey, TValue>
    where TKey : IComparable<TKey>
{
    // The first insertions into a node must not split it.
    private const int Fill = NodeFill.Max - 4;

    /// <summary>Returns the root; null without entries.</summary>
    /// <param name="entries">Entries with ascending keys.</param>
    /// <param name="mark">The batch that owns the nodes.</param>
    public static Node<TKey, TValue>? Build(ReadOnlySpan<NodeEntries<TKey, TValue>.Entry> entries, EditMark? mark)
    {
        if (entries.IsEmpty) return null;
        var level = new NodeEntries<TKey, InnerNode<TKey, TValue>.Child>.Entry[CountNodes(entries.Length)];
        for (var i = 0; i < level.Length; i++) level[i] = EntryOf(new LeafNode<TKey, TValue>(mark, Part(entries, i)));
        while (level.Length > 1)
        {
            var below = level;
            level = new NodeEntries<TKey, InnerNode<TKey, TValue>.Child>.Entry[CountNodes(below.Length)];
            for (var i = 0; i < level.Length; i++) level[i] = EntryOf(new InnerNode<TKey, TValue>(mark, Part<InnerNode<TKey, TValue>.Child>(below, i)));
        }

        return level[0].Slot.Node;
    }

    private static int CountNodes(int entries) => ((entries - 1) / Fill) + 1;

    private static NodeEntries<TKey, InnerNode<TKey, TValue>.Child>.Entry EntryOf(Node<TKey, TValue> node) => new(node.Bound, new(node));

    private static NodeEntries<TKey, TSlot> Part<TSlot>(ReadOnlySpan<NodeEntries<TKey, TSlot>.Entry> entries, int index)
    {
        var rest = entries[(index * Fill)..];
        return NodeEntries<TKey, TSlot>.Of(rest[..Math.Min(Fill, rest.Length)]);
    }
}
