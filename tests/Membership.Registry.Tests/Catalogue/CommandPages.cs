using System.Text;
using System.Text.RegularExpressions;
using System.Xml.Linq;
using Membership.Protocol.Commands;
using Membership.TestSupport.Catalogue;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>Makes the files that come from the catalogue: a page for each command, their index, and the lists for the client's XML documentation.</summary>
internal static partial class CommandPages
{
    /// <summary>The folder of the pages, from the root of the repository.</summary>
    public const string Folder = "src/docs/reference/commands";

    /// <summary>The first line of each file.</summary>
    public const string Origin = "<!-- Made from tests/Shared/Catalogue by ManualTableTests with MEMBERSHIP_REWRITE=1. -->";

    /// <summary>Returns the text of each file by its path from the root of the repository.</summary>
    public static async Task<Dictionary<string, string>> MakeAsync()
    {
        var examples = await ExampleStory.RunAsync();
        var files = new Dictionary<string, string>
        {
            [$"{Folder}.md"] = Index(),
            [$"{Folder}/common-checks.md"] = CommonChecksPage(),
            ["src/Membership.Client/Commands.xml"] = XmlLists(),
        };
        foreach (var entry in CommandCatalogue.All)
        {
            Assert.True(examples.TryGetValue(entry.Name, out var example), $"{entry.Name} has no example in {nameof(ExampleStory)}.");
            files[$"{Folder}/{entry.Name}.md"] = new CommandPage(entry, example).ToString();
        }

        return files;
    }

    /// <summary>Returns the row of a command in the table of commands.</summary>
    public static CommandDefinition DefinitionOf(CommandEntry entry) => AllCommands.Rows.Single(row => row.Name == entry.Name);

    private static string Index()
    {
        var page = new StringBuilder($"""
            {Origin}

            # Commands

            Each command's page gives an example, its fields, its checks in order, and its effects, as of the newest state version. A command's wire name
            is also its HTTP route.

            The methods belong to `IMembership`. Those for `cluster_…`, `correct_cluster_time` and `snapshot_read` exist only on `MembershipClient`.
            For rules that several commands share, see the [common checks](commands/common-checks.md) and the [specification](../README.md#exact-behaviour).

            """);
        foreach (var (title, entries) in CommandCatalogue.Subjects)
        {
            var rows = entries.Select(entry => new[]
            {
                $"[`{entry.Name}`](commands/{entry.Name}.md)", DefinitionOf(entry).Summary, Markdown.Codes(entry.Methods), Markdown.Codes(entry.Tool),
            });
            page.Append($"\n## {title}\n\n" + Markdown.Table(["Command", "Purpose", "Method", "CLI"], rows) + "\n");
        }

        return page.ToString();
    }

    private static string CommonChecksPage() => $"""
        {Origin}

        # Common checks

        The replica runs these checks after validating a request's fields, and before the remaining checks on the [command's page](../commands.md).
        The first failure determines the [error code](../codes.md).

        ## Mutations

        {CommandPage.TableOf(CommonChecks.OfMutation())}

        ## Queries and operator commands

        {CommandPage.TableOf(CommonChecks.OfQuery())}

        """;

    private static string XmlLists()
    {
        var commands = CommandCatalogue.All.Select(entry => new XElement(
            entry.Name, Paragraph($"Allowed for {entry.Callers}."), Paragraph($"Rejected: {string.Join(", ", RejectionsOf(entry))}.")));
        return $"{Origin}\n<commands>\n{string.Concat(commands.Select(command => $"  {command.ToString(SaveOptions.DisableFormatting)}\n"))}</commands>\n";
    }

    private static IEnumerable<string> RejectionsOf(CommandEntry entry) =>
        entry.Rejections.Select(row => row.Code is { } code ? $"`{code.ToName()}`" : RejectionRow.StepKey).Distinct();

    // Every second part is between backticks.
    private static XElement Paragraph(string markdown) =>
        new("para", markdown.Split('`').Select((part, index) => index % 2 == 0 ? (XNode)new XText(part) : new XElement("c", part)));

    /// <summary>Returns the commands of the tool with their arguments, as its page lists them.</summary>
    public static IEnumerable<string> UsagesOfTool(CommandEntry entry)
    {
        var page = File.ReadAllText(Path.Combine(SourceTree.Root, "src", "docs", "call", "command-line.md"));
        var usages = UsageRow().Matches(page).Select(row => row.Groups["usage"].Value.Replace("\\|", "|", StringComparison.Ordinal)).ToList();
        foreach (var parts in entry.Tool.Select(command => command.Split(" --")))
        {
            var usage = usages.Where(known => $"{known} ".StartsWith($"{parts[0]} ", StringComparison.Ordinal)).MinBy(known => known.Length);
            Assert.True(usage is not null, $"The entry of {entry.Name} names the command '{parts[0]}', which the tool lacks.");
            yield return string.Join(" --", parts.Skip(1).Prepend($"membership {usage}"));
        }
    }

    [GeneratedRegex(@"^\| `(?<usage>[a-z][^`]*)` \|", RegexOptions.Multiline)]
    private static partial Regex UsageRow();
}
