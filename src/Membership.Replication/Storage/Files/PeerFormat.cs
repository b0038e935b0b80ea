using Membership.Private.MessagePack;
using SerializerFoundation;

namespace Membership.Replication.Storage;

/// <summary>Reads MessagePack from other replicas strictly, and reports every error in the data as one exception type.</summary>
internal static class PeerFormat
{
    /// <summary>Reads a value that must use all of the bytes.</summary>
    /// <exception cref="InvalidDataException">The bytes are invalid. The message names the value and the problem.</exception>
    public static T Read<T>(ReadOnlyMemory<byte> bytes, string what, ValueReader<T> read)
    {
        try
        {
            var reader = new ReadOnlySpanReadBuffer(bytes.Span);
            var value = read(ref reader);
            return reader.BytesRemaining == 0 ? value : throw new InvalidDataException("bytes after the end");
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw new InvalidDataException($"{what} rejected: {e.Message}", e);
        }
    }

    /// <summary>Reads the header of an array that must have exactly this number of items.</summary>
    public static void ReadArrayHeaderOf(ref ReadOnlySpanReadBuffer r, int count)
    {
        if (r.ReadArrayHeader() != count) throw new InvalidDataException($"not {count} fields");
    }

    // The id of a trace reports a wrong length as an argument that is out of range.
    private static bool IsMalformed(Exception e) => e is InvalidDataException or MessagePackSerializationException or ArgumentOutOfRangeException;

    /// <summary>Reads a value.</summary>
    public delegate T ValueReader<out T>(ref ReadOnlySpanReadBuffer reader);
}
