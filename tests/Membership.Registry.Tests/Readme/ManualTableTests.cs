using Membership.Registry.Tests.Catalogue;

namespace Membership.Registry.Tests.Readme;

/// <summary>The tables in the manual match the code. With <c>MEMBERSHIP_REWRITE=1</c> the tests write them.</summary>
public sealed class ManualTableTests
{
    public static IEnumerable<object[]> Tables => CodeTables.All().Select(table => new object[] { table.Page, table.Name });

    [Theory]
    [MemberData(nameof(Tables))]
    public void A_table_matches_the_code(string page, string name)
    {
        var table = CodeTables.All().Single(table => table.Page == page && table.Name == name);
        Assert.NotEmpty(table.Rows);
        var file = Path.Combine(SourceTree.Root, "src", "docs", page);
        var text = File.ReadAllText(file);
        var (begin, end) = (text.IndexOf(table.Begin, StringComparison.Ordinal), text.IndexOf(table.End, StringComparison.Ordinal));
        Assert.True(begin >= 0 && end > begin, $"{file} has no place for it: put these marks there.\n{table.Begin}\n{table.End}");
        var present = text[begin..(end + table.End.Length)];
        if (present == $"{table}") return;
        if (SourceTree.IsRewriting) File.WriteAllText(file, text.Replace(present, $"{table}", StringComparison.Ordinal));
        else Assert.Fail($"{file} has another table than the code. Set {SourceTree.RewriteVariable}=1 to have this written:\n{table}");
    }

    [Fact]
    public async Task The_pages_of_the_commands_match_the_catalogue()
    {
        var files = (await CommandPages.MakeAsync()).ToDictionary(file => Path.GetFullPath(file.Key, SourceTree.Root), file => file.Value);
        var folder = Directory.CreateDirectory(Path.Combine(SourceTree.Root, CommandPages.Folder));
        Assert.Empty(folder.GetFiles().Select(file => file.FullName).Except(files.Keys));

        var outdated = files.Keys.Where(file => !File.Exists(file) || Example.Steady(File.ReadAllText(file)) != Example.Steady(files[file])).ToList();
        if (SourceTree.IsRewriting) outdated.ForEach(file => File.WriteAllText(file, files[file]));
        else Assert.True(outdated.Count == 0, $"Set {SourceTree.RewriteVariable}=1 to have these files written:\n{string.Join('\n', outdated)}");
    }

    [Fact]
    public void Ids_of_log_events_are_unique()
    {
        var ids = CodeTables.All().Where(table => table.Name == "log events").SelectMany(table => table.Rows).Select(row => row[0]).ToArray();
        Assert.Equal(ids.Length, ids.Distinct().Count());
        Assert.DoesNotContain("0", ids);
    }
}
