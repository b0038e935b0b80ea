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
    private const uint LowestHeldVersion = 13;

    private readonly CommandDefinition _definition = CommandPages.DefinitionOf(entry);

    // The form makes a mutation with blank fields while it describes itself.
    private Mutation? Mutation => (_definition.Receive(Message.Describing(new(isRequest: true))) as MutationCommand)?.Mutation;

    public static string TableOf(IEnumerable<CommonCheck> checks) => Markdown.Table(
        ["Code", "HTTP", "Condition"],
        checks.Select(check => new[] { Markdown.Codes(check.Codes.Select(code => code.ToName())), StatusOf(check.Codes), check.When }));

    public override string ToString()
    {
        string[] parts =
            [CommandPages.Origin, .. Head(), .. ExampleSection(), .. Request(), .. Rejections(), .. Effects(), .. Events(), .. Answer(), .. Calls()];
        return string.Join("\n\n", parts) + "\n";
    }

    private static string StatusOf(IEnumerable<Code> codes) => string.Join(", ", codes.Select(code => code.ToHttpStatus()).Distinct());

    private IEnumerable<string> Head()
    {
        yield return $"# `{entry.Name}`";
        yield return Markdown.Paragraph($"{_definition.Summary} {entry.Purpose}");
        yield return Markdown.Paragraph($"**Allowed for** {entry.Callers}.");
    }

    private IEnumerable<string> ExampleSection()
    {
        yield return "## Example";
        yield return Markdown.Paragraph(example.Signer is { } node
            ? $"Node {node} sends this request in a [signed envelope](../credentials.md), over TCP or as `POST /v1/{entry.Name}`. The envelope's payload "
                + "also has `signer`, `cluster`, `request_id` and `issued_at`."
            : $"A registry admin sends this request with its [token](../credentials.md), over TCP or as `POST /v1/{entry.Name}`:");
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
        var own = entry.Rejections.Select((row, index) => row.Code is { } code
            ? [$"{index + 1}", $"`{code.ToName()}`", StatusOf([code]), row.When]
            : new[] { $"{index + 1}", RejectionRow.StepKey, "", row.When });
        yield return "## Rejections";
        yield return Markdown.Table(["", "Code", "HTTP", "Condition"], own);

        var section = Mutation is null ? "queries-and-operator-commands" : "mutations";
        var lastCheckOfFields = entry.Rejections.ElementAtOrDefault(1)?.Code == Code.Backbone ? 2 : 1;
        var order = $"The checks run in this order, with the [common checks](common-checks.md#{section}) after check {lastCheckOfFields}.";
        List<CommonCheck> specific = Mutation is null ? [] : [.. CommonChecks.SpecificTo(entry)];
        yield return specific.Count == 0 ? order : $"{order} Those include:";
        if (specific.Count > 0) yield return TableOf(specific);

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
        if (entry.MayYieldNoEvent) yield return "A request with no other event can emit [`request.recorded`](common-checks.md#events).";
    }

    private IEnumerable<string> Answer()
    {
        var rows = FieldTable.OfAnswer(entry, _definition);
        var frame = $"A successful response has the `type` `{_definition.AnswerType}` and the state's `revision`";
        yield return "## Response";
        yield return rows.Count == 0 ? $"{frame}." : $"{frame}, and these fields:";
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
