using System.Text;

namespace Membership.Registry.Tests.Readme;

/// <summary>A table in the manual that is made from the code.</summary>
/// <param name="Page">The page with the table, from the folder of the manual.</param>
/// <param name="Name">The name in the comments before and after the table.</param>
/// <param name="Head">The column headers.</param>
/// <param name="Rows">The rows.</param>
internal sealed record MarkdownTable(string Page, string Name, string[] Head, IReadOnlyList<string[]> Rows)
{
    public string Begin => $"<!-- from the code: {Name} -->";

    public string End => $"<!-- end of {Name} -->";

    public override string ToString()
    {
        var text = new StringBuilder().Append(Begin).Append('\n');
        Append(text, Head);
        Append(text, [.. Head.Select(_ => "---")]);
        foreach (var row in Rows) Append(text, row);
        return text.Append(End).ToString();
    }

    private static void Append(StringBuilder text, string[] cells) => text.Append("| ").AppendJoin(" | ", cells).Append(" |\n");
}
