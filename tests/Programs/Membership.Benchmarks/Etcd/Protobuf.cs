using System.Buffers;

namespace Membership.Benchmarks.Etcd;

/// <summary>The parts of protocol buffers that etcd's requests need: numbers, bytes and nested messages.</summary>
internal sealed class ProtobufWriter
{
    private const int Varint = 0;
    private const int LengthDelimited = 2;

    private readonly ArrayBufferWriter<byte> _bytes = new(256);

    public ReadOnlySpan<byte> Written => _bytes.WrittenSpan;

    public ProtobufWriter Number(int field, ulong value)
    {
        WriteVarint((ulong)(field << 3 | Varint));
        WriteVarint(value);
        return this;
    }

    public ProtobufWriter Bytes(int field, ReadOnlySpan<byte> value)
    {
        WriteVarint((ulong)(field << 3 | LengthDelimited));
        WriteVarint((ulong)value.Length);
        _bytes.Write(value);
        return this;
    }

    public ProtobufWriter Message(int field, ProtobufWriter message) => Bytes(field, message.Written);

    private void WriteVarint(ulong value)
    {
        var span = _bytes.GetSpan(10);
        var length = 0;
        for (; value >= 0x80; value >>= 7) span[length++] = (byte)(value | 0x80);
        span[length++] = (byte)value;
        _bytes.Advance(length);
    }
}

/// <summary>Reads single fields of an answer.</summary>
internal static class ProtobufFields
{
    private const int Varint = 0;
    private const int LengthDelimited = 2;

    /// <summary>Returns a number, or 0 for a missing field, as the format defines it.</summary>
    public static ulong Number(ReadOnlySpan<byte> message, int field) => Find(ref message, field, out var number, out _) ? number : 0;

    /// <summary>Returns bytes; empty for a missing field.</summary>
    public static ReadOnlySpan<byte> Bytes(ReadOnlySpan<byte> message, int field) => Find(ref message, field, out _, out var bytes) ? bytes : default;

    /// <summary>Returns each occurrence of a nested message.</summary>
    public static List<byte[]> Repeated(ReadOnlySpan<byte> message, int field)
    {
        List<byte[]> all = [];
        while (Find(ref message, field, out _, out var bytes)) all.Add(bytes.ToArray());
        return all;
    }

    private static bool Find(scoped ref ReadOnlySpan<byte> message, int field, out ulong number, out ReadOnlySpan<byte> bytes)
    {
        bytes = default;
        number = 0;
        while (!message.IsEmpty)
        {
            var tag = ReadVarint(ref message);
            number = ReadVarint(ref message);
            if ((tag & 7) == LengthDelimited)
            {
                bytes = message[..(int)number];
                message = message[(int)number..];
            }
            else if ((tag & 7) != Varint)
            {
                throw new InvalidDataException("A field of a kind that etcd does not use.");
            }

            if ((int)(tag >> 3) == field) return true;
        }

        return false;
    }

    private static ulong ReadVarint(ref ReadOnlySpan<byte> message)
    {
        var value = 0ul;
        for (var shift = 0; ; shift += 7)
        {
            var next = message[0];
            message = message[1..];
            value |= (ulong)(next & 0x7f) << shift;
            if (next < 0x80) return value;
        }
    }
}
