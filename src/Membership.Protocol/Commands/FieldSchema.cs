using System.Collections.Immutable;
using Membership.Protocol.Json;
using Membership.Protocol.Requests;
using JsonArray = System.Text.Json.Nodes.JsonArray;
using JsonNode = System.Text.Json.Nodes.JsonNode;
using JsonObject = System.Text.Json.Nodes.JsonObject;

namespace Membership.Protocol.Commands;

/// <summary>
/// Describes the fields of a command as a JSON schema, in the dialect of OpenAPI 3.0. The parser of the command reads the fields from this object instead of a
/// request. The object records the name and type of each field, so the schema always matches the parser.
/// </summary>
/// <remarks>
/// Parsers read an optional field only if <see cref="IsAbsent"/> returns false. In this class, the method always returns false, so that parsers read every
/// field.
/// </remarks>
internal sealed class FieldSchema() : RequestFields(Nothing)
{
    // The text that this object returns for every field. It is not empty, because some parsers ignore an empty text.
    private const string AnyText = "0";

    private static readonly Json.JsonObject Nothing = Json.JsonObject.TryParse("{}"u8.ToArray(), out var empty) ? empty : throw new InvalidOperationException();

    private readonly OrderedDictionary<string, (bool IsRequired, List<JsonObject> Kinds)> _fields = new(StringComparer.Ordinal);

    /// <summary>The names of the fields.</summary>
    public IEnumerable<string> Names => _fields.Keys;

    /// <summary>Returns the schema.</summary>
    public JsonObject ToJson()
    {
        var schema = new JsonObject { ["type"] = "object" };
        var required = new JsonArray([.. _fields.Where(field => field.Value.IsRequired).Select(field => (JsonNode)field.Key)]);
        if (required.Count > 0) schema["required"] = required;
        schema["properties"] = new JsonObject(_fields.Select(field => KeyValuePair.Create(field.Key, (JsonNode?)SchemaOf(field.Value.Kinds))));
        return schema;
    }

    // This object returns 0 for every number. When a parser refuses 0, the schema has a minimum of 1.
    public override void Refuse(string name)
    {
        if (_fields.TryGetValue(name, out var field) && field.Kinds is [.., { } last] && last.ContainsKey("minimum")) last["minimum"] = 1;
    }

    public override bool IsAbsent(string name)
    {
        _fields.TryAdd(name, (false, []));
        return false;
    }

    public override bool Has(string name)
    {
        _fields.TryAdd(name, (true, []));
        return true;
    }

    public override JsonValue Document(string name)
    {
        IsAbsent(name);
        Add(name, new() { ["type"] = "object" });
        Add(name, new() { ["type"] = "string" });
        return default;
    }

    public override ReadOnlyMemory<byte>? AnyValue(string name)
    {
        IsAbsent(name);
        Add(name, new() { ["description"] = "Any JSON value." });
        return null;
    }

    public override void ForEachObject(string name, int max, Action<RequestFields> describe, Func<Json.JsonObject, RequestFault?> read)
    {
        var item = new FieldSchema();
        describe(item);
        var schema = item.ToJson();
        schema["additionalProperties"] = true;
        Add(name, new() { ["type"] = "array", ["items"] = schema, ["maxItems"] = max });
    }

    public override NodeId? FirstNode(string name, string otherwise)
    {
        OptionalAnyNode(name);
        return OptionalAnyNode(otherwise);
    }

    public override ulong Number(string name, ulong max)
    {
        Add(name, NumberUpTo(max));
        return 0;
    }

    public override string Text(string name)
    {
        Add(name, new() { ["type"] = "string" });
        return AnyText;
    }

    public override string? TextAmongNumbers(string name)
    {
        IsAbsent(name);
        Text(name);
        return null;
    }

    public override int Word(string name, params ReadOnlySpan<string> words)
    {
        Add(name, new() { ["type"] = "string", ["enum"] = new JsonArray([.. words.ToArray().Select(word => (JsonNode)word)]) });
        return 0;
    }

    public override JoinRule Rule()
    {
        Word(FieldNames.JoinRule, [.. Enum.GetValues<JoinRule>().Select(rule => rule.ToText())]);
        return default;
    }

    public override bool Flag(string name)
    {
        Add(name, new() { ["type"] = "boolean" });
        return false;
    }

    public override ImmutableArray<string> Texts(string name, int keptMax = int.MaxValue) => List<string>(name, new() { ["type"] = "string" });

    public override ImmutableArray<uint> Numbers(string name, int keptMax) => List<uint>(name, NumberUpTo(uint.MaxValue));

    public override ImmutableArray<T> Objects<T>(string name, KnownKeys keys, Func<RequestFields, T> read)
    {
        var item = new FieldSchema();
        read(item);
        return List<T>(name, item.ToJson());
    }

    private static JsonObject NumberUpTo(ulong max)
    {
        var schema = new JsonObject { ["type"] = "integer", ["format"] = max <= int.MaxValue ? "int32" : "int64", ["minimum"] = 0 };
        if (max <= long.MaxValue) schema["maximum"] = max;
        return schema;
    }

    private static JsonObject SchemaOf(List<JsonObject> kinds) =>
        kinds is [var only] ? only : new() { ["oneOf"] = new JsonArray([.. kinds]) };

    private ImmutableArray<T> List<T>(string name, JsonObject items)
    {
        Add(name, new() { ["type"] = "array", ["items"] = items });
        return [];
    }

    // A parser may read a field more than once. For each type, the schema keeps the description from the last read, because that read is the most specific.
    private void Add(string name, JsonObject kind)
    {
        _fields.TryAdd(name, (true, []));
        var kinds = _fields[name].Kinds;
        var place = kinds.FindIndex(known => JsonNode.DeepEquals(known["type"], kind["type"]));
        if (place < 0) kinds.Add(kind);
        else kinds[place] = kind;
    }
}
