namespace Membership.Audit;

/// <summary>
/// Collects the audit records of the next states. It reuses a page after all records of the page were dropped, unless a reader could have seen the page. Only
/// one thread at a time can use an instance.
/// </summary>
internal sealed class AuditTrailBuilder
{
    // One large transaction can add and drop many pages. They must not stay in memory.
    private const int SparePagesMax = 64;

    private readonly Stack<AuditPage> _spare = [];
    private AuditPage[] _pages;
    private int _start;
    private int _end;

    // Readers can still use the pages before this index, so the builder does not reuse them.
    private int _sharedEnd;

    // Other builders can append to the pages before this index, so this builder never appends to them.
    private int _foreignEnd;

    private ulong _first;
    private ulong _next;
    private long _bytes;

    /// <summary>Continues the trail of a state. Never appends to the pages of that state, because other builders can continue the same trail.</summary>
    public AuditTrailBuilder(in AuditTrail trail)
    {
        _pages = trail.Pages.ToArray();
        _end = _sharedEnd = _foreignEnd = _pages.Length;
        _first = trail.First;
        _next = trail.Next;
        _bytes = trail.Bytes;
    }

    /// <summary>The current records.</summary>
    public AuditTrail Trail => new(_pages, _start, _end, _first, _next, _bytes);

    /// <summary>Appends a record.</summary>
    /// <param name="number">The record's number, which is the number of the last record plus 1. The first record can have any number.</param>
    /// <param name="revision">The revision in the record.</param>
    /// <param name="encoded">The encoded record.</param>
    /// <returns>False when the number leaves a gap.</returns>
    public bool TryAdd(ulong number, ulong revision, ReadOnlySpan<byte> encoded)
    {
        if (_first == _next && number != _next) BeginAt(number);
        if (number != _next || number == ulong.MaxValue) return false;
        if (_end == _foreignEnd || !_pages[_end - 1].TryAdd(number, revision, encoded))
            BeginPage(encoded.Length).TryAdd(number, revision, encoded);
        _next++;
        _bytes += encoded.Length;
        return true;
    }

    /// <summary>Drops the oldest records until the rest is within both limits. The newest record stays even if it has too many bytes.</summary>
    public void Trim(int countMax, long bytesMax = long.MaxValue)
    {
        while (_next - _first > (ulong)countMax || (_bytes > bytesMax && _next - _first > 1))
        {
            DropPagesBefore(_first);
            _bytes -= _pages[_start][_first++].Encoded.Length;
        }

        DropPagesBefore(_first);
    }

    /// <summary>Marks all current pages as visible to readers. A reader can keep a page for any length of time.</summary>
    public void MarkShared() => _sharedEnd = _end;

    private void DropPagesBefore(ulong number)
    {
        while (_end - _start > 1 && _pages[_start + 1].First <= number)
        {
            if (_start >= _sharedEnd && _pages[_start].Capacity == AuditPage.BytesMax && _spare.Count < SparePagesMax) _spare.Push(_pages[_start]);
            _start++;
        }
    }

    private void BeginAt(ulong number)
    {
        _first = _next = number;
        _foreignEnd = _end;
    }

    private AuditPage BeginPage(int bytes)
    {
        if (_end == _pages.Length) MakeRoom();
        if (bytes > AuditPage.BytesMax || !_spare.TryPop(out var page))
        {
            // Each page is twice as large as the previous one, up to the maximum. A state with few records therefore uses little memory.
            var before = _end == _foreignEnd ? 0 : _pages[_end - 1].Capacity;
            page = new(Math.Max(bytes, Math.Min(AuditPage.BytesMax, 2 * before)));
        }

        page.Begin(_next);
        return _pages[_end++] = page;
    }

    // Creates a new array instead of reusing the free places at the start, because a reader's state can still refer to the old array.
    private void MakeRoom()
    {
        var count = _end - _start;
        var pages = new AuditPage[count + (count / 4) + 4];
        _pages.AsSpan(_start, count).CopyTo(pages);
        _pages = pages;
        _sharedEnd -= Math.Min(_sharedEnd, _start);
        _foreignEnd -= Math.Min(_foreignEnd, _start);
        _start = 0;
        _end = count;
    }
}
