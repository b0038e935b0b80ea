using System.Text.Json;
using Membership.Protocol.Json;
using Schema = System.Text.Json.Nodes.JsonObject;

namespace Membership.Protocol.Forms;

/// <summary>Converts a value of the wire. Returns false when it is invalid.</summary>
internal delegate bool TryConvert<in TWire, T>(TWire wire, out T value);

/// <summary>Writes, reads, checks and describes the values of one type.</summary>
internal abstract class FieldType<T>
{
    /// <summary>The value that a form gets when there is none.</summary>
    public virtual T Blank => default!;

    /// <summary>True when the JSON value null is a value. Otherwise it counts as a missing field.</summary>
    public virtual bool TakesNull => false;

    /// <summary>Says why <see cref="Accepts"/> has refused a value; null for the usual text.</summary>
    public virtual string? Problem => null;

    public abstract void Write(Utf8JsonWriter json, T value, Message message);

    /// <summary>Returns false when the JSON is not a value of this type.</summary>
    public abstract bool TryRead(JsonValue json, Message message, string name, out T value);

    /// <summary>Gives a value of a direct request the changes that writing and reading would make. Returns false when reading would fail.</summary>
    public virtual bool TryPass(ref T value, Message message, string name) => true;

    /// <summary>Checks a value, whether it was read or passed.</summary>
    public virtual bool Accepts(T value) => true;

    public abstract Schema Describe(bool isRequest);

    /// <summary>Returns a type whose values are written as those of this type.</summary>
    public FieldType<TOther> Map<TOther>(Func<TOther, T> toWire, TryConvert<T, TOther> fromWire) => new Mapped<TOther>(this, toWire, fromWire);

    private sealed class Mapped<TOther>(FieldType<T> wire, Func<TOther, T> toWire, TryConvert<T, TOther> fromWire) : FieldType<TOther>
    {
        public override void Write(Utf8JsonWriter json, TOther value, Message message) => wire.Write(json, toWire(value), message);

        public override bool TryRead(JsonValue json, Message message, string name, out TOther value)
        {
            value = default!;
            return wire.TryRead(json, message, name, out var read) && wire.Accepts(read) && fromWire(read, out value);
        }

        public override bool TryPass(ref TOther value, Message message, string name) =>
            toWire(value) is var sent && wire.TryPass(ref sent, message, name) && wire.Accepts(sent) && fromWire(sent, out value);

        public override Schema Describe(bool isRequest) => wire.Describe(isRequest);
    }
}
