using System.Text.Json;

namespace Membership.Protocol.Forms;

/// <summary>A field of requests and answers. A name has the same meaning in all of them.</summary>
/// <param name="Name">The name on the wire.</param>
/// <param name="Meaning">The description for the OpenAPI document.</param>
/// <param name="Example">A value as JSON; null for a field whose example consists of those of its objects.</param>
internal record NamedField(string Name, string Meaning, string? Example = null)
{
    public JsonEncodedText Key { get; } = JsonEncodedText.Encode(Name);
}

/// <summary>A field that holds one value, or a list of plain values.</summary>
internal sealed record Field<T>(string Name, FieldType<T> Type, string Meaning, string Example) : NamedField(Name, Meaning, Example)
{
    /// <summary>Returns the field with another type.</summary>
    public Field<TOther> As<TOther>(FieldType<TOther> type) => new(Name, type, Meaning, Example!);
}
