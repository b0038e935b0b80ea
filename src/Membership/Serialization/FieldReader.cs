using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;
using Membership.Private.MessagePack;

namespace Membership.Serialization;

/// <summary>
/// Reads fields with the MessagePack package, and is stricter than the package: it accepts only the expected types, values in range, and valid UTF-8. It
/// never skips unknown data, and it never allocates memory for a length that exceeds the input.
/// </summary>
/// <remarks>Throws only <see cref="FormatViolationException"/>. Accepts integers in every form that MessagePack defines.</remarks>
internal ref struct FieldReader(ReadOnlyMemory<byte> input)
{
    private const string EndsEarly = "the input ends too early";

    private readonly ReadOnlyMemory<byte> _input = input;
    private readonly ReadOnlySpan<byte> _bytes = input.Span;
    private int _position;

    /// <summary>Replaces the ids that are read; null to keep them.</summary>
    public IIdSubstitution? Ids { get; init; }

    /// <summary>The state version in force, which determines the known kinds of mutations; null when all kinds of this library are known.</summary>
    public uint? StateVersion { get; init; }

    public readonly bool End => _position == _bytes.Length;

    /// <summary>The bytes after the current position.</summary>
    public readonly ReadOnlySpan<byte> Unread => _bytes[_position..];

    private readonly int Remaining => _bytes.Length - _position;

    /// <summary>
    /// Reads the header of an array with up to <paramref name="countMax"/> items. Each item has at least one byte, so the length of the input also
    /// limits the count.
    /// </summary>
    public int ReadArrayHeader(int countMax)
    {
        Advance(MessagePackPrimitives.TryReadArrayHeader(Unread, out var count, out var size), size, MessagePackType.Array, "list expected");
        if (count > countMax) throw Violation("list too long");
        return count <= Remaining ? count : throw Violation("list longer than the input");
    }

    public void ReadArrayHeaderOf(int count)
    {
        if (ReadArrayHeader(int.MaxValue) != count) throw Violation("wrong number of fields");
    }

    /// <summary>Reads the header of an array whose last field is optional. Returns true when the array has this field.</summary>
    public bool ReadArrayHeaderOfOneMore(int required) => (ReadArrayHeader(int.MaxValue) - required) switch
    {
        0 => false,
        1 => true,
        _ => throw Violation("wrong number of fields"),
    };

    /// <summary>Reads an optional position in a list.</summary>
    public int? ReadIndex() => TryReadNil() ? null : ReadUInt16();

    public bool TryReadNil()
    {
        if (PeekCode() != MessagePackCode.Nil) return false;
        _position++;
        return true;
    }

    public bool ReadBoolean()
    {
        Advance(MessagePackPrimitives.TryReadBoolean(Unread, out var value, out var size), size, MessagePackType.Boolean, "boolean expected");
        return value;
    }

    public byte ReadByte() => ReadUInt64() is var value and <= byte.MaxValue ? (byte)value : throw Violation("number out of range");

    public ushort ReadUInt16() => ReadUInt64() is var value and <= ushort.MaxValue ? (ushort)value : throw Violation("number out of range");

    public uint ReadUInt32() => ReadUInt64() is var value and <= uint.MaxValue ? (uint)value : throw Violation("number out of range");

    public ulong ReadUInt64()
    {
        Advance(MessagePackPrimitives.TryReadUInt64(Unread, out var value, out var size), size, MessagePackType.Integer, "number expected");
        return value;
    }

    public long ReadInt64()
    {
        Advance(MessagePackPrimitives.TryReadInt64(Unread, out var value, out var size), size, MessagePackType.Integer, "number expected");
        return value;
    }

    /// <summary>Reads a time in Unix ms, from 0 to the end of the year 9999.</summary>
    public long ReadTime()
    {
        var time = ReadInt64();
        return time is >= 0 and <= TimeMax ? time : throw Violation("time out of range");
    }

    public const long TimeMax = 253_402_300_799_999;

    public NetworkId ReadNetworkId() => Ids is null ? new(ReadUInt16()) : Ids.Replace(new NetworkId(ReadUInt16()));

    public NodeId ReadNodeId() => Ids is null ? new(ReadUInt32()) : Ids.Replace(new NodeId(ReadUInt32()));

    public NodeId? ReadOptionalNodeId() => TryReadNil() ? null : ReadNodeId();

    public string ReadText() => ReadOptionalText() ?? throw Violation("text missing");

    public string? ReadOptionalText()
    {
        if (TryReadNil()) return null;

        var text = ReadUtf8();
        return Utf8.IsValid(text) ? Encoding.UTF8.GetString(text) : throw Violation("text is not UTF-8");
    }

    /// <summary>Returns the bytes of a text without checking them.</summary>
    public ReadOnlySpan<byte> ReadUtf8()
    {
        Advance(MessagePackPrimitives.TryReadStringSpan(Unread, out var text, out var size), size, MessagePackType.String, "text expected");
        return text;
    }

    /// <summary>Returns a copy of a byte string.</summary>
    public ReadOnlyMemory<byte> ReadBytes() => ReadBytesInPlace().ToArray();

    /// <summary>Returns a byte string without copying it. The result refers to the memory of the input.</summary>
    public ReadOnlyMemory<byte> ReadBytesInPlace()
    {
        var length = ReadBinary().Length;
        return _input.Slice(_position - length, length);
    }

    /// <summary>Reads a byte string that has exactly the length of <paramref name="destination"/>.</summary>
    public void ReadBytesInto(scoped Span<byte> destination) => ReadBinaryOf(destination.Length).CopyTo(destination);

    public PublicKey ReadPublicKey() => new(ReadBinaryOf(PublicKey.Length));

    public Fingerprint ReadFingerprint() => Fingerprint.FromBytes(ReadBinaryOf(Fingerprint.Length));

    public Salt ReadSalt() => Salt.FromBytes(ReadBinaryOf(Salt.Length));

    public TokenMac ReadTokenMac() => new(ReadBinaryOf(TokenMac.Length));

    public RequestId ReadRequestId()
    {
        var (client, sequence) = ReadFingerprint();
        return new(client, sequence);
    }

    /// <summary>Reads a list of up to <paramref name="countMax"/> texts.</summary>
    public ImmutableArray<string> ReadTexts(int countMax)
    {
        var count = ReadArrayHeader(countMax);
        if (count == 0) return [];
        var texts = ImmutableArray.CreateBuilder<string>(count);
        for (var i = 0; i < count; i++) texts.Add(ReadText());
        return texts.MoveToImmutable();
    }

    public int ReadMapHeader()
    {
        Advance(MessagePackPrimitives.TryReadMapHeader(Unread, out var count, out var size), size, MessagePackType.Map, "map expected");
        return count <= Remaining / 2 ? count : throw Violation("map longer than the input");
    }

    /// <summary>Reads an integer, a boolean, a text or a list of these.</summary>
    public object ReadAttributeValue()
    {
        switch (Peek())
        {
            case MessagePackType.Boolean:
                return ReadBoolean();
            case MessagePackType.Array:
                var list = new List<object>();
                for (var count = ReadArrayHeader(int.MaxValue); count > 0; count--) list.Add(ReadTextOrNumber());
                return list;
            default:
                return ReadTextOrNumber();
        }
    }

    public void ReadEnd()
    {
        if (!End) throw Violation("bytes after the end");
    }

    private object ReadTextOrNumber() => Peek() == MessagePackType.String ? ReadText() : ReadUInt64();

    private ReadOnlySpan<byte> ReadBinaryOf(int length)
    {
        var bytes = ReadBinary();
        return bytes.Length == length ? bytes : throw Violation("wrong number of bytes");
    }

    private ReadOnlySpan<byte> ReadBinary()
    {
        // The package may read a text as bytes.
        if (Peek() != MessagePackType.Binary) throw Violation("bytes expected");
        Advance(MessagePackPrimitives.TryReadBinary(Unread, out var bytes, out var size), size, MessagePackType.Binary, "bytes expected");
        return bytes;
    }

    private void Advance(DecodeResult result, int size, MessagePackType expected, string otherwise)
    {
        if (result != DecodeResult.Success) throw Violation(result, expected, otherwise);
        _position += size;
    }

    private readonly MessagePackType Peek() => MessagePackCode.ToMessagePackType(PeekCode());

    private readonly byte PeekCode() => (uint)_position < (uint)_bytes.Length ? _bytes[_position] : throw Violation(EndsEarly);

    // The package also reports a mismatch for a number or a length that is too large.
    private readonly FormatViolationException Violation(DecodeResult result, MessagePackType expected, string otherwise)
    {
        if (Peek() != expected) return new(otherwise);
        return new(result == DecodeResult.TokenMismatch ? "number out of range" : EndsEarly);
    }

    private static FormatViolationException Violation(string what) => new(what);
}

/// <summary>The input does not have the expected format.</summary>
internal sealed class FormatViolationException(string message, Code code = Code.InvalidArgument) : Exception(message)
{
    /// <summary>The outcome of a mutation with this fault.</summary>
    public Code Code => code;
}

/// <summary>Replaces the ids that a <see cref="FieldReader"/> reads.</summary>
internal interface IIdSubstitution
{
    NetworkId Replace(NetworkId network);

    NodeId Replace(NodeId node);
}
