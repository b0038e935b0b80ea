using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;

namespace Membership.Protocol.Frames;

/// <summary>Reads and writes frames. A frame consists of a length (4 bytes, big-endian) and one JSON object of that length.</summary>
/// <remarks>Source: reference/protocol.md. Thread-safe.</remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class Frame
{
    /// <summary>The size of the header in bytes. The header contains the length of the content.</summary>
    public const int HeaderBytes = 4;

    /// <summary>The largest content of a frame in bytes: 4 MiB.</summary>
    public const int BytesMax = 4 * 1024 * 1024;

    /// <summary>The largest content of a frame in bytes on a connection that has not shown a valid credential yet: 256 KiB.</summary>
    public const int AnonymousBytesMax = 256 * 1024;

    /// <summary>Removes one frame from the start of the received bytes.</summary>
    /// <param name="buffer">The received bytes. If a frame is complete, the buffer starts after this frame on return. Otherwise it is unchanged.</param>
    /// <param name="bytesMax">The largest allowed content, 1 to <see cref="BytesMax"/> bytes.</param>
    /// <param name="content">The content as a part of the buffer, not a copy. Empty unless the frame is complete.</param>
    /// <returns>
    /// The status of the frame. It is <see cref="FrameStatus.Invalid"/> as soon as the header has arrived with a length of 0 or above the limit. In this case,
    /// answer with <see cref="Code.InvalidFrame"/> and close the connection.
    /// </returns>
    public static FrameStatus Read(ref ReadOnlySequence<byte> buffer, int bytesMax, out ReadOnlySequence<byte> content)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(bytesMax, 1);
        ArgumentOutOfRangeException.ThrowIfGreaterThan(bytesMax, BytesMax);
        content = default;
        if (buffer.Length < HeaderBytes) return FrameStatus.Incomplete;
        Span<byte> header = stackalloc byte[HeaderBytes];
        buffer.Slice(0, HeaderBytes).CopyTo(header);
        var length = BinaryPrimitives.ReadUInt32BigEndian(header);
        if (length == 0 || length > bytesMax) return FrameStatus.Invalid;
        if (buffer.Length < HeaderBytes + length) return FrameStatus.Incomplete;
        content = buffer.Slice(HeaderBytes, length);
        buffer = buffer.Slice(content.End);
        return FrameStatus.Complete;
    }

    /// <summary>Writes one frame.</summary>
    /// <param name="output">Receives the frame.</param>
    /// <param name="content">1 to <see cref="BytesMax"/> bytes.</param>
    /// <exception cref="ArgumentException">The content is empty or too long.</exception>
    public static void Write(IBufferWriter<byte> output, ReadOnlySpan<byte> content)
    {
        ArgumentNullException.ThrowIfNull(output);
        if (content.Length is 0 or > BytesMax) throw new ArgumentException("A frame has 1 byte to 4 MiB.", nameof(content));
        BinaryPrimitives.WriteInt32BigEndian(output.GetSpan(HeaderBytes), content.Length);
        output.Advance(HeaderBytes);
        output.Write(content);
    }

    /// <summary>Returns a frame whose content consists of two parts.</summary>
    /// <param name="content">The first part of the content.</param>
    /// <param name="rest">The second part of the content. The two parts together have 1 to <see cref="BytesMax"/> bytes.</param>
    /// <exception cref="ArgumentException">The content is empty or too long.</exception>
    internal static byte[] Of(ReadOnlySpan<byte> content, ReadOnlySpan<byte> rest = default)
    {
        var length = content.Length + rest.Length;
        if (length is 0 or > BytesMax) throw new ArgumentException("A frame has 1 byte to 4 MiB.", nameof(content));
        var frame = GC.AllocateUninitializedArray<byte>(HeaderBytes + length);
        BinaryPrimitives.WriteInt32BigEndian(frame, length);
        content.CopyTo(frame.AsSpan(HeaderBytes));
        rest.CopyTo(frame.AsSpan(HeaderBytes + content.Length));
        return frame;
    }
}
