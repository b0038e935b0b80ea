using System.Collections.Immutable;
using System.Text;
using System.Text.Unicode;
using MessagePack;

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
    private MessagePackReader _reader = new(input);

    /// <summary>Replaces the ids that are read; null to keep them.</summary>
    public IIdSubstitution? Ids { get; init; }

    /// <summary>The state version in force, which determines the known kinds of mutations; null when all kinds of this library are known.</summary>
    public uint? StateVersion { get; init; }

    public bool End => _reader.End;

    /// <summary>The bytes after the current position.</summary>
    public ReadOnlySpan<byte> Unread => _bytes[(int)_reader.Consumed..];

    private long Remaining => _bytes.Length - _reader.Consumed;

    /// <summary>
    /// Reads the header of an array with up to <paramref name="countMax"/> items. Each item has at least one byte, so the length of the input also
    /// limits the count.
    /// </summary>
    public int ReadArrayHeader(int countMax)
    {
        var count = ReadCount(MessagePackType.Array, "list expected");
        if (count > countMax) throw Violation("list too long");
        return count <= Remaining ? (int)count : throw Violation("list longer than the input");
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

    public bool TryReadNil() => PeekCode() == MessagePackCode.Nil && _reader.TryReadNil();

    public bool ReadBoolean()
    {
        Expect(MessagePackType.Boolean, "boolean expected");
        return _reader.ReadBoolean();
    }

    public byte ReadByte() => ReadUInt64() is var value and <= byte.MaxValue ? (byte)value : throw Violation("number out of range");

    public ushort ReadUInt16() => ReadUInt64() is var value and <= ushort.MaxValue ? (ushort)value : throw Violation("number out of range");

    public uint ReadUInt32() => ReadUInt64() is var value and <= uint.MaxValue ? (uint)value : throw Violation("number out of range");

    public ulong ReadUInt64()
    {
        Expect(MessagePackType.Integer, "number expected");
        try
        {
            return _reader.ReadUInt64();
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw Violation(e);
        }
    }

    public long ReadInt64()
    {
        Expect(MessagePackType.Integer, "number expected");
        try
        {
            return _reader.ReadInt64();
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw Violation(e);
        }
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
        Expect(MessagePackType.String, "text expected");
        try
        {
            return _reader.TryReadStringSpan(out var text) ? text : throw Violation(EndsEarly);
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw Violation(e);
        }
    }

    /// <summary>Returns a copy of a byte string.</summary>
    public ReadOnlyMemory<byte> ReadBytes() => ReadBytesInPlace().ToArray();

    /// <summary>Returns a byte string without copying it. The result refers to the memory of the input.</summary>
    public ReadOnlyMemory<byte> ReadBytesInPlace()
    {
        // ReadBytes of the package returns a sequence, which is slow to create.
        var start = (int)_reader.Consumed + PeekCode() switch
        {
            MessagePackCode.Bin8 => 2,
            MessagePackCode.Bin16 => 3,
            MessagePackCode.Bin32 => 5,
            _ => throw Violation("bytes expected"),
        };
        try
        {
            _reader.Skip();
            return _input[start..(int)_reader.Consumed];
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw Violation(e);
        }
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
        var count = ReadCount(MessagePackType.Map, "map expected");
        return count <= Remaining / 2 ? (int)count : throw Violation("map longer than the input");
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
        var bytes = ReadBytesInPlace().Span;
        return bytes.Length == length ? bytes : throw Violation("wrong number of bytes");
    }

    // Depending on its version, the package throws for a count of 2^31 or more, or returns a negative number.
    private uint ReadCount(MessagePackType type, string otherwise)
    {
        Expect(type, otherwise);
        try
        {
            var isRead = type == MessagePackType.Map ? _reader.TryReadMapHeader(out var count) : _reader.TryReadArrayHeader(out count);
            return isRead ? (uint)count : throw Violation(EndsEarly);
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw Violation(e);
        }
    }

    // The package alone would read nil as an absent text, and a text as bytes.
    private void Expect(MessagePackType type, string otherwise)
    {
        if (Peek() != type) throw Violation(otherwise);
    }

    private MessagePackType Peek() => MessagePackCode.ToMessagePackType(PeekCode());

    private byte PeekCode() => (int)_reader.Consumed is var at && (uint)at < (uint)_bytes.Length ? _bytes[at] : throw Violation(EndsEarly);

    private static bool IsMalformed(Exception e) =>
        e is EndOfStreamException or OverflowException or ArgumentOutOfRangeException or MessagePackSerializationException;

    private static FormatViolationException Violation(Exception e) => new(e is OverflowException ? "number out of range" : EndsEarly);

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
