using System.Text;
using Spectre.Console.Rendering;

namespace Membership.Cli.Output;

/// <summary>Writes results as tables.</summary>
internal static class TableFormat
{
    /// <summary>Returns a table with a name and its value on each line. In a list of sentences, each sentence has its own line.</summary>
    /// <remarks>The text includes the padding after the name. Values are not padded, so one long line does not inflate all others.</remarks>
    public static IEnumerable<(string Name, string Text)> Of(Fields fields)
    {
        var width = fields.Select(field => field.Key.Length).DefaultIfEmpty().Max() + 2;
        foreach (var (name, value) in fields)
        {
            var isSentences = value is IReadOnlyList<string> texts && texts.Any(text => text.Contains(' ', StringComparison.Ordinal));
            var lines = isSentences ? ((IReadOnlyList<string>)value!).Select(TextFormat.Of) : [TextFormat.Of(value)];
            foreach (var (index, line) in lines.Index())
            {
                var label = index == 0 ? name : "";
                yield return (label, (new string(' ', width - label.Length) + line).TrimEnd());
            }
        }
    }

    /// <summary>Returns a list as columns, in parts: first the heading, then some rows at a time.</summary>
    /// <remarks>
    /// A column is as wide as its longest value so far, so later parts of a long list may be wider. At a terminal, a short list omits columns
    /// without a value. Plain output has all columns, because programs find them by position. The heading is repeated when a later part adds a rare column.
    /// </remarks>
    public static async IAsyncEnumerable<string> PartsAsync(Listing listing, bool isPlain)
    {
        var columns = new List<Column>();
        await foreach (var rows in listing.PartsAsync())
        {
            var isFirst = columns.Count == 0;
            if (isFirst) columns.AddRange(listing.Columns.Where(name => isPlain || HasValue(rows, name)).Select(name => new Column(name)));
            var rare = listing.RareColumns.Except(columns.Select(column => column.Name)).Where(name => rows.Any(row => !IsDefault(row[name]))).ToList();
            columns.AddRange(rare.Select(name => new Column(name)));
            var cells = rows.Select(row => columns.ConvertAll(column => column.Fit(CellOf(row[column.Name], isLast: column == columns[^1])))).ToList();
            if (isFirst || rare.Count > 0) yield return Line(columns, columns.Select(column => column.Name), isPlain);
            yield return string.Concat(cells.Select(row => Line(columns, row, isPlain)));
        }
    }

    // No field follows the last column, so its text may have spaces.
    private static string CellOf(object? value, bool isLast) => isLast ? TextFormat.Of(value) : TextFormat.AsCell(value);

    private static bool IsDefault(object? value) => value is null or false or PeerRules { IsDefault: true };

    private static bool HasValue(IReadOnlyList<Fields> rows, string name) =>
        rows.Count is 0 or Listing.RowsInPart || rows.Any(row => TextFormat.Of(row[name]) != TextFormat.Nothing);

    private static string Line(List<Column> columns, IEnumerable<string> cells, bool isPlain)
    {
        var padded = cells.Zip(columns, (cell, column) => cell + new string(' ', column.Width - WidthOf(cell)));
        return string.Join(isPlain ? " " : "   ", padded).TrimEnd() + "\n";
    }

    // In a terminal, characters of some scripts are twice as wide as others.
    private static int WidthOf(string cell) => Ascii.IsValid(cell) ? cell.Length : new Segment(cell).CellCount();

    private sealed class Column(string name)
    {
        public string Name => name;

        public int Width { get; private set; } = name.Length;

        /// <summary>Makes the column wide enough for the cell, and returns the cell.</summary>
        public string Fit(string cell)
        {
            Width = Math.Max(Width, WidthOf(cell));
            return cell;
        }
    }
}
