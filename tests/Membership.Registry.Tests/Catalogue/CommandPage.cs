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
    private readonly CommandDefinition _definition = CommandPages.DefinitionOf(entry);

    // The form makes a mutation with blank fields while it describes itself.
    private Mutation? Mutation => (_definition.Receive(Message.Describing(new(isRequest: true))) as MutationCommand)?.Mutation;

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
        yield return "The replica answers:";
        yield return Markdown.Block("json", example.Answer);
    }

    private IEnumerable<string> Request()
    {
        var rows = FieldTable.OfRequest(entry, _definition);
        yield return "## Fields";
        yield return rows.Count == 0 ? "The command has no fields of its own." : Markdown.Table(["Field", "Type", "Required", "Meaning"], rows);
        yield return Markdown.Paragraph(Mutation is null
            ? "Like every query, it also takes the [options for consistency](../queries.md#consistency): "
                + "`consistency`, `max_lag_ms`, `min_revision` and `at_revision`."
            : "Like every mutation, it also takes `audit_reason` and `on_behalf_of` for the [audit trail](../mutations.md#audit-annotations), "
                + "and `idempotency_key` or `request_id` for [retries](../retries.md).");
    }

    private IEnumerable<string> Rejections()
    {
        var own = entry.Rejections.Select((row, index) => row.Code is { } code
            ? [$"{index + 1}", $"`{code.ToName()}`", StatusOf([code]), row.When]
            : new[] { $"{index + 1}", RejectionRow.StepKey, "", row.When });
        yield return "## Rejections";
        yield return "The checks are made in this order. The first one that fails gives the [code](../codes.md), and a rejected command has no effect.";
        yield return Markdown.Table(["", "Code", "HTTP", "Condition"], own);

        var common = Mutation is null ? CommonChecks.OfQuery() : CommonChecks.OfMutation(entry);
        var checksOfFields = entry.Rejections.ElementAtOrDefault(1)?.Code == Code.Backbone ? "checks 1 and 2" : "check 1";
        yield return "### Common checks";
        yield return $"The replica makes these checks for every {(Mutation is null ? "such request" : "mutation")}, after {checksOfFields}:";
        yield return Markdown.Table(
            ["Code", "HTTP", "Condition"],
            common.Select(check => new[] { Markdown.Codes(check.Codes.Select(code => code.ToName())), StatusOf(check.Codes), check.When }));
        if (Mutation?.SinceVersion() is not (> 1 and var version)) yield break;
        yield return $"A cluster with a [state version](../earlier-versions.md) below {version} answers `unknown_command`.";
    }

    private IEnumerable<string> Effects() => entry.Effects.Length == 0 ? [] : [Mutation is null ? "## Behaviour" : "## Effects", entry.Effects];

    private IEnumerable<string> Events()
    {
        if (Mutation is null) yield break;
        yield return "## Events";
        if (entry.HasSteps)
        {
            yield return "The steps yield the [events](../events.md) of their commands, in order. All these events have the last revision.";
        }
        else if (entry.Events.Length == 0)
        {
            yield return "The command yields no [event](../events.md) of its own.";
        }
        else
        {
            yield return "A success yields these [events](../events.md), in this order:";
            yield return Markdown.Table(
                ["Event", "Condition"], entry.Events.Select(row => new[] { $"`{row.Action}`{(row.Cause is null ? "" : $" (`{row.Cause}`)")}", row.When }));
        }

        if (entry.Events.Any(row => row.Cause is not null)) yield return Markdown.Paragraph(
            "The word in parentheses is the attribute `cause`. A removed invite that had expired yields `invite.expired` instead, and such a join key or "
            + "join request has the cause `expired`.");
        if (entry.MayYieldNoEvent) yield return "A success without any event yields `request.recorded` if the request has `audit_reason` or `on_behalf_of`.";
    }

    private IEnumerable<string> Answer()
    {
        var rows = FieldTable.OfAnswer(entry, _definition);
        var frame = $"A successful answer has the `type` `{_definition.AnswerType}` and the `revision` of the state";
        yield return "## Answer";
        yield return rows.Count == 0 ? $"{frame}." : $"{frame}, and these fields:";
        if (rows.Count > 0) yield return Markdown.Table(["Field", "Type", "Present", "Meaning"], rows);
    }

    private IEnumerable<string> Calls()
    {
        var declarations = entry.Methods.SelectMany(ClientMethod.Named).Select(method => method.Declaration);
        yield return "## C# and the tool";
        yield return Markdown.Block("csharp", string.Join("\n", declarations));
        if (Mutation is { } mutation) yield return $"The type of the mutation is `{mutation.GetType().Name}`.";
        yield return "The [tool](../../call/command-line.md) shows its options with `--help`:";
        yield return Markdown.Block("sh", string.Join('\n', CommandPages.UsagesOfTool(entry)));
    }
}
