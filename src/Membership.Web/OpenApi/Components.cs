using System.Text.Json.Nodes;
using Membership.Protocol.Commands;
using Membership.Protocol.Forms;
using Membership.Protocol.Requests;
using static Membership.Protocol.Forms.Schemas;

namespace Membership.Web.OpenApi;

/// <summary>
/// The named schemas of the document. Each command has a request and an answer, such as <c>JoinNetworkRequest</c> and <c>JoinNetworkAnswer</c>. A command that
/// can be a step also has <c>JoinNetworkStep</c> and <c>JoinNetworkStepAnswer</c>.
/// </summary>
internal sealed class Components
{
    private static readonly string[] LinkFields = [Field.NetworkId.Name, Field.NodeId.Name, Field.Target.Name, Field.InviterId.Name, Field.NewOwnerId.Name];

    private readonly SchemaCatalog _catalog = new();

    public Components()
    {
        AddSharedParts();
        foreach (var command in AllCommands.Rows)
        {
            var request = Schemas[RequestOf(command)] = RequestParser.SchemaOf(command, _catalog).ToJson();
            var fields = WithAnswer(Typed(command.AnswerType).Add(Field.Revision, isRequired: true), command);
            if (command is QueryDefinition) fields.Add(Field.AgeMs, isRequired: false);
            var answer = Schemas[AnswerOf(command)] = WithFrame(fields);

            // A client sends next back as after, so both have one type.
            if (!answer["properties"]!.AsObject().ContainsKey(Field.Next.Name)) continue;
            answer["properties"]![Field.Next.Name] = request["properties"]![Field.After.Name]!.DeepClone();
            answer["properties"]![Field.Next.Name]!["description"] = Field.Next.Meaning;
        }

        var steps = AllCommands.Rows.Where(command => command is MutationDefinition { IsStep: true }).ToList();
        AddUnion(TransactionCommands.Step, steps.Select(step => (step.Name, TypeName(step), StepOf(step))));
        AddUnion(TransactionCommands.StepAnswer, steps.Select(step => (step.AnswerType, TypeName(step), WithAnswer(Typed(step.AnswerType), step).ToJson())));
    }

    /// <summary>The schemas by name.</summary>
    public JsonObject Schemas => _catalog.Named;

    public static string RequestOf(CommandDefinition command) => $"{TypeName(command)}Request";

    public static string AnswerOf(CommandDefinition command) => $"{TypeName(command)}Answer";

    /// <summary>Returns an example with the required fields of an object, and with the optional fields that are named.</summary>
    public JsonObject ExampleOf(string component, params string?[] optional) => ExampleOf(Schemas[component]!, optional).AsObject();

    /// <summary>Lets each kind of step inherit from its union, for generators that take only the first schema of <c>oneOf</c>. Make the examples first.</summary>
    public JsonObject WithInheritance()
    {
        foreach (var name in new[] { TransactionCommands.Step.Name!, TransactionCommands.StepAnswer.Name! })
        {
            var (union, parent) = (Schemas[name]!, Plain().Add(Field.Type, isRequired: true).ToJson());
            parent["discriminator"] = union["discriminator"]!.DeepClone();
            Schemas[name] = parent;
            foreach (var kind in union["oneOf"]!.AsArray().Select(kind => NameOf(kind!)!))
            {
                var own = Schemas[kind]!.DeepClone().AsObject();
                own["properties"]!.AsObject().Remove(Field.Type.Name);
                if (own["required"]!.AsArray() is var required && required.RemoveAll(field => (string?)field == Field.Type.Name) > 0 && required.Count == 0) own.Remove("required");
                Schemas[kind] = new JsonObject { ["allOf"] = new JsonArray(Named(name), own) };
            }
        }

        return Schemas;
    }

    private static string TypeName(CommandDefinition command) => string.Concat(command.Name.Split('_').Select(word => char.ToUpperInvariant(word[0]) + word[1..]));

    private static MessageSchema WithAnswer(MessageSchema schema, CommandDefinition command)
    {
        command.ReceiveAnswer(Message.Describing(schema));
        return schema;
    }

    // Each answer can have these fields.
    private static JsonObject WithFrame(MessageSchema schema) => schema
        .Add(Field.EndPoints, false).Add(Field.ConnectionId, false).Add(Field.RememberedSigner, false).Add(Field.Call, false).ToJson();

