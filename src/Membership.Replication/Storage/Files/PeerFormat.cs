using MessagePack;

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
            var reader = new MessagePackReader(bytes);
            var value = read(ref reader);
            return reader.End ? value : throw new InvalidDataException("bytes after the end");
        }
        catch (Exception e) when (IsMalformed(e))
        {
            throw new InvalidDataException($"{what} rejected: {e.Message}", e);
        }
    }

    /// <summary>Reads bytes without copying them. The result refers to the memory of the reader.</summary>
    public static ReadOnlyMemory<byte> ReadBytesInPlace(ref MessagePackReader r)
    {
        var bytes = r.ReadBytes() ?? throw new InvalidDataException("bytes missing");
        // The reader works on contiguous memory, so each part is contiguous, too.
        return bytes.First;
    }

    /// <summary>Reads the header of an array that must have exactly this number of items.</summary>
    public static void ReadArrayHeaderOf(ref MessagePackReader r, int count)
    {
        if (r.ReadArrayHeader() != count) throw new InvalidDataException($"not {count} fields");
    }

    // For a length above 2 GiB, the MessagePack package computes a negative length and throws ArgumentOutOfRangeException later.
    private static bool IsMalformed(Exception e) => e
        is InvalidDataException
        or MessagePackSerializationException
        or EndOfStreamException
        or OverflowException
        or ArgumentOutOfRangeException;

    /// <summary>Reads a value.</summary>
    public delegate T ValueReader<out T>(ref MessagePackReader reader);
}
