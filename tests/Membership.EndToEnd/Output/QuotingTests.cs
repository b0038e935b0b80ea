using Membership.Cli.Output;
using Xunit;

namespace Membership.EndToEnd.Output;

/// <summary>A text of a user cannot pass for other fields of a table.</summary>
public sealed class QuotingTests
{
    // All texts of up to three of these parts.
    private static readonly string[] Parts = ["", "a", " ", "b=a", ",", "\"", "\\", "-"];
    private static readonly string[] Texts = [.. (from a in Parts from b in Parts from c in Parts select a + b + c).Where(text => text != "").Distinct()];

    [Fact]
    public void Different_attributes_and_lists_never_look_the_same()
    {
        string?[] seconds = [null, .. Parts.Skip(1)];
        var pairs = Texts.SelectMany(first => seconds.Select(second => new Fields { { "a", first }, { "b", second } }));
        AssertDistinct(pairs.Concat(Texts.Select(text => new Fields { { "a", text } })).Select(TextFormat.Of));
        var lists = Texts.SelectMany(first => seconds.Select(second => new[] { first, second }));
        AssertDistinct(lists.Concat(Texts.Select(text => new string?[] { text })).Select(TextFormat.Of));
    }

    [Fact]
    public async Task Different_rows_never_look_the_same()
    {
        var rows = Texts.SelectMany(first => Parts.Skip(1).SelectMany(second => new[] { Row(first, second), Row(second, first) }))
            .DistinctBy(row => (row["a"], row["b"]));
        var lines = new List<string>();
        foreach (var row in rows) lines.Add((await TableFormat.PartsAsync(new("rows", ["a", "b", "c"], [row]), isPlain: true).ToListAsync())[^1]);
        AssertDistinct(lines);

        static Fields Row(string first, string second) => new() { { "a", first }, { "b", second }, { "c", 1 } };
    }

    [Theory]
    [InlineData("ticket-7", "ticket-7")]
    [InlineData("Müller", "Müller")]
    [InlineData("jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4=", "jatIj3WJBo+9fQ33+rVj6kUTmH+xiq+FXpsGjQcxyh4=")]
    [InlineData("ticket on_behalf_of=helpdesk", "\"ticket on_behalf_of=helpdesk\"")]
    [InlineData("a\u00a0b", "\"a\u00a0b\"")]
    [InlineData("a\u3164b", "\"a\u3164b\"")]
    [InlineData("a\u2800b", "\"a\u2800b\"")]
    public void Only_a_text_that_is_not_one_word_has_quotes(string text, string shown) =>
        Assert.Equal($"reason={shown}", TextFormat.Of(new Fields { { "reason", text } }));

    [Theory]
    [InlineData("-")]
    [InlineData("two words")]
    public void A_text_that_ends_its_line_has_no_quotes(string text) => Assert.Equal(text, TextFormat.Of(text));

    private static void AssertDistinct(IEnumerable<string> shown) => Assert.Empty(shown.CountBy(text => text).Where(same => same.Value > 1).ToList());
}
