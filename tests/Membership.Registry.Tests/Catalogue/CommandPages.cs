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

            Each command's page gives an example, its fields, its checks in order, and its effects, as of the newest state version. Send a command
            [over TCP](protocol.md), or as `POST /v1/NAME` [over HTTP](../call/http.md).

            The methods belong to `IMembership`. Those for `cluster_…`, `correct_cluster_time` and `snapshot_read` exist only on `MembershipClient`.
            Each [CLI](../call/command-line.md) command lists its options with `--help`.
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

        The replica first validates a request's [fields](#fields), and rejects the backbone where the [command's page](../commands.md) says so. It then runs
        these checks, and finally the others on that page. The first failure determines the [error code](../codes.md). A rejected command has no effect.

        ## Mutations

        {CommandPage.TableOf(CommonChecks.OfMutation())}

        ## Queries and operator commands

        {CommandPage.TableOf(CommonChecks.OfQuery())}

        ## Fields

        A request gets `invalid_argument` if a field is missing, misspelt, or has a value that is invalid for its type. The error's `field` identifies it.

        Besides the fields on its page:

        - Every mutation takes `audit_reason` and `on_behalf_of` for the [audit trail](../mutations.md#audit-annotations), and `idempotency_key` or
          `request_id` for [retries](../retries.md).
        - Every query takes the [consistency options](../queries.md#consistency): `consistency`, `max_lag_ms`, `min_revision` and `at_revision`.

        ## Full state

        The state is *full* when it has reached its [size limit](../limits.md#state-size-limit), or seven eighths of it for callers other than registry
        admins. Some commands can also use the *reserve* above the limit, and get `state_full` only when that is used up.

        ## Events

        In a command's table of events, the value in parentheses is the `cause` attribute. Deleting an invite that had already expired emits
        `invite.expired` instead of the listed event, and an already expired join key or join request has the cause `expired`.

        With `audit_reason` or `on_behalf_of`, a successful request with no other event emits `request.recorded`.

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
