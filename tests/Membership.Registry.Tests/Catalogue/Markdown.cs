using System.Text;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>Writes the parts of a page.</summary>
internal static class Markdown
{
    private const int LineLengthMax = 160;

    public static string Codes(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"`{name}`"));

    public static string Table(string[] head, IEnumerable<string[]> rows) =>
        string.Join('\n', rows.Prepend([.. head.Select(_ => "---")]).Prepend(head).Select(cells => $"| {string.Join(" | ", cells)} |"));

    public static string Block(string language, string text) => $"```{language}\n{text}\n```";

    /// <summary>Breaks a text into lines.</summary>
    public static string Paragraph(string text)
    {
        var lines = new List<StringBuilder>();
        foreach (var word in text.Split(' '))
        {
            if (lines.Count > 0 && lines[^1].Length + 1 + word.Length <= LineLengthMax) lines[^1].Append(' ').Append(word);
            else lines.Add(new(word));
        }

        return string.Join('\n', lines);
    }
}
