using System.Text.Json.Nodes;
using Membership.Protocol.Commands;
using Membership.Protocol.Requests;
using static Membership.Web.OpenApi.Schema;

namespace Membership.Web.OpenApi;

/// <summary>The named schemas of the document. Each command has a request and an answer, such as <c>JoinNetworkRequest</c> and <c>JoinNetworkAnswer</c>.</summary>
internal sealed class Components
{
    private const string InEachAnswer = "ignored_fields? endpoints? connection_id? remembered_signer? call?";

    public Components()
    {
        foreach (var (name, fields) in CommandDescriptions.Objects) Schemas[name] = ObjectOf(type: null, fields);
        Schemas["NetworkId"] = Described("network_id");
        Schemas["NetworkId"]!["example"] = 1;
        Schemas["ReplicaRole"] = new JsonObject
        {
            ["type"] = "string",
            ["description"] = "One of leader, follower, reader, standby, stopped, removed and unreachable.",
            ["example"] = "leader",
        };
        Schemas["TagsByNode"] = Map(List(Text()));
        Schemas["Success"] = Object([(FieldNames.Type, Text(), true), ("revision", Described("revision"), true)]);
        Schemas["Error"] = ObjectOf("error", $"error code reason? field? step? condition? detail? request_id? leader? oldest? index? {InEachAnswer}");
        Schemas["Signed"] = ObjectOf("signed", "payloadType payload signatures:Signature[]");
        var parsed = RequestParser.Schemas.ToDictionary();
        foreach (var command in CommandDescriptions.All)
        {
            Schemas[RequestOf(command)] = Describe(parsed[command.Name].ToJson());
            var age = Schemas[RequestOf(command)]!["properties"]!["max_lag_ms"] is null ? "" : "age_ms?";
            Schemas[AnswerOf(command)] = ObjectOf($"{command.Name}_ok", $"revision {command.Answer} {age} {InEachAnswer}");

            // A client sends next back as after, so both have one type.
            if (Schemas[AnswerOf(command)]!["properties"] is JsonObject answer && answer.ContainsKey("next"))
            {
                answer["next"] = Schemas[RequestOf(command)]!["properties"]!["after"]!.DeepClone();
                answer["next"]!["description"] = FieldDescriptions.All["next"].Meaning;
            }
        }

        var steps = CommandDescriptions.All.Where(command => TransactionReader.StepNames.Contains(command.Name)).ToList();
        Schemas["Step"] = OneOf(steps.Select(StepOf));
        Schemas["StepAnswer"] = OneOf(steps.Select(step => ObjectOf($"{step.Name}_ok", step.Answer)));
    }

    /// <summary>The schemas by name.</summary>
    public JsonObject Schemas { get; } = [];

    public static string RequestOf(CommandDescription command) => $"{TypeName(command)}Request";

    public static string AnswerOf(CommandDescription command) => $"{TypeName(command)}Answer";

    /// <summary>Returns an example with the required fields of an object, and with the optional fields that are named.</summary>
    public JsonObject ExampleOf(string component, params string?[] optional) => ExampleOf(Schemas[component]!, optional).AsObject();

    private JsonNode ExampleOf(JsonNode schema, params string?[] optional)
    {
        if (NameOf(schema) is { } component) return ExampleOf(Schemas[component]!);
        if (schema["example"] is { } example) return example.DeepClone();
        if (schema["oneOf"] is JsonArray kinds) return ExampleOf(kinds[0]!);
        if (schema["items"] is { } item) return new JsonArray(ExampleOf(item));
        if (schema["enum"] is JsonArray words) return words[0]!.DeepClone();
        var names = (schema["required"]?.AsArray().Select(name => (string?)name) ?? []).Concat(optional).OfType<string>();
        return new JsonObject(names.Select(name => KeyValuePair.Create(name, ValueOf(name, schema["properties"]![name]!))));

        JsonNode? ValueOf(string name, JsonNode field) => field["description"] is null ? ExampleOf(field) : JsonNode.Parse(FieldDescriptions.All[name].Example);
    }

    private static string TypeName(CommandDescription command) => string.Concat(command.Name.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static JsonObject ObjectOf(string? type, string fields)
    {
        var own = fields.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(field => field.TrimEnd('?').Split(':') switch
        {
            [var name, [.. var item, '[', ']']] => (name, List(Named(item)), !field.EndsWith('?')),
            [var name, var component] => (name, Named(component), !field.EndsWith('?')),
            var name => (name[0], Described(name[0]), !field.EndsWith('?')),
        });
        return Object(type is null ? own : own.Prepend((FieldNames.Type, Word(type), true)));
    }

    // OpenAPI 3.0 allows nothing beside a reference.
    private static JsonObject Described(string name)
    {
        var schema = FieldDescriptions.All[name].Type.DeepClone().AsObject();
        if (NameOf(schema) is null) schema["description"] = FieldDescriptions.All[name].Meaning;
        return schema;
    }

    // Adds the parts that a parser cannot report: the meanings, and the contents of documents and steps.
    private static JsonObject Describe(JsonObject request)
    {
        foreach (var (name, field) in request["properties"]!.AsObject())
        {
            field!["description"] = FieldDescriptions.All[name].Meaning;
            if (name is FieldNames.Rules or FieldNames.ExprPolicy) field["oneOf"]![0] = FieldDescriptions.All[name].Type.DeepClone();
            if (name is FieldNames.Steps) field["items"] = Named("Step");
        }

        return request;
    }

    // A step has the fields of its command. In place of an id, it can name the earlier step that creates the node or the network.
    private JsonObject StepOf(CommandDescription command)
    {
        var request = Schemas[RequestOf(command)]!;
        var required = request["required"]?.AsArray().Select(name => (string?)name).ToList() ?? [];
        var fields =
            from field in request["properties"]!.AsObject()
            where !TransactionReader.RequestFieldNames.Contains(field.Key) && field.Key is not (FieldNames.Settled or FieldNames.IssuedAt)
            let schema = field.Value.DeepClone().AsObject()
            let isId = field.Key == FieldNames.NetworkId || TransactionReader.IsNodeField(field.Key)
            select (field.Key, isId ? OneOf(schema, Named("EarlierStep")) : schema, required.Contains(field.Key));
        return Object(fields.Prepend((FieldNames.Type, Word(command.Name), true)));
    }
}
