namespace Membership.Source.Tests;

/// <summary>Checks rules for source files that the compiler and the analyzers do not check.</summary>
public sealed class SourceTreeTests
{
    private const int LineLengthMax = 200;

    private static readonly string[] Folders = ["src", "tests", "samples"];

    [Fact]
    public void Files_have_clean_line_endings_and_short_lines()
    {
        var faults = new List<string>();
        foreach (var (name, text) in Files())
        {
            if (!text.EndsWith('\n') || text.EndsWith("\n\n", StringComparison.Ordinal)) faults.Add($"{name}: ends with one line feed");
            var lines = text.Split('\n');
            for (var i = 0; i < lines.Length; i++)
            {
                if (lines[i].AsSpan().ContainsAny('\t', '\r')) faults.Add($"{name}:{i + 1}: a tab or carriage return");
                if (lines[i].EndsWith(' ')) faults.Add($"{name}:{i + 1}: blanks at the end");
                if (lines[i].Length > LineLengthMax) faults.Add($"{name}:{i + 1}: longer than {LineLengthMax}");
            }
        }

        Assert.True(faults.Count == 0, string.Join('\n', faults));
    }

    private static IEnumerable<(string Name, string Text)> Files() =>
        from folder in Folders
        let path = Path.Combine(SourceTree.Root, folder)
        where Directory.Exists(path)
        from file in Directory.EnumerateFiles(path, "*.cs", SearchOption.AllDirectories)
        let name = Path.GetRelativePath(SourceTree.Root, file)
        where !name.Split(Path.DirectorySeparatorChar).Any(part => part is "obj" or "bin")
        select (name, File.ReadAllText(file));
}
