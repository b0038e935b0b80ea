namespace Membership.Collections;

/// <summary>
/// Identifies one batch of edits, and the map nodes that it may change in place. Each node has the generation of the batch that created it. After the maps are
/// published, the mark must not be used.
/// </summary>
internal sealed class EditMark
{
    /// <summary>The generation of the nodes that no batch may change.</summary>
    public const long Immutable = 0;

    private static long _lastGeneration;

    /// <summary>Begins a batch that may change only its own nodes.</summary>
    public EditMark() => Oldest = Generation;

    /// <summary>Begins a batch that may also change the nodes of earlier batches. No reader may still use a map with such nodes.</summary>
    /// <param name="oldest">The oldest generation that the batch may change.</param>
    public EditMark(long oldest) => Oldest = oldest;

    /// <summary>The generation of the nodes that this batch creates. It is greater than that of all earlier batches.</summary>
    public long Generation { get; } = Interlocked.Increment(ref _lastGeneration);

    /// <summary>The oldest generation that this batch may change.</summary>
    public long Oldest { get; }

    /// <summary>Returns true when this batch may change an object of the given generation.</summary>
    public bool Owns(long generation) => generation >= Oldest && generation <= Generation;
}
