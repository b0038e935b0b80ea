using System.Buffers;
using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Diagnostics.CodeAnalysis;
using System.Text;
using Membership.Private.MessagePack;
using SerializerFoundation;

namespace Membership.Serialization;

/// <summary>Writes the types of the core with the MessagePack package. The package uses the shortest form, so each value has exactly one encoding.</summary>
/// <remarks>The writer holds memory of the output, so nothing else may use the output until <see cref="Flush"/>.</remarks>
[SuppressMessage("Design", "CA1001", Justification = "Disposing the buffer only flushes it.")]
internal ref struct FieldWriter(IBufferWriter<byte> output)
{
    [SuppressMessage("Usage", "SF002", Justification = "A writer is handed on, and its former holder never uses it again. It rents no memory.")]
    private BufferWriterWriteBuffer _writer = new(output);

    /// <summary>Commits all written bytes to the output.</summary>
    public void Flush() => _writer.Flush();

    public void WriteArrayHeader(int count) => _writer.WriteArrayHeader(count);

    public void WriteMapHeader(int count) => _writer.WriteMapHeader(count);

    public void WriteNil() => _writer.WriteNil();

    public void Write(bool value) => _writer.WriteBoolean(value);

    public void Write(byte value) => _writer.WriteByte(value);

    public void Write(ushort value) => _writer.WriteUInt16(value);

    public void Write(uint value) => _writer.WriteUInt32(value);

    public void Write(ulong value) => _writer.WriteUInt64(value);

    public void Write(int value) => _writer.WriteInt32(value);

    public void Write(long value) => _writer.WriteInt64(value);

    public void Write(NetworkId value) => Write(value.Value);

    public void Write(NodeId value) => Write(value.Number);

    public void Write(NodeId? value)
    {
        if (value is { } node) Write(node);
        else WriteNil();
    }

    /// <summary>Writes an optional position in a list.</summary>
    public void WriteIndex(int? index)
    {
        if (index is { } some) Write(some);
        else WriteNil();
    }

    /// <summary>Writes a text, or nil for null.</summary>
    public void Write(string? value) => _writer.WriteString(value);

    /// <summary>Writes the text of an actor.</summary>
    public void Write(Actor value)
    {
        Span<char> text = stackalloc char[Actor.TextLengthMax];
        Write((ReadOnlySpan<char>)text[..value.Format(text)]);
    }

    /// <summary>Writes a text.</summary>
    public void Write(scoped ReadOnlySpan<char> value)
    {
        var isAscii = Ascii.IsValid(value);
        var length = isAscii ? value.Length : Encoding.UTF8.GetByteCount(value);
        MessagePackPrimitives.TryWriteStringHeader(_writer.GetSpan(1 + sizeof(uint)), length, out var header);
        _writer.Advance(header);
        if (isAscii) Ascii.FromUtf16(value, _writer.GetSpan(length), out _);
        else Encoding.UTF8.GetBytes(value, _writer.GetSpan(length));
        _writer.Advance(length);
    }

    /// <summary>Writes a constant UTF-8 text.</summary>
    public void WriteName(scoped ReadOnlySpan<byte> name) => _writer.WriteString(name);

    public void Write(scoped ReadOnlySpan<byte> value) => _writer.WriteBinary(value);

    public void Write(PublicKey value)
    {
        _writer.WriteBinHeader(PublicKey.Length);
        value.CopyTo(_writer.GetSpan(PublicKey.Length));
        _writer.Advance(PublicKey.Length);
    }

    public void Write(Fingerprint value) => WritePair(value.High, value.Low);

    public void Write(RequestId value) => WritePair(value.Client, value.Sequence);

    public void Write(Salt value) => WritePair(value.High, value.Low);

    public void Write(TokenMac value) => Write(value.Bytes);

    public void Write(ImmutableArray<string> texts)
    {
        WriteArrayHeader(texts.Length);
        foreach (var text in texts) Write(text);
    }

    private void WritePair(ulong high, ulong low)
    {
        Span<byte> bytes = stackalloc byte[2 * sizeof(ulong)];
        BinaryPrimitives.WriteUInt64BigEndian(bytes, high);
        BinaryPrimitives.WriteUInt64BigEndian(bytes[sizeof(ulong)..], low);
        Write(bytes);
    }
}