    private JsonNode ExampleOf(JsonNode schema, params string?[] optional)
    {
        if (NameOf(schema) is { } component) return ExampleOf(Schemas[component]!);
        if (schema["enum"] is JsonArray { Count: 1 } only) return only[0]!.DeepClone();
        if ((string?)schema["description"] is { } meaning && _catalog.Examples.TryGetValue(meaning, out var example)) return JsonNode.Parse(example)!;
        if (schema["oneOf"] is JsonArray kinds) return ExampleOf(kinds[0]!);
        if (schema["items"] is { } item) return new JsonArray(ExampleOf(item));
        var names = (schema["required"]?.AsArray().Select(name => (string?)name) ?? []).Concat(optional).OfType<string>();
        return new JsonObject(names.Select(name => KeyValuePair.Create(name, (JsonNode?)ExampleOf(schema["properties"]![name]!))));
    }

    private MessageSchema Plain() => new(isRequest: false, _catalog);

    private MessageSchema Typed(string type) => Plain().Add(new NamedField(Field.Type.Name, "The kind of this object."), Word(type), isRequired: true);

    // No command declares these objects.
    private void AddSharedParts()
    {
        Schemas["Rules"] = Plain()
            .Add(Field.Links, true).Add(Field.Cycle, true).Add(Field.Prune, false).Add(Field.Fill, false).Add(Field.PruneBy, false).Add(Field.FillHow, false)
            .Add(Field.Grace, false).ToJson();
        Schemas[TagsByNodeType.Name] = Map(List(Text()));
        Schemas["NetworkId"] = Number();
        Schemas["ReplicaRole"] = Text();
        Schemas["EarlierStep"] = Plain().Add(Field.Step, true).ToJson();
        Schemas["Success"] = Plain().Add(Field.Type, true).Add(Field.Revision, true).ToJson();
        Schemas["Error"] = WithFrame(Typed("error")
            .Add(Field.Error, true).Add(Field.Code, true).Add(Field.Reason, false).Add(Field.InvalidField, false).Add(Field.Step, false).Add(Field.Condition, false)
            .Add(Field.Detail, false).Add(Field.RequestId, false).Add(Field.Leader, false).Add(Field.Oldest, false).Add(Field.Index, false)
            .Add(Field.RetryAfterMs, false).Add(Field.ExpiresAt, false));
        Schemas["Signature"] = Plain().Add(Field.SignatureKeyId, true).Add(Field.Sig, true).ToJson();
        Schemas["Signed"] = Typed("signed")
            .Add(Field.PayloadType, Field.PayloadType.Type.Describe(isRequest: true), true).Add(Field.Payload, true).Add(Field.Signatures, List(Named("Signature")), true).ToJson();
        Schemas["Claims"] = Plain()
            .Add(Field.Signer, true).Add(Field.Cluster, true).Add(Field.IssuedAt, true).Add(Field.RequestId, false).Add(Field.IdempotencyKey, false)
            .Add(Field.Settled, false).ToJson();
    }

    // Generators of clients need a name for each kind, and the field that tells the kinds apart.
    private void AddUnion(Shape union, IEnumerable<(string Type, string Prefix, JsonObject Schema)> kinds)
    {
        var (references, mapping) = (new List<JsonNode>(), new JsonObject());
        foreach (var (type, prefix, schema) in kinds)
        {
            Schemas[prefix + union.Name] = schema;
            references.Add(Named(prefix + union.Name));
            mapping[type] = (string?)references[^1]["$ref"];
        }

        Schemas[union.Name!] = OneOf(references);
        Schemas[union.Name!]!["discriminator"] = new JsonObject { ["propertyName"] = Field.Type.Name, ["mapping"] = mapping };
    }

    // A step has the fields of its command. In place of an id, it can name the earlier step that creates the node or the network.
    private JsonObject StepOf(CommandDefinition command)
    {
        var fields = new MessageSchema(isRequest: true, _catalog).Add(new NamedField(Field.Type.Name, "The kind of this object."), Word(command.Name), isRequired: true);
        command.Receive(Message.Describing(fields));
        var step = fields.ToJson();
        var properties = step["properties"]!.AsObject();
        properties.Remove(Field.AuditReason.Name);
        properties.Remove(Field.OnBehalfOf.Name);
        foreach (var name in LinkFields.Where(properties.ContainsKey)) properties[name] = OneOf(properties[name]!.DeepClone(), Named("EarlierStep"));
        return step;
    }
}
