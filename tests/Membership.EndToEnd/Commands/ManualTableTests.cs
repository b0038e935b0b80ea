using System.Globalization;
using Membership.Cli.Commands;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Server.Settings;
using Xunit;

namespace Membership.EndToEnd.Commands;

/// <summary>Compares the tables in the manual with the code. With <c>MEMBERSHIP_REWRITE=1</c> the tests write these tables.</summary>
public sealed class ManualTableTests
{
    private const string WrittenByTests = ": written by the tests of Membership.EndToEnd, MEMBERSHIP_REWRITE=1 -->\n";
    private const string End = "<!-- end -->";

    [Fact]
    public void Commands_of_the_tool() => Check("call/command-line.md", "commands", Table(["Command", "Effect"], CommandList.All
        .OrderBy(command => command.Path, StringComparer.Ordinal)
        .Select(command => new[] { $"`{UsageOf(command)}`", command.Command.Description! })));

    [Fact]
    public void Exit_codes() => Check("reference/exit-codes.md", "exit codes", Table(
        ["Exit code", "Meaning"], ExitCodes.All.Select(row => new[] { ((int)row.Code).ToString(CultureInfo.InvariantCulture), row.Meaning })));

    [Fact]
    public void Settings_of_the_replica() => Check("reference/settings.md", "settings", Table(
        ["Setting", "Meaning", "In the configuration of a host"],
        SettingTable.All.Select(setting => new[] { $"`{setting.Usage}`", setting.Meaning, setting.Option is null ? "" : $"`{setting.Option}`" })));

    private static string UsageOf(ToolCommand command)
    {
        var arguments = command.Command.Arguments.Select(argument => argument.Arity.MinimumNumberOfValues > 0 ? argument.Name : $"[{argument.Name}]");
        return string.Join(' ', arguments.Prepend(command.Path)).Replace("|", "\\|", StringComparison.Ordinal);
    }

    private static string Table(string[] head, IEnumerable<string[]> rows) =>
        $"| {string.Join(" | ", head)} |\n|{string.Concat(head.Select(_ => "---|"))}\n" + string.Concat(rows.Select(row => $"| {string.Join(" | ", row)} |\n"));

    private static void Check(string page, string name, string table)
    {
        var file = Path.Combine(SourceTree.Root, "src", "docs", page);
        var text = File.ReadAllText(file);
        var mark = $"<!-- {name}{WrittenByTests}";
        Assert.Contains(mark, text, StringComparison.Ordinal);
        var begin = text.IndexOf(mark, StringComparison.Ordinal) + mark.Length;
        var end = text.IndexOf(End, begin, StringComparison.Ordinal);
        if (SourceTree.IsRewriting) File.WriteAllText(file, text[..begin] + table + text[end..]);
        else Assert.Equal(table, text[begin..end]);
    }
}
