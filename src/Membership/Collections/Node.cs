namespace Membership.Collections;

/// <summary>A node of an <see cref="OrderedMap{TKey,TValue}"/>: a leaf with values or an inner node with children.</summary>
/// <remarks>Only a batch of edits that owns a node can change it. An edit that removes the last entry of a node also removes the node.</remarks>
internal abstract class Node<TKey, TValue>
    where TKey : IComparable<TKey>
{
    private readonly long _generation;

    /// <summary>Creates a node. The batch of <paramref name="owner"/> can change it in place. Without an owner, the node is immutable.</summary>
    protected Node(EditMark? owner) => _generation = owner?.Generation ?? EditMark.Immutable;

    /// <summary>The number of map entries in the subtree of this node.</summary>
    public int Size { get; protected set; }

    /// <summary>The number of entries in the node itself.</summary>
    public abstract int Count { get; }

    /// <summary>
    /// A lower bound for all keys in the subtree of this node. It is greater than all keys of the nodes to the left. The bound is undefined for the first inner
    /// node of a level.
    /// </summary>
    public abstract TKey Bound { get; }

    /// <summary>Inserts a key or replaces its value. When the node must be split, the insertion receives the new right sibling.</summary>
    /// <param name="insertion">The insertion.</param>
    /// <param name="last">True when the node is the last of its level.</param>
    /// <returns>This node or its replacement.</returns>
    public abstract Node<TKey, TValue> Set(ref Insertion<TKey, TValue> insertion, bool last);

    /// <summary>
    /// Removes a key if it exists. If the key existed, the size of the result is lower than the size before. When the result has too few entries, the parent
    /// balances it with a sibling.
    /// </summary>
    /// <returns>This node, its replacement, or null when nothing is left.</returns>
    public abstract Node<TKey, TValue>? Remove(TKey key, EditMark? mark, bool last);

    /// <summary>
    /// Distributes the entries of this node and its right sibling evenly, or merges both nodes if the entries fit into one. Works in place when the batch
    /// owns both nodes. The caller must use only the returned nodes afterwards.
    /// </summary>
    /// <param name="right">The right sibling, on the same level. Null on return when the nodes were merged.</param>
    /// <param name="mark">The mark of the current batch.</param>
    /// <returns>The replacement of this node.</returns>
    public abstract Node<TKey, TValue> Balance(ref Node<TKey, TValue>? right, EditMark? mark);

    /// <summary>Prefetches the memory of the entries.</summary>
    public abstract void PrefetchEntries();

    /// <summary>Checks the node and all nodes below it. For tests.</summary>
    /// <param name="last">True when the node is the last of its level.</param>
    /// <returns>The number of levels of the subtree.</returns>
    /// <exception cref="InvalidOperationException">The tree violates a rule.</exception>
    public abstract int CheckStructure(bool last);

    /// <summary>Returns true when the batch of <paramref name="mark"/> can change this node in place.</summary>
    protected bool IsOwnedBy(EditMark? mark) => mark is not null && mark.Owns(_generation);

    /// <summary>Throws unless <paramref name="holds"/> is true.</summary>
    protected static void Check(bool holds, string rule)
    {
        if (!holds) throw new InvalidOperationException($"Broken map: {rule}.");
    }
}

/// <summary>Carries the arguments of an insertion down the tree, and the result of a split back up.</summary>
internal ref struct Insertion<TKey, TValue>(TKey key, TValue value, EditMark? mark)
    where TKey : IComparable<TKey>
{
    /// <summary>The key that receives the value.</summary>
    public readonly TKey Key = key;

    /// <summary>The new value of the key.</summary>
    public readonly TValue Value = value;

    /// <summary>The mark of the current batch; null for a single edit.</summary>
    public readonly EditMark? Mark = mark;

    /// <summary>
    /// The new right sibling of the node that was just visited; null when that node was not split. The parent of both nodes must insert the sibling.
    /// </summary>
    public Node<TKey, TValue>? Right;
}
