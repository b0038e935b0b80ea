using Membership.Mutations;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using Membership.TestSupport.Catalogue;
using Membership.Web;

namespace Membership.Registry.Tests.Catalogue;

/// <summary>The page of one command.</summary>
internal sealed class CommandPage(CommandEntry entry, Example example)
{
    // No cluster can be held below this state version, so a page mentions only later ones.
    private const uint LowestHeldVersion = 14;

    private static readonly string[] Columns = ["Code", "HTTP", "Condition"];

    private readonly CommandDefinition _definition = CommandPages.DefinitionOf(entry);

    // The form makes a mutation with blank fields while it describes itself.
    private Mutation? Mutation => (_definition.Receive(Message.Describing(new(isRequest: true))) as MutationCommand)?.Mutation;

    public static string TableOf(IEnumerable<CommonCheck> checks) => Markdown.Table(Columns, checks.Select(CellsOf));

    public override string ToString()
    {
        string[] parts =
            [CommandPages.Origin, .. Head(), .. ExampleSection(), .. Request(), .. Rejections(), .. Effects(), .. Events(), .. Answer(), .. Calls()];
        return string.Join("\n\n", parts) + "\n";
    }

    private static string[] CellsOf(CommonCheck check) =>
        [Markdown.Codes(check.Codes.Select(code => code.ToName())), string.Join(", ", check.Codes.Select(code => code.ToHttpStatus()).Distinct()), check.When];

    private static string[] CellsOf(RejectionRow row) =>
        row.Code is { } code ? CellsOf(new CommonCheck([code], row.When)) : [RejectionRow.StepKey, "", row.When];

    private IEnumerable<string> Head()
    {
        yield return $"# `{entry.Name}`";
        yield return Markdown.Paragraph($"{_definition.Summary} {entry.Purpose}");
        yield return Markdown.Paragraph($"**Allowed for** {entry.Callers}.");
    }

    private IEnumerable<string> ExampleSection()
    {
        yield return "## Example";
        yield return example.Signer is { } node
            ? $"Node {node} sends this in a [signed envelope](../credentials.md#signed-requests):"
            : "A registry admin sends this with its [token](../credentials.md#tokens):";
        yield return Markdown.Block("json", example.Request);
        yield return "The replica responds:";
        yield return Markdown.Block("json", example.Answer);
    }

    private IEnumerable<string> Request()
    {
        var rows = FieldTable.OfRequest(entry, _definition);
        yield return "## Fields";
        yield return rows.Count == 0 ? "The command has no fields of its own." : Markdown.Table(["Field", "Type", "Required", "Meaning"], rows);
        yield return $"It also takes the [common {(Mutation is null ? "query" : "mutation")} fields](common-checks.md#fields).";
    }

    private IEnumerable<string> Rejections()
    {
        // The checks of the fields come before the common ones.
        var early = entry.Rejections.ElementAtOrDefault(1)?.Code == Code.Backbone ? 2 : 1;
        string[][] rows =
        [
            .. entry.Rejections.Take(early).Where(row => row.When != SharedRejections.BadField.When).Select(CellsOf),
            .. Mutation is null ? [] : CommonChecks.SpecificTo(entry).Select(CellsOf),
            .. entry.Rejections.Skip(early).Select(CellsOf),
        ];
        var common = $"[common checks](common-checks.md#{(Mutation is null ? "queries-and-operator-commands" : "mutations")})";
        yield return "## Rejections";
        yield return rows is [] ? $"Only the {common} apply." : $"Besides the {common}, these run in order:";
        if (rows is not []) yield return Markdown.Table(Columns, rows);

        if (Mutation?.SinceVersion() is not (> LowestHeldVersion and var version)) yield break;
        yield return $"A cluster with a [state version](../formats.md#state-versions) below {version} returns `unknown_command`.";
    }

    private IEnumerable<string> Effects() => entry.Effects.Length == 0 ? [] : [Mutation is null ? "## Behaviour" : "## Effects", entry.Effects];

    private IEnumerable<string> Events()
    {
        if (Mutation is null) yield break;
        yield return "## Events";
        if (entry.HasSteps)
        {
            yield return "The steps emit their commands' [events](../events.md) in order. All of them carry the transaction's last revision.";
        }
        else if (entry.Events.Length == 0)
        {
            yield return "The command emits no [events](../events.md) of its own.";
        }
        else
        {
            yield return "On success, the command emits these [events](../events.md) in order:";
            yield return Markdown.Table(
                ["Event", "Condition"], entry.Events.Select(row => new[] { $"`{row.Action}`{(row.Cause is null ? "" : $" (`{row.Cause}`)")}", row.When }));
        }

        if (entry.Events.Any(row => row.Cause is not null)) yield return "The value in parentheses is the [cause](common-checks.md#events).";
    }

    private IEnumerable<string> Answer()
    {
        var rows = FieldTable.OfAnswer(entry, _definition);
        yield return "## Response";
        yield return rows.Count == 0 ? "It has only `type` and `revision`." : "Besides `type` and `revision`, it has:";
        if (rows.Count > 0) yield return Markdown.Table(["Field", "Type", "Present", "Meaning"], rows);
    }

    private IEnumerable<string> Calls()
    {
        var declarations = entry.Methods.SelectMany(ClientMethod.Named).Select(method => method.Declaration);
        yield return "## C# and CLI";
        yield return Markdown.Block("csharp", string.Join("\n", declarations));
        if (Mutation is { } mutation) yield return $"The type of the mutation is `{mutation.GetType().Name}`.";
        yield return Markdown.Block("sh", string.Join('\n', CommandPages.UsagesOfTool(entry)));
    }
}
