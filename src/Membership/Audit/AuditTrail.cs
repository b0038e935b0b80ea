using System.Diagnostics;

namespace Membership.Audit;

/// <summary>The latest audit records of a state. Their numbers have no gaps. The default value has no records.</summary>
/// <remarks>
/// The trail shares its pages with later states, which only add records after the end of this trail. The records of this trail are immutable, so any thread
/// can read them.
/// </remarks>
internal readonly struct AuditTrail
{
    private readonly AuditPage[]? _pages;
    private readonly int _start;
    private readonly int _end;

    /// <param name="pages">An array that contains the pages of the trail.</param>
    /// <param name="start">The index of the page with the first record.</param>
    /// <param name="end">The index after the page with the last record.</param>
    /// <param name="first">The number of the first record.</param>
    /// <param name="next">The number after the last record.</param>
    /// <param name="bytes">The size of all records.</param>
    public AuditTrail(AuditPage[] pages, int start, int end, ulong first, ulong next, long bytes)
    {
        Bytes = bytes;
        _pages = pages;
        _start = start;
        _end = end;
        First = first;
        Next = next;
    }

    /// <summary>The number of the first record. Undefined for an empty trail.</summary>
    public ulong First { get; }

    /// <summary>The number after the last record. Undefined for an empty trail.</summary>
    public ulong Next { get; }

    /// <summary>The size of all encoded records.</summary>
    public long Bytes { get; }

    /// <summary>The number of records.</summary>
    public int Count => (int)(Next - First);

    /// <summary>The pages that contain records of this trail, in order.</summary>
    public ReadOnlySpan<AuditPage> Pages => _pages.AsSpan(_start, _end - _start);

    /// <summary>Returns a record that the trail must contain.</summary>
    public AuditRecord Get(ulong number) => TryGet(number, out var record) ? record : throw new UnreachableException($"The trail has no record {number}.");

    /// <summary>Finds a record by its number.</summary>
    public bool TryGet(ulong number, out AuditRecord record)
    {
        var isThere = number >= First && number < Next;
        record = isThere ? _pages![PageOf(number)][number] : default;
        return isThere;
    }

    /// <summary>Returns the records from the given number to the last, each with its number.</summary>
    public IEnumerable<KeyValuePair<ulong, AuditRecord>> From(ulong number)
    {
        number = Math.Max(number, First);
        if (number >= Next) yield break;
        for (var at = PageOf(number); at < _end; at++)
        {
            var page = _pages![at];
            var next = at + 1 < _end ? _pages[at + 1].First : Next;
            for (; number < next; number++) yield return new(number, page[number]);
        }
    }

    /// <summary>Enumerates all records with their numbers.</summary>
    public IEnumerator<KeyValuePair<ulong, AuditRecord>> GetEnumerator() => From(First).GetEnumerator();

    // Returns the index of the last page whose first record has this number or a lower one.
    private int PageOf(ulong number)
    {
        var (low, high) = (_start, _end);
        while (high - low > 1)
        {
            var middle = low + (high - low) / 2;
            if (_pages![middle].First <= number) low = middle;
            else high = middle;
        }

        return low;
    }
}

/// <summary>Consecutive audit records in one byte array. New records are appended, and existing records never change.</summary>
/// <remarks>
/// A full page has about two hundred records in two arrays without references, so the garbage collector has little to scan. Only one thread can write to a
/// page. Readers must read only the records that their <see cref="AuditTrail"/> includes.
/// </remarks>
internal sealed class AuditPage
{
    /// <summary>The maximum size of a page, in bytes. A larger record gets a page of its own.</summary>
    public const int BytesMax = 32 * 1024;

    // Determines the length of the row array. The average record is larger than this, so the byte array is full before the row array.
    private const int RecordBytesMin = 96;

    private readonly byte[] _bytes;
    private readonly Row[] _rows;
    private int _count;
    private int _used;

    /// <summary>Creates an empty page.</summary>
    /// <param name="bytes">The capacity in bytes.</param>
    public AuditPage(int bytes)
    {
        _bytes = GC.AllocateUninitializedArray<byte>(bytes);
        _rows = new Row[Math.Max(1, bytes / RecordBytesMin)];
    }

    /// <summary>The capacity in bytes.</summary>
    public int Capacity => _bytes.Length;

    /// <summary>The number of the first record.</summary>
    public ulong First { get; private set; }

    /// <summary>Returns the record with this number, which must be in the page.</summary>
    public AuditRecord this[ulong number]
    {
        get
        {
            var row = _rows[(int)(number - First)];
            return new(row.Revision, _bytes.AsMemory(row.Start, row.Length));
        }
    }

    /// <summary>Empties the page for reuse. The caller must know that no reader can still use the page.</summary>
    public void Begin(ulong first)
    {
        First = first;
        _count = 0;
        _used = 0;
    }

    /// <summary>Appends a record if there is room.</summary>
    /// <param name="number">The number after the last record, or the first number of the page.</param>
    /// <param name="revision">The revision in the record.</param>
    /// <param name="encoded">The encoded record.</param>
    public bool TryAdd(ulong number, ulong revision, ReadOnlySpan<byte> encoded)
    {
        Debug.Assert(number == First + (ulong)_count, "Numbers have no gaps.");
        if (_count == _rows.Length || _bytes.Length - _used < encoded.Length) return false;
        encoded.CopyTo(_bytes.AsSpan(_used));
        _rows[_count++] = new(revision, _used, encoded.Length);
        _used += encoded.Length;
        return true;
    }

    private readonly record struct Row(ulong Revision, int Start, int Length);
}
