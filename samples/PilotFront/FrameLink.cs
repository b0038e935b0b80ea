using System.Buffers;
using System.IO.Pipelines;
using Membership.Protocol.Frames;

namespace PilotFront;

/// <summary>Reads and writes frames on one connection.</summary>
/// <param name="input">The received bytes.</param>
/// <param name="output">The bytes to send.</param>
/// <param name="bytesMax">The largest content of a received frame.</param>
internal sealed class FrameLink(PipeReader input, PipeWriter output, int bytesMax)
{
    private const int HeaderBytes = Frame.HeaderBytes;

    /// <summary>Reads one frame.</summary>
    /// <returns>The content; null when the other side has closed the connection between two frames.</returns>
    /// <exception cref="InvalidDataException">The frame is empty or too long.</exception>
    /// <exception cref="IOException">The connection ended within a frame.</exception>
    public async Task<byte[]?> ReadAsync(CancellationToken cancel)
    {
        while (true)
        {
            var read = await input.ReadAsync(cancel);
            var buffer = read.Buffer;
            if (TryTake(ref buffer, out var content))
            {
                input.AdvanceTo(buffer.Start);
                return content;
            }

            input.AdvanceTo(buffer.Start, buffer.End);
            if (!read.IsCompleted) continue;
            return buffer.IsEmpty ? null : throw new IOException("The connection ended within a frame.");
        }
    }

    /// <summary>Writes one frame.</summary>
    /// <exception cref="IOException">The connection is broken.</exception>
    public async Task WriteAsync(ReadOnlyMemory<byte> content, CancellationToken cancel)
    {
        WriteHeader(content.Length);
        output.Write(content.Span);
        var flushed = await output.FlushAsync(cancel);
        if (flushed.IsCompleted) throw new IOException("The other side has closed the connection.");
    }

    // The old registry sends longer answers than a replica, so this method does not use the limits of Frame.Read.
    private bool TryTake(ref ReadOnlySequence<byte> buffer, out byte[] content)
    {
        content = [];
        var reader = new SequenceReader<byte>(buffer);
        if (!reader.TryReadBigEndian(out int length)) return false;
        if (length < 1 || length > bytesMax)
        {
            input.AdvanceTo(buffer.End);
            throw new InvalidDataException($"A frame has 1 to {bytesMax} bytes.");
        }

        if (reader.Remaining < length) return false;
        content = buffer.Slice(HeaderBytes, length).ToArray();
        buffer = buffer.Slice(HeaderBytes + length);
        return true;
    }

    private void WriteHeader(int length)
    {
        System.Buffers.Binary.BinaryPrimitives.WriteInt32BigEndian(output.GetSpan(HeaderBytes), length);
        output.Advance(HeaderBytes);
    }
}
