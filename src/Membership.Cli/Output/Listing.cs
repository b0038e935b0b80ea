using System.Runtime.ExceptionServices;

namespace Membership.Cli.Output;

/// <summary>A result with many rows. The rows are written while they are read, so memory use does not grow with the number of rows.</summary>
/// <param name="Name">The name of the list in JSON.</param>
/// <param name="Columns">The fields that a table shows, in this order. JSON has all fields.</param>
/// <param name="Rows">The rows.</param>
internal sealed record Listing(string Name, IReadOnlyList<string> Columns, IAsyncEnumerable<Fields> Rows)
{
    /// <summary>The maximum number of rows in a part.</summary>
    public const int RowsInPart = 1_000;

    public Listing(string name, IReadOnlyList<string> columns, IEnumerable<Fields> rows)
        : this(name, columns, rows.ToAsyncEnumerable())
    {
    }

    /// <summary>Fields that JSON has before the list. A table leaves them out.</summary>
    public Fields Header { get; init; } = [];

    /// <summary>Further fields that a table shows only when a row differs from the default. Other tables keep the columns that programs expect.</summary>
    public IReadOnlyList<string> RareColumns { get; init; } = [];

    /// <summary>Returns the rows in parts, and at least one part. If reading fails, the rows before the failure are returned first.</summary>
    public async IAsyncEnumerable<IReadOnlyList<Fields>> PartsAsync()
    {
        await using var rows = Rows.GetAsyncEnumerator();
        ExceptionDispatchInfo? failure = null;
        List<Fields> part;
        var isFirst = true;
        do
        {
            part = [];
            try
            {
                while (part.Count < RowsInPart && await rows.MoveNextAsync()) part.Add(rows.Current);
            }
            catch (Exception e)
            {
                failure = ExceptionDispatchInfo.Capture(e);
            }

            if (part.Count > 0 || (isFirst && failure is null)) yield return part;
            failure?.Throw();
            isFirst = false;
        }
        while (part.Count == RowsInPart);
    }
}
