using Membership.Protocol.Commands;
using Membership.TestSupport.Catalogue;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>The catalogue agrees with the table of commands, with the client, and with the tests that it names.</summary>
public sealed class CatalogueTests
{
    [Fact]
    public void Each_command_has_one_entry() => Assert.Equal(
        AllCommands.Rows.Select(row => row.Name).Order(StringComparer.Ordinal), CommandCatalogue.All.Select(entry => entry.Name).Order(StringComparer.Ordinal));

    [Fact]
    public void Each_method_includes_the_lists_of_its_command() => Assert.Empty(
        from entry in CommandCatalogue.All
        from method in entry.Methods.SelectMany(ClientMethod.Named)
        let tag = $"""<include file="Commands.xml" path="commands/{entry.Name}/*"/>"""
        where !method.Comment.Contains(tag, StringComparison.Ordinal)
        select $"{method.Name} lacks {tag}");

    [Fact]
    public void No_method_has_a_handwritten_list_of_rejections() =>
        Assert.Empty(ClientMethod.All.Where(method => method.Comment.Contains("Rejected:", StringComparison.Ordinal)).Select(method => method.Name));

    [Fact]
    public void A_test_that_an_entry_names_has_the_code()
    {
        var projects = Directory.GetDirectories(Path.Combine(SourceTree.Root, "tests"), "*.Tests");
        var files = projects.SelectMany(project => Directory.GetFiles(project, "*Tests.cs", SearchOption.AllDirectories))
            .ToLookup(file => Path.GetFileNameWithoutExtension(file));
        Assert.Empty(
            from entry in CommandCatalogue.All
            from row in entry.Rejections
            where row.ShownBy is { } test && !files[test].Any(file => Names(File.ReadAllText(file), row.Code!.Value))
            select $"{entry.Name}: {row.ShownBy} does not show {row.Key}");

        static bool Names(string source, Code code) =>
            source.Contains($"Code.{code}", StringComparison.Ordinal) || source.Contains(code.ToName(), StringComparison.Ordinal);
    }
}
