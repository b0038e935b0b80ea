using System.Text.Json.Nodes;

namespace Membership.Protocol.Forms;

/// <summary>Collects the fields that a form takes, as a JSON schema.</summary>
internal sealed class MessageSchema
{
    private readonly OrderedDictionary<string, (JsonObject Schema, bool IsRequired)> _fields = new(StringComparer.Ordinal);
    private readonly SchemaCatalog _catalog;
    private readonly bool _isRequest;
    private readonly bool _isOptional;

    /// <param name="isRequest">True to state the ranges and words that a replica accepts. An answer has none, because later releases add values.</param>
    /// <param name="catalog">Receives the named schemas and the examples; null when they are not needed.</param>
    public MessageSchema(bool isRequest, SchemaCatalog? catalog = null) => (_isRequest, _catalog) = (isRequest, catalog ?? new());

    private MessageSchema(MessageSchema whole) => (_fields, _catalog, _isRequest, _isOptional) = (whole._fields, whole._catalog, whole._isRequest, true);

    /// <summary>The names of the fields, in the order of the form.</summary>
    public IEnumerable<string> Names => _fields.Keys;

    /// <summary>The same schema, to which every field is added as optional.</summary>
    public MessageSchema Optional => new(this);

    public MessageSchema Add<T>(Field<T> field, bool isRequired) => Add(field, field.Type.Describe(_isRequest), isRequired);

    public MessageSchema Add(NamedField field, JsonObject schema, bool isRequired)
    {
        // OpenAPI 3.0 allows nothing beside a reference.
        if (Schemas.NameOf(schema) is null) schema["description"] = field.Meaning;
        if (field.Example is { } example) _catalog.Examples[field.Meaning] = example;
        _fields[field.Name] = (schema, isRequired && !_isOptional);
        return this;
    }

    /// <summary>Returns the schema of an object, or a reference to it.</summary>
    public JsonObject Describe(Shape shape)
    {
        var own = new MessageSchema(_isRequest, _catalog);
        var isDescribed = shape.Describe(own);
        if (shape.Name is not { } name) return own.ToJson();
        if (isDescribed) _catalog.Named[name] = own.ToJson();
        return Schemas.Named(name);
    }

    public JsonObject ToJson() => Schemas.Object(_fields.Select(field => (field.Key, field.Value.Schema.DeepClone().AsObject(), field.Value.IsRequired)));
}

/// <summary>The parts that the schemas of all commands share.</summary>
internal sealed class SchemaCatalog
{
    /// <summary>The schemas that have a name.</summary>
    public JsonObject Named { get; } = [];

    /// <summary>The example of each field as JSON, by the field's description.</summary>
    public Dictionary<string, string> Examples { get; } = [];
}
