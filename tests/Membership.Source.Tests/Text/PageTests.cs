using System.Text.RegularExpressions;

namespace Membership.Source.Tests.Text;

/// <summary>Pages point to what exists.</summary>
public sealed partial class PageTests
{
    [Fact]
    public void Links_lead_to_files_and_headings()
    {
        var broken =
            from page in SourceFiles.Read("", "*.md")
            from Match link in Link().Matches(page.Text)
            let target = link.Groups["target"].Value
            where !target.Contains("://", StringComparison.Ordinal) && !IsThere(page.Name, page.Text, target)
            select $"{page.Name}: {target}";
        Assert.Empty(broken);
    }

    [Fact]
    public void The_readme_of_a_package_has_only_links_that_packing_makes_absolute()
    {
        var readmes = SourceFiles.Read("src", "README.md").Where(page => page.Name.StartsWith("src/Membership", StringComparison.Ordinal)).ToList();
        Assert.NotEmpty(readmes);
        Assert.All(readmes, page =>
        {
            Assert.All(Link().Matches(page.Text), link => Assert.Matches(@"^\.\./docs/|://", link.Groups["target"].Value));
            Assert.DoesNotContain(Code().Matches(page.Text).Select(match => match.Groups["code"].Value), code => SourcePath().IsMatch(code) && !Exists(code));
        });
    }

    [Fact]
    public void The_index_has_every_page_of_the_manual()
    {
        const string Manual = "src/docs/";
        var index = File.ReadAllText(Path.Combine(SourceTree.Root, Manual, "README.md"));
        var pages = SourceFiles.Read(Manual, "*.md").Select(page => page.Name[Manual.Length..]).Where(page => page != "README.md");

        // The pages of the commands have their own index, which is made together with them.
        pages = pages.Where(page => !page.StartsWith("reference/commands/", StringComparison.Ordinal));
        Assert.All(pages, page => Assert.Contains($"]({page})", index, StringComparison.Ordinal));
    }

    private static bool Exists(string path) => Path.Exists(Path.Combine(SourceTree.Root, path));

    private static bool IsThere(string page, string text, string target)
    {
        var parts = target.Split('#');
        var file = parts[0].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        if (!Exists(file)) return false;
        if (parts.Length == 1) return true;
        var headings = Heading().Matches(parts[0].Length == 0 ? text : File.ReadAllText(Path.Combine(SourceTree.Root, file)));
        return headings.Any(heading => AnchorOf(heading.Groups["text"].Value) == parts[1]);
    }

    // As GitHub makes them.
    private static string AnchorOf(string heading) => NotInAnchors().Replace(heading.Trim().ToLowerInvariant(), "").Replace(' ', '-');

    [GeneratedRegex(@"\]\((?<target>[^)\s]+)\)")]
    private static partial Regex Link();

    [GeneratedRegex(@"^#+ (?<text>.*)$", RegexOptions.Multiline)]
    private static partial Regex Heading();

    [GeneratedRegex(@"[^\w\- ]")]
    private static partial Regex NotInAnchors();

    [GeneratedRegex("`(?<code>[^`\n]+)`")]
    private static partial Regex Code();

    [GeneratedRegex("^(src|tests|samples)/")]
    private static partial Regex SourcePath();
}
