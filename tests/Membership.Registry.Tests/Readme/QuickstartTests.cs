namespace Membership.Registry.Tests.Readme;

/// <summary>The complete program in the README is the sample <c>Quickstart</c>. The sample uses the packages, so it runs after they are built.</summary>
public sealed class QuickstartTests
{
    [Fact]
    public void The_readme_shows_the_program_and_its_output()
    {
        var readme = File.ReadAllText(Path.Combine(SourceTree.Root, "README.md"));
        Assert.Contains($"```csharp\n{Read("Program.cs")}\n```", readme, StringComparison.Ordinal);
        Assert.Contains($"```\n{Read("Output.txt")}\n```", readme, StringComparison.Ordinal);
    }

    // ExampleTests runs the examples of the manual.
    [Fact]
    public void The_first_screen_of_the_readme_shows_an_example_of_the_manual()
    {
        var example = File.ReadAllText(Path.Combine(SourceTree.Root, "README.md")).Split("```")[1];
        Assert.StartsWith("csharp\n", example, StringComparison.Ordinal);
        Assert.Contains($"```{example}```", File.ReadAllText(Path.Combine(SourceTree.Root, "src", "docs", "embed", "choices.md")), StringComparison.Ordinal);
    }

    [Fact]
    public void The_sample_uses_only_the_package()
    {
        var project = Read("Quickstart.csproj");
        Assert.Contains("<PackageReference Include=\"Membership.Registry\" Version=\"$(Version)\" />", project, StringComparison.Ordinal);
        Assert.DoesNotContain("ProjectReference", project, StringComparison.Ordinal);
        Assert.DoesNotContain("Quickstart", File.ReadAllText(Path.Combine(SourceTree.Root, "Membership.sln")), StringComparison.Ordinal);
    }

    private static string Read(string file) => File.ReadAllText(Path.Combine(SourceTree.Root, "samples", "Quickstart", file)).TrimEnd('\n');
}
