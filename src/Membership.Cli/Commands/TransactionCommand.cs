using System.CommandLine;
using System.Text;
using System.Text.Json;
using Membership.Cli.Connections;
using Membership.Cli.Errors;
using Membership.Cli.Infrastructure;
using Membership.Cli.Output;
using Membership.Client;
using Membership.Protocol.Answers;
using Membership.Protocol.Commands;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;

namespace Membership.Cli.Commands;

/// <summary><c>membership transaction run</c></summary>
internal static class TransactionCommand
{
    private const string Example = """{"steps":[{"type":"join_network","node_id":5,"network_id":1}]}""";

    private static readonly Argument<string> File = new("FILE") { Description = $"a JSON file with steps and optional conditions, such as {Example}; - for stdin" };

    public static ToolCommand Create() => new ChangeCommand("transaction run", "Applies all steps in a file atomically.", [File], RunAsync);

    private static async Task RunAsync(CommandContext context, RegistryConnection registry)
    {
        var file = new JsonFile(context.Get(File));
        var fields = Read(file);
        var input = new TransactionInput([], []) { StepsJson = fields[FieldNames.Steps].Raw, ConditionsJson = fields[FieldNames.Conditions] is { IsAbsent: false } some ? some.Raw : default };
        try
        {
            var change = TransactionCommands.RunTransaction.With(input).Select(answer => Encoding.UTF8.GetString(answer.Json.Raw.Span));
            await context.ShowAsync(registry.Client.MutateAsync(change, context.Cancel), steps => new() { { "steps", RawJson.Of(steps) } });
        }
        catch (MembershipRequestException e) when (FindCulprit(fields, e.Step, e.Condition) is { } culprit)
        {
            throw RegistryErrors.Of(e, registry.EndPoints, file.PlaceOf(culprit));
        }
        catch (ArgumentException)
        {
            throw file.Wrong(file.Root, "the request would be longer than 4 MiB");
        }
    }

    // The parser of the replicas checks the file, so that a mistake is reported with its line before anything is sent.
    private static JsonObject Read(JsonFile file)
    {
        var fields = file.ObjectOf(file.Root, keys: null, Example);
        var keys = Enumerable.Range(0, fields.Count).Select(place => Encoding.UTF8.GetString(fields.KeyAt(place)));
        if (keys.FirstOrDefault(key => key is not (FieldNames.Steps or FieldNames.Conditions)) is { } unknown)
            throw file.Wrong(fields, new(unknown, "is unknown: the fields are steps and conditions"));
        if (fields[FieldNames.Steps].IsAbsent) throw file.Wrong(file.Root, $"the steps are missing, as in {Example}");

        byte[] request = [.. "{\"type\":\"run_transaction\","u8, .. file.Root.Raw.Span[1..]];
        if (new RequestParser().Strict.TryParse(request, out _, out var fault)) return fields;

        var problem = fault.Code == Code.UnknownCommand ? "type must name a change, such as join_network"
            : fault.Field is null ? fault.Code.ToText()
            : ErrorAnswer.From(fault).Detail ?? $"{fault.Field} is missing or invalid";
        throw file.Wrong(FindCulprit(fields, fault.Step, fault.Condition) ?? file.Root, problem);
    }

    private static JsonValue? FindCulprit(JsonObject fields, int? step, int? condition)
    {
        if ((step ?? condition) is not { } index || fields[step is null ? FieldNames.Conditions : FieldNames.Steps] is not { Token: JsonTokenType.StartArray } list)
            return null;

        var items = new JsonArray(list);
        while (items.TryRead(out var item))
        {
            if (index-- == 0) return item;
        }

        return null;
    }
}
