using System.Buffers.Binary;

namespace Membership.Replication.Transport;

/// <summary>Reads messages. The length of each message, in four bytes, comes before the message. Not thread-safe.</summary>
/// <param name="stream">The connection.</param>
/// <param name="onBytes">Called with the length of each message that begins, and with 0 whenever bytes arrive.</param>
internal sealed class MessageReader(Stream stream, Action<int>? onBytes = null)
{
    /// <summary>The maximum size of a message in bytes: the largest proposal, with room for the rest of the message.</summary>
    public static readonly int MessageBytesMax = Limits.Production.MutationBytesMax + 16 * 1024;

    private const int HeaderLength = 4;
    private const int BufferLength = 16 * 1024;

    private byte[] _buffer = new byte[BufferLength];
    private int _start;
    private int _end;

    /// <summary>The number of bytes that have arrived. Any thread may read it.</summary>
    public long Received { get; private set; }

    /// <summary>Returns the next message, which is valid until the next call; null at the end of the connection.</summary>
    /// <exception cref="InvalidDataException">The message is empty or too long. It was not read.</exception>
    /// <exception cref="IOException">The connection broke, or ended within a message.</exception>
    public async ValueTask<ReadOnlyMemory<byte>?> ReadAsync(CancellationToken cancellationToken = default)
    {
        if (_start == _end) ShrinkBuffer();
        if (!await FillAsync(HeaderLength, cancellationToken).ConfigureAwait(false)) return null;
        var length = BinaryPrimitives.ReadUInt32BigEndian(_buffer.AsSpan(_start));
        if (length == 0 || length > MessageBytesMax) throw new InvalidDataException($"a message of {length} bytes");
        onBytes?.Invoke((int)length);
        await FillAsync(HeaderLength + (int)length, cancellationToken).ConfigureAwait(false);
        var message = _buffer.AsMemory(_start + HeaderLength, (int)length);
        _start += HeaderLength + (int)length;
        return message;
    }

    // The buffer grows only as data arrives, so a peer cannot use up memory by sending a large length.
    private async ValueTask<bool> FillAsync(int count, CancellationToken cancellationToken)
    {
        while (_end - _start < count)
        {
            if (_end == _buffer.Length) MakeRoom();
            var read = await stream.ReadAsync(_buffer.AsMemory(_end), cancellationToken).ConfigureAwait(false);
            if (read == 0) return _end == _start ? false : throw new EndOfStreamException("the connection closed in the middle of a message");
            _end += read;
            Received += read;
            onBytes?.Invoke(0);
        }

        return true;
    }

    private void MakeRoom()
    {
        var target = _start >= _buffer.Length / 2 ? _buffer : new byte[_buffer.Length * 2];
        _buffer.AsSpan(_start, _end - _start).CopyTo(target);
        _buffer = target;
        _end -= _start;
        _start = 0;
    }

    private void ShrinkBuffer()
    {
        _start = 0;
        _end = 0;
        if (_buffer.Length > 16 * BufferLength) _buffer = new byte[BufferLength];
    }
}
