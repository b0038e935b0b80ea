namespace Membership.Source.Tests;

/// <summary>A stage or a release that one list lacks would silently go untested.</summary>
public sealed class StageTests
{
    [Fact]
    public void The_script_and_the_workflow_run_every_stage()
    {
        var files = Directory.GetFiles(Path.Combine(SourceTree.Root, ".ci", "stages")).Select(Path.GetFileNameWithoutExtension).Order();

        Assert.Equal(files, ListIn(".ci/run", "stages=(").Order());
        Assert.Equal(files, ListIn(".github/workflows/ci.yml", "stage: [").Order());
    }

    [Fact]
    public void The_upgrade_begins_at_the_last_release_of_the_manual()
    {
        var rows = LinesOf("src/docs/reference/formats.md").Where(line => line is ['|', ' ', >= '0' and <= '9', ..]);

        Assert.Contains($"last_release={rows.Last().Split('|')[2].Trim()}", LinesOf("tests/Scripts/releases.sh"));
    }

    private static IEnumerable<string> LinesOf(string file) => File.ReadLines(Path.Combine(SourceTree.Root, file)).Select(line => line.Trim());

    private static string[] ListIn(string file, string start) =>
        LinesOf(file).Single(line => line.StartsWith(start, StringComparison.Ordinal))[start.Length..^1]
            .Split([' ', ','], StringSplitOptions.RemoveEmptyEntries);
}
