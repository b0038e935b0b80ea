namespace Membership.Source.Tests.Layers;

/// <summary>
/// Folders are layers. The files directly in a folder are one part, and each of its child folders is another one. These parts depend on one
/// another in one direction only.
/// </summary>
[Trait("Category", "Slow")]
public sealed class LayerTests
{
    private const int ExamplesMax = 10;

    private static readonly Lazy<ILookup<string, FileReference>> s_byFile = new(() => FileReferences.All.ToLookup(reference => reference.From));

    public static TheoryData<string> Projects() =>
        new(Directory.EnumerateDirectories(Path.Combine(SourceTree.Root, "src")).Select(folder => Path.GetFileName(folder)).Order());

    [Theory]
    [MemberData(nameof(Projects))]
    public void Folders_of_a_project_depend_on_one_another_in_one_direction(string project)
    {
        var folders = SourceFiles.Read(Path.Combine("src", project), "*.cs")
            .SelectMany(file => FoldersOf(file.Name["src/".Length..]))
            .Distinct()
            .Order();
        var circles = folders.Select(FindCircle).OfType<string>().ToList();
        Assert.True(circles.Count == 0, string.Join("\n\n", circles));
    }

    private static IEnumerable<string> FoldersOf(string file)
    {
        for (var end = file.LastIndexOf('/'); end > 0; end = file.LastIndexOf('/', end - 1)) yield return file[..end];
    }

    private static string? FindCircle(string folder)
    {
        var references = FileReferences.All
            .Where(reference => !IsLegacy(reference.From))
            .SelectMany(reference => ThroughLegacy(reference, visited: []))
            .Select(reference => (Reference: reference, From: PartOf(folder, reference.From), To: PartOf(folder, reference.To)))
            .Where(edge => edge.From is not null && edge.To is not null && edge.From != edge.To)
            .ToLookup(edge => (From: edge.From!, To: edge.To!), edge => edge.Reference);

        // A part that uses only parts outside of every circle is outside, too. The remaining parts form circles.
        var parts = references.SelectMany(edge => new[] { edge.Key.From, edge.Key.To }).ToHashSet();
        while (parts.FirstOrDefault(part => !references.Any(edge => edge.Key.From == part && parts.Contains(edge.Key.To))) is { } free) parts.Remove(free);
        while (parts.FirstOrDefault(part => !references.Any(edge => edge.Key.To == part && parts.Contains(edge.Key.From))) is { } free) parts.Remove(free);
        if (parts.Count == 0) return null;

        var edges = references
            .Where(edge => parts.Contains(edge.Key.From) && parts.Contains(edge.Key.To))
            .OrderBy(edge => edge.Count())
            .Select(edge => $"  {edge.Key.From} -> {edge.Key.To}: {edge.Count()} references\n    {string.Join("\n    ", edge.Take(ExamplesMax))}");
        return $"Parts of src/{folder} depend on one another in a circle:\n{string.Join('\n', edges)}";
    }

    // Legacy rules come from several layers, so whatever such a file uses counts as a dependency of its caller.
    private static IEnumerable<FileReference> ThroughLegacy(FileReference reference, HashSet<string> visited)
    {
        if (!IsLegacy(reference.To)) return [reference];
        if (!visited.Add(reference.To)) return [];
        return s_byFile.Value[reference.To].SelectMany(next => ThroughLegacy(reference with { To = next.To, Symbol = next.Symbol }, visited));
    }

    private static bool IsLegacy(string file) => file.StartsWith("Membership/Legacy/", StringComparison.Ordinal);

    private static string? PartOf(string folder, string file)
    {
        if (!file.StartsWith(folder + '/', StringComparison.Ordinal)) return null;
        var rest = file[(folder.Length + 1)..];
        var end = rest.IndexOf('/', StringComparison.Ordinal);
        return end < 0 ? "(files of the folder itself)" : rest[..end];
    }
}
