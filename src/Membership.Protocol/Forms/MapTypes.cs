using System.Collections.Immutable;
using System.Text.Json;
using Membership.Events;
using Membership.Protocol.Json;
using Membership.Queries;
using Schema = System.Text.Json.Nodes.JsonObject;

namespace Membership.Protocol.Forms;

/// <summary>The attributes of an event, in their order. The sender has an <see cref="Event"/> or a dictionary, and the receiver gets a dictionary.</summary>
internal sealed class AttributesType : FieldType<object>
{
    public override object Blank => ImmutableDictionary<string, object>.Empty;

    /// <summary>Returns the attributes as a client shows them. Values are numbers, flags, strings, and immutable arrays of these.</summary>
    public static IReadOnlyDictionary<string, object> ToDictionary(object taken) => taken switch
    {
        ImmutableDictionary<string, object> { IsEmpty: true } blank => blank,
        Event happened => ToDictionary(happened.ReadAttributes()),
        _ => new OrderedDictionary<string, object>(
            ((IReadOnlyDictionary<string, object>)taken).Select(pair => KeyValuePair.Create(pair.Key, Freeze(pair.Value))), StringComparer.Ordinal),
    };

    public override void Write(Utf8JsonWriter json, object value, Message message)
    {
        json.WriteStartObject();
        if (value is Event happened)
        {
            happened.Describe(new Sink(json));
        }
        else
        {
            foreach (var (name, attribute) in (IReadOnlyDictionary<string, object>)value)
            {
                json.WritePropertyName(name);
                WriteValue(json, attribute);
            }
        }

        json.WriteEndObject();
    }

    public override bool TryRead(JsonValue json, Message message, string name, out object value)
    {
        var attributes = new OrderedDictionary<string, object>(StringComparer.Ordinal);
        value = attributes;
        if (json.Token != JsonTokenType.StartObject) return false;
        foreach (var attribute in json.ToElement().EnumerateObject())
        {
            if (ReadValue(attribute.Value) is not { } read) return false;
            attributes[attribute.Name] = read;
        }

        return true;
    }

    public override Schema Describe(bool isRequest) =>
        Schemas.Map(Schemas.OneOf(Schemas.Text(), Schemas.Number(), Schemas.Flag(), Schemas.List(Schemas.OneOf(Schemas.Text(), Schemas.Number()))));

    private static object Freeze(object value) => value is System.Collections.IEnumerable items and not string ? items.Cast<object>().Select(Freeze).ToImmutableArray() : value;

    private static object? ReadValue(JsonElement value) => value.ValueKind switch
    {
        JsonValueKind.Number when value.TryGetUInt64(out var number) => number,
        JsonValueKind.True => true,
        JsonValueKind.False => false,
        JsonValueKind.String => value.GetString(),
        JsonValueKind.Array when value.EnumerateArray().Select(ReadValue).ToArray() is var items && !items.Contains(null) => items,
        _ => null,
    };

    private static void WriteValue(Utf8JsonWriter json, object value)
    {
        switch (value)
        {
            case ulong number:
                json.WriteNumberValue(number);
                break;
            case bool flag:
                json.WriteBooleanValue(flag);
                break;
            case string text:
                json.WriteStringValue(text);
                break;
            case System.Collections.IEnumerable items:
                json.WriteStartArray();
                foreach (var item in items) WriteValue(json, item);
                json.WriteEndArray();
                break;
        }
    }

    private sealed class Sink(Utf8JsonWriter json) : IAttributeSink
    {
        public void Add(ReadOnlySpan<byte> name, ulong value) => json.WriteNumber(name, value);

        public void Add(ReadOnlySpan<byte> name, bool value) => json.WriteBoolean(name, value);

        public void Add(ReadOnlySpan<byte> name, string value) => json.WriteString(name, value);

        public void Add(ReadOnlySpan<byte> name, ImmutableArray<string> values)
        {
            json.WriteStartArray(name);
            foreach (var value in values) json.WriteStringValue(value);
            json.WriteEndArray();
        }

        public void Add(ReadOnlySpan<byte> name, ImmutableArray<ushort> values)
        {
            json.WriteStartArray(name);
            foreach (var value in values) json.WriteNumberValue(value);
            json.WriteEndArray();
        }
    }
}

/// <summary>An object that maps each node id to a list of tags.</summary>
internal sealed class TagsByNodeType(FieldType<ImmutableArray<string>> tags) : FieldType<ImmutableArray<TagsAnswer>>
{
    /// <summary>The name of the schema.</summary>
    public const string Name = "TagsByNode";

    public override ImmutableArray<TagsAnswer> Blank => [];

    public override void Write(Utf8JsonWriter json, ImmutableArray<TagsAnswer> value, Message message)
    {
        json.WriteStartObject();
        foreach (var member in value.TakeWhile(_ => !message.IsTooLarge))
        {
            json.WritePropertyName(member.Node.ToString());
            tags.Write(json, member.Tags, message);
        }

        json.WriteEndObject();
    }

    public override bool TryRead(JsonValue json, Message message, string name, out ImmutableArray<TagsAnswer> value)
    {
        value = [];
        if (json.Token != JsonTokenType.StartObject || !JsonObject.TryParse(json.Raw, out var members)) return false;
        var all = ImmutableArray.CreateBuilder<TagsAnswer>(members.Count);
        for (var i = 0; i < members.Count; i++)
        {
            var key = System.Text.Encoding.UTF8.GetString(members.KeyAt(i));
            if (!NodeId.TryParse(key, out var node) || !tags.TryRead(members[key], message, name, out var own)) return false;
            all.Add(new(node, own));
        }

        value = all.MoveToImmutable();
        return true;
    }

    public override Schema Describe(bool isRequest) => Schemas.Named(Name);
}
