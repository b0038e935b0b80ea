namespace Membership.Web.Dashboard;

/// <summary>One page of a table.</summary>
/// <param name="Items">The rows of this page.</param>
/// <param name="Total">The number of rows on all pages.</param>
/// <param name="Offset">The number of rows before this page.</param>
/// <param name="PageSize">The number of rows on a full page.</param>
internal sealed record TablePage<T>(IReadOnlyList<T> Items, int Total, int Offset, int PageSize);

/// <summary>Selects one page of rows in a single pass. It holds only the rows up to the end of that page.</summary>
internal static class SortedPage
{
    private const int Size = 100;
    private const int ScreenRows = 30;

    /// <summary>Returns the offset of a page that still has the rows on the reader's screen. It prefers the current offset.</summary>
    /// <param name="offset">The current offset.</param>
    /// <param name="indexOnPage">The index that the first visible row had on its page.</param>
    /// <param name="indexInTable">The index that this row now has in the whole table.</param>
    public static int Follow(int offset, int indexOnPage, int indexInTable)
    {
        var staysOnPage = indexInTable >= offset && indexInTable - offset <= Math.Max(indexOnPage, Size - ScreenRows);
        return staysOnPage ? offset : indexInTable - indexOnPage;
    }

    /// <summary>Returns the requested page of rows that are already in order, or the last page. It reads no row after that page.</summary>
    public static TablePage<TView> Slice<TRow, TView>(IEnumerable<TRow> sorted, int total, int offset, Func<TRow, TView> describe)
    {
        var skipped = offset < total ? Math.Max(offset, 0) : LastOffset(total);
        return new([.. sorted.Skip(skipped).Take(Math.Min(Size, total - skipped)).Select(describe)], total, skipped, Size);
    }

    /// <summary>Returns the requested page, or the last page if the table is shorter. The order must have no ties.</summary>
    public static TablePage<TView> Select<TRow, TView>(IEnumerable<TRow> rows, Comparison<TRow> order, int? offset, Func<TRow, TView> describe)
    {
        var skipped = Math.Max(offset ?? 0, 0);
        var capacity = (long)skipped + Size;
        var lastFirst = new PriorityQueue<bool, TRow>(Comparer<TRow>.Create((one, other) => order(other, one)));
        var total = 0;
        foreach (var row in rows)
        {
            total++;
            if (total <= capacity) lastFirst.Enqueue(default, row);
            else lastFirst.EnqueueDequeue(default, row);
        }

        if (skipped >= total) skipped = LastOffset(total);
        var items = new List<TView>();
        while (lastFirst.Count > skipped && lastFirst.TryDequeue(out _, out var last)) items.Add(describe(last));
        items.Reverse();
        return new(items, total, skipped, Size);
    }

    private static int LastOffset(int total) => Math.Max(total - 1, 0) / Size * Size;
}
