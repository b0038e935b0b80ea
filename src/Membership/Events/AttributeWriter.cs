using System.Collections.Immutable;
using Membership.Serialization;

namespace Membership.Events;

/// <summary>Writes the attributes of an event, either as a MessagePack map or into a sink.</summary>
internal ref struct AttributeWriter
{
    private readonly IAttributeSink? _sink;
    private FieldWriter _writer;

    public AttributeWriter(FieldWriter writer) => _writer = writer;

    public AttributeWriter(IAttributeSink sink) => _sink = sink;

    /// <summary>The number of attributes that the caller adds after those of the event.</summary>
    public int Further { get; init; }

    /// <summary>Starts the attributes. Must be called first, with the exact number of attributes.</summary>
    public void Begin(int count)
    {
        if (_sink is null) _writer.WriteMapHeader(count + Further);
    }

    public void Add(ReadOnlySpan<byte> name, NetworkId value) => Add(name, (ulong)value.Value);

    public void Add(ReadOnlySpan<byte> name, NodeId value) => Add(name, (ulong)value.Number);

    public void Add(ReadOnlySpan<byte> name, uint value) => Add(name, (ulong)value);

    public void Add(ReadOnlySpan<byte> name, int value) => Add(name, (uint)value);

    public void Add(ReadOnlySpan<byte> name, long value)
    {
        if (_sink is not null)
        {
            _sink.Add(name, (ulong)value);
            return;
        }

        _writer.WriteName(name);
        _writer.Write(value);
    }

    public void Add(ReadOnlySpan<byte> name, bool value)
    {
        if (_sink is not null)
        {
            _sink.Add(name, value);
            return;
        }

        _writer.WriteName(name);
        _writer.Write(value);
    }

    public void Add(ReadOnlySpan<byte> name, string value)
    {
        if (_sink is not null)
        {
            _sink.Add(name, value);
            return;
        }

        _writer.WriteName(name);
        _writer.Write(value);
    }

    public void Add(ReadOnlySpan<byte> name, Role value) => Add(name, value.ToText());

    public void Add(ReadOnlySpan<byte> name, ImmutableArray<string> values)
    {
        if (_sink is not null)
        {
            _sink.Add(name, values);
            return;
        }

        _writer.WriteName(name);
        _writer.Write(values);
    }

    public void Add(ReadOnlySpan<byte> name, ImmutableArray<ushort> values)
    {
        if (_sink is not null)
        {
            _sink.Add(name, values);
            return;
        }

        _writer.WriteName(name);
        _writer.WriteArrayHeader(values.Length);
        foreach (var value in values) _writer.Write(value);
    }

    /// <summary>Reads the attributes that a writer wrote. Keeps the order of the attributes, because the hash of an audit record depends on it.</summary>
    public static OrderedDictionary<string, object> ReadAll(ref FieldReader r)
    {
        var count = r.ReadMapHeader();
        var attributes = new OrderedDictionary<string, object>(StringComparer.Ordinal);
        for (var i = 0; i < count; i++) attributes[r.ReadText()] = r.ReadAttributeValue();
        return attributes;
    }

    public void Flush() => _writer.Flush();

    /// <summary>Returns the MessagePack writer, so that the caller can write the fields after the attributes.</summary>
    public readonly FieldWriter End() => _writer;

    private void Add(ReadOnlySpan<byte> name, ulong value)
    {
        if (_sink is not null)
        {
            _sink.Add(name, value);
            return;
        }

        _writer.WriteName(name);
        _writer.Write(value);
    }
}

/// <summary>Receives the attributes of an event in their order. Names are in UTF-8.</summary>
public interface IAttributeSink
{
    /// <summary>Receives a number.</summary>
    void Add(ReadOnlySpan<byte> name, ulong value);

    /// <summary>Receives a flag.</summary>
    void Add(ReadOnlySpan<byte> name, bool value);

    /// <summary>Receives a string.</summary>
    void Add(ReadOnlySpan<byte> name, string value);

    /// <summary>Receives a list of strings.</summary>
    void Add(ReadOnlySpan<byte> name, ImmutableArray<string> values);

    /// <summary>Receives a list of numbers.</summary>
    void Add(ReadOnlySpan<byte> name, ImmutableArray<ushort> values);
}
