using System.Text.RegularExpressions;
using Membership.Simulator;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Membership.Source.Tests.Text;

/// <summary>A filter that matches no test runs nothing, and succeeds. So each test that a page cites must exist under that name.</summary>
public sealed partial class CitedTestTests
{
    private static readonly List<(string File, string FullName)> Tests = [.. FindTests()];

    // The changelog also describes tests of former releases.
    private static IEnumerable<(string Name, string Text)> Pages =>
        SourceFiles.Read("", "*.md").Where(page => !page.Name.Contains("changelog", StringComparison.OrdinalIgnoreCase));

    [Fact]
    public void Each_cited_name_selects_a_test() => Assert.Empty(
        from page in Pages
        from name in CitedIn(page.Text)
        where !Tests.Exists(test => test.FullName.Contains($".{name}", StringComparison.Ordinal))
        select $"{page.Name}: {name}");

    [Fact]
    public void Each_command_selects_a_test_of_its_project() => Assert.Empty(
        from page in Pages
        from Match command in Command().Matches(page.Text)
        let inProject = Tests.Where(test => test.File.StartsWith(command.Groups["project"].Value, StringComparison.Ordinal))
        where !inProject.Any(test => test.FullName.Contains(command.Groups["name"].Value, StringComparison.Ordinal))
        select $"{page.Name}: {command.Value}");

    [Fact]
    public void Each_class_of_schedules_has_a_test_of_its_name() => Assert.Empty(
        from file in SourceFiles.Read("tests/Programs/Membership.Simulator", "*Schedules.cs")
        let name = Path.GetFileNameWithoutExtension(file.Name)
        where !Tests.Exists(test => test.FullName.EndsWith($".ScheduleTests.{name}", StringComparison.Ordinal))
        select name);

    [Fact]
    public void Each_class_of_schedules_on_the_page_about_consensus_must_find_a_planted_fault()
    {
        var page = File.ReadAllText(Path.Combine(SourceTree.Root, "src/docs/internals/consensus.md"));
        var cited = CitedIn(page).Where(name => name.EndsWith("Schedules", StringComparison.Ordinal)).ToList();

        Assert.NotEmpty(cited);
        Assert.Empty(cited.Except(PlantedFault.ByFinder.Keys));
    }

    private static IEnumerable<string> CitedIn(string page) => Citation().Matches(page).Select(match => match.Groups["name"].Value);

    private static IEnumerable<(string File, string FullName)> FindTests() =>
        from file in SourceFiles.Read("tests", "*.cs").Concat(SourceFiles.Read("samples", "*.cs"))
        from method in CSharpSyntaxTree.ParseText(file.Text).GetRoot().DescendantNodes().OfType<MethodDeclarationSyntax>()
        where method.AttributeLists.SelectMany(list => list.Attributes).Any(attribute => TestAttribute().IsMatch($"{attribute.Name}"))
        let space = method.FirstAncestorOrSelf<BaseNamespaceDeclarationSyntax>()?.Name
        let type = method.FirstAncestorOrSelf<TypeDeclarationSyntax>()!.Identifier
        select (file.Name, $"{space}.{type}.{method.Identifier}");

    // A class of tests, possibly with a method, or a method alone.
    [GeneratedRegex(@"`(?<name>[A-Z]\w+(Tests|Schedules|Properties)(\.[A-Z]\w+)?|[A-Z][a-z]*(_[a-z0-9]+)+)`")]
    private static partial Regex Citation();

    [GeneratedRegex(@"dotnet test (?<project>(tests|samples)/\S+)?[^`\n]*--filter ['""]?(FullyQualifiedName~)?(?!NAME|Category)(?<name>[\w.]+)")]
    private static partial Regex Command();

    [GeneratedRegex("Fact|Theory|Property")]
    private static partial Regex TestAttribute();
}
