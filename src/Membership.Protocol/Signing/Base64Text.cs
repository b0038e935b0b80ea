using System.Buffers;
using System.Buffers.Text;
using System.Diagnostics.CodeAnalysis;
using System.Text;

namespace Membership.Protocol.Signing;

/// <summary>Decodes standard base64 with padding. White space is invalid. The unused bits of the last digit must be 0.</summary>
internal static class Base64Text
{
    /// <summary>Decodes a text.</summary>
    public static bool TryDecode(string text, [NotNullWhen(true)] out byte[]? bytes) => TryDecode(Encoding.UTF8.GetBytes(text), out bytes);

    /// <summary>Decodes the UTF-8 bytes of a text.</summary>
    public static bool TryDecode(ReadOnlySpan<byte> text, [NotNullWhen(true)] out byte[]? bytes)
    {
        bytes = null;
        if (text.Length % 4 != 0) return false;
        var decoded = new byte[Base64.GetMaxDecodedFromUtf8Length(text.Length)];
        if (Base64.DecodeFromUtf8(text, decoded, out var read, out var written) != OperationStatus.Done || read != text.Length) return false;
        bytes = decoded.AsSpan(0, written).ToArray();

        // The decoder skips white space.
        return text.Length == Base64.GetEncodedLength(written);
    }
}
