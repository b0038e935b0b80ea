namespace Membership.Source.Tests;

/// <summary>The files of the repository that authors write.</summary>
internal static class SourceFiles
{
    private static readonly string[] MadeFolders = ["obj", "bin", "artifacts", ".git", "TestResults", "node_modules"];

    /// <summary>Returns the files below a folder, each with its path from the root of the repository.</summary>
    /// <param name="folder">The folder, from the root of the repository; empty for the whole repository.</param>
    /// <param name="pattern">The pattern of the file names, such as <c>*.cs</c>.</param>
    public static IEnumerable<(string Name, string Text)> Read(string folder, string pattern) =>
        from file in Directory.EnumerateFiles(Path.Combine(SourceTree.Root, folder), pattern, SearchOption.AllDirectories)
        let name = Path.GetRelativePath(SourceTree.Root, file).Replace('\\', '/')
        where !name.Split('/').Intersect(MadeFolders).Any()
        orderby name
        select (name, File.ReadAllText(file));
}
