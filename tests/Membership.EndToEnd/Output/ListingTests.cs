using System.Globalization;
using System.Text;
using System.Text.Json;
using Membership.Cli.Output;
using Xunit;

namespace Membership.EndToEnd.Output;

/// <summary>Lists are written in parts while they are read.</summary>
public sealed class ListingTests
{
    private const int Many = 100_000;

    private static readonly string[] Columns = ["node_id", "name", "note"];

    private static readonly string[] Steps = ["start a, all else as before", "add b"];

    private int _read;

    [Fact]
    public async Task Names_cannot_control_the_terminal_in_any_format()
    {
        const string Text = "a\u202eb\u2066c\u200bd\u009be\u001b[31mf\u2028g\U000e0041h é 語 \\ \"";
        var fields = new Fields { { "text", Text }, { "raw", new RawJson("{\"x\":\"\u202e\"}") } };
        var listing = new Listing("texts", ["text"], [fields]);
        var forms = new[] { JsonFormat.Document(fields), JsonFormat.Line(fields), string.Concat(await JsonFormat.DocumentAsync(listing).ToListAsync()), SafeText.Of(Text) };
        foreach (var form in forms)
        {
            Assert.DoesNotContain(
                form.EnumerateRunes(), rune => rune.Value != '\n' && Rune.GetUnicodeCategory(rune) is UnicodeCategory.Control or UnicodeCategory.Format);
            Assert.Contains("é 語", form, StringComparison.Ordinal);
        }

        Assert.Equal(Text, JsonElement.Parse(forms[1]).GetProperty("text").GetString());
    }

    [Fact]
    public void Each_step_has_its_own_line()
    {
        using var text = new StringWriter();
        new Terminal(text, TextWriter.Null).Write(TableFormat.Of(new Fields { { "next", Steps }, { "columns", Columns } }));
        Assert.Equal($"next     {Steps[0]}\n         {Steps[1]}\ncolumns  {string.Join(',', Columns)}\n", $"{text}");
    }

    [Fact]
    public void One_long_line_does_not_inflate_a_large_plan()
    {
        string[] lines = [new('x', 10_000), .. Enumerable.Range(1, 20_000).Select(node => $"~ ops: node {node} tags: [] -> [laptop]")];
        var before = GC.GetAllocatedBytesForCurrentThread();
        new Terminal(TextWriter.Null, TextWriter.Null).Write(TableFormat.Of(new Fields { { "changes", lines } }));
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 32 << 20);
    }

    [Trait("Category", "Slow")]
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Long_list_is_written_in_parts(bool isJson)
    {
        var (written, parts) = (0, 0);
        var listing = new Listing("nodes", Columns, Rows(Many));
        await foreach (var part in isJson ? JsonFormat.DocumentAsync(listing) : TableFormat.PartsAsync(listing, isPlain: true))
        {
            // The rows are read just before they are written.
            written += part.Count(letter => letter == '\n') / (isJson ? 5 : 1);
            Assert.InRange(_read - written, -2, 2_000);
            parts++;
        }

        Assert.Equal(Many, _read);
        Assert.True(parts > Many / 2_000, $"{parts} parts");
    }

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    [InlineData(5_000)]
    public async Task Parts_of_a_list_form_one_JSON_document(int count)
    {
        var text = await JoinAsync(JsonFormat.DocumentAsync(new Listing("nodes", Columns, Rows(count)) { Header = new() { { "network_id", 7 } } }));
        using var document = JsonDocument.Parse(text);
        Assert.Equal(7, document.RootElement.GetProperty("network_id").GetInt32());
        Assert.Equal(
            Enumerable.Range(1, count), document.RootElement.GetProperty("nodes").EnumerateArray().Select(row => row.GetProperty("node_id").GetInt32()));
        Assert.EndsWith("}\n", text, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Plain_output_has_all_columns_and_a_terminal_omits_empty_ones()
    {
        var listing = new Listing("nodes", Columns, [Row(1, "日本", null), Row(23, "abcde", null)]);
        Assert.Equal("node_id name  note\n1       日本  -\n23      abcde -\n", await JoinAsync(TableFormat.PartsAsync(listing, isPlain: true)));
        Assert.Equal("node_id   name\n1         日本\n23        abcde\n", await JoinAsync(TableFormat.PartsAsync(listing, isPlain: false)));
        Assert.Equal(
            "node_id   name   note\n", await JoinAsync(TableFormat.PartsAsync(listing with { Rows = AsyncEnumerable.Empty<Fields>() }, isPlain: false)));
    }

    [Fact]
    public async Task Late_value_is_shown_in_its_column()
    {
        var listing = new Listing("nodes", Columns, Enumerable.Range(1, 5_000).Select(id => Row(id, "x", id == 4_999 ? "late" : null)));
        var lines = (await JoinAsync(TableFormat.PartsAsync(listing, isPlain: false))).Split('\n');
        Assert.Contains("note", lines[0], StringComparison.Ordinal);
        Assert.EndsWith("late", lines[4_999], StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rare_column_begins_with_the_first_part_that_needs_it()
    {
        var rows = Enumerable.Range(1, 1_002).Select(id => new Fields { { "node_id", id }, { "suspended", id == 1_002 } });
        var text = await JoinAsync(TableFormat.PartsAsync(new("nodes", ["node_id"], rows) { RareColumns = ["suspended"] }, isPlain: true));
        Assert.StartsWith("node_id\n1\n", text, StringComparison.Ordinal);
        Assert.EndsWith("\n1000\nnode_id suspended\n1001    no\n1002    yes\n", text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(0, false)]
    [InlineData(1, true)]
    [InlineData(1_500, true)]
    public async Task Rows_before_a_failure_are_written(int count, bool isWritten)
    {
        foreach (var isJson in new[] { true, false })
        {
            var listing = new Listing("nodes", Columns, FailingAsync());
            var text = "";
            await Assert.ThrowsAsync<InvalidOperationException>(async () =>
            {
                await foreach (var part in isJson ? JsonFormat.DocumentAsync(listing) : TableFormat.PartsAsync(listing, isPlain: true)) text += part;
            });
            Assert.Equal(isWritten, text.Contains($"node-{count}", StringComparison.Ordinal));
            Assert.Equal(isWritten, text.Length > 0);
        }

        async IAsyncEnumerable<Fields> FailingAsync()
        {
            await foreach (var row in Rows(count)) yield return row;
            throw new InvalidOperationException("refused");
        }
    }

    private async IAsyncEnumerable<Fields> Rows(int count)
    {
        for (var id = 1; id <= count; id++)
        {
            _read++;
            yield return Row(id, $"node-{id}", null);
        }

        await Task.CompletedTask;
    }

    private static Fields Row(int id, string name, string? note) => new() { { "node_id", id }, { "name", name }, { "note", note } };

    private static async Task<string> JoinAsync(IAsyncEnumerable<string> parts) => string.Concat(await parts.ToListAsync());
}
