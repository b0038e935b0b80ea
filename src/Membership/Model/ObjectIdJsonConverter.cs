#pragma warning disable RS0030 // Only the application uses JSON, never the state machine.
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Membership;

/// <summary>
/// Writes ids, addresses and request ids as objects, such as <c>{"Value":7,"IsNobody":false}</c>, as releases up to 0.4.0 did. It reads both forms. Add it to
/// the <see cref="JsonSerializerOptions.Converters"/> of a host while programs with such a release read the host's JSON.
/// </summary>
public sealed class ObjectIdJsonConverter : JsonConverterFactory
{
    private static readonly JsonConverter[] All =
    [
        new AsObject<NodeId>(FieldsOf),
        new AsObject<NetworkId>(FieldsOf),
        new AsObject<NodeAddress>(static address => [("Network", FieldsOf(address.Network)), ("Node", FieldsOf(address.Node))]),
        new AsObject<RequestId>(static id => [("Client", id.Client), ("Sequence", id.Sequence)]),
    ];

    /// <inheritdoc/>
    public override bool CanConvert(Type typeToConvert) => Array.Exists(All, converter => converter.Type == typeToConvert);

    /// <inheritdoc/>
    public override JsonConverter? CreateConverter(Type typeToConvert, JsonSerializerOptions options) =>
        Array.Find(All, converter => converter.Type == typeToConvert);

    private static (string, object)[] FieldsOf(NodeId id) => [("Value", (ulong)id.Value), ("IsNobody", id.IsNobody)];

    private static (string, object)[] FieldsOf(NetworkId id) => [("Value", (ulong)id.Value), ("IsBackbone", id.IsBackbone)];

    private static void WriteObject(Utf8JsonWriter json, (string, object)[] fields, JsonNamingPolicy? naming)
    {
        json.WriteStartObject();
        foreach (var (name, value) in fields)
        {
            json.WritePropertyName(naming?.ConvertName(name) ?? name);
            if (value is ulong number) json.WriteNumberValue(number);
            else if (value is bool flag) json.WriteBooleanValue(flag);
            else WriteObject(json, ((string, object)[])value, naming);
        }

        json.WriteEndObject();
    }

    private sealed class AsObject<T>(Func<T, (string, object)[]> fieldsOf) : JsonConverter<T>
    {
        private readonly JsonConverter<T> _usual = ValueJsonConverter.All.OfType<JsonConverter<T>>().Single();

        public override T? Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            _usual.Read(ref reader, typeToConvert, options);

        public override void Write(Utf8JsonWriter writer, T value, JsonSerializerOptions options) =>
            WriteObject(writer, fieldsOf(value), options.PropertyNamingPolicy);

        public override T ReadAsPropertyName(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            _usual.ReadAsPropertyName(ref reader, typeToConvert, options);

        public override void WriteAsPropertyName(Utf8JsonWriter writer, [DisallowNull] T value, JsonSerializerOptions options) =>
            _usual.WriteAsPropertyName(writer, value, options);
    }
}
