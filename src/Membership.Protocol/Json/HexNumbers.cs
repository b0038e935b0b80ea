using System.Buffers;
using System.Buffers.Binary;
using System.Text.Json;

namespace Membership.Protocol.Json;

/// <summary>Reads and writes a text that has 16 hex digits for each of its numbers, such as a request id.</summary>
internal static class HexNumbers
{
    private const int Digits = 2 * sizeof(ulong);

    /// <summary>Writes a field with lower-case digits.</summary>
    public static void Write(Utf8JsonWriter json, JsonEncodedText key, ReadOnlySpan<ulong> numbers)
    {
        Span<byte> bytes = stackalloc byte[numbers.Length * sizeof(ulong)];
        Span<byte> digits = stackalloc byte[numbers.Length * Digits];
        for (var i = 0; i < numbers.Length; i++) BinaryPrimitives.WriteUInt64BigEndian(bytes[(i * sizeof(ulong))..], numbers[i]);
        Convert.TryToHexStringLower(bytes, digits, out _);
        json.WriteString(key, digits);
    }

    /// <summary>Reads digits in either case. Returns false unless the value is a text with exactly this many numbers.</summary>
    public static bool TryRead(JsonValue value, Span<ulong> numbers)
    {
        var digits = value.Token == JsonTokenType.String ? value.ToUtf8() : default;
        Span<byte> bytes = stackalloc byte[numbers.Length * sizeof(ulong)];
        if (digits.Length != numbers.Length * Digits || Convert.FromHexString(digits, bytes, out _, out _) != OperationStatus.Done) return false;
        for (var i = 0; i < numbers.Length; i++) numbers[i] = BinaryPrimitives.ReadUInt64BigEndian(bytes[(i * sizeof(ulong))..]);
        return true;
    }
}
