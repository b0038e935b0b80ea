namespace Membership.Client;

/// <summary>The body of an event stream. It limits the size of an event, and reports the progress of a long one.</summary>
/// <param name="body">The response body. The caller disposes it.</param>
/// <param name="progressed">Called after each 4 KiB of an event. A proxy's keep-alive comments are too small to reach that before the stream times out.</param>
internal sealed class EventBody(Stream body, Action progressed) : Stream
{
    private const int ProgressBytes = 4096;

    private int _bytes;

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => false;

    public override long Length => throw new NotSupportedException();

    public override long Position { get => throw new NotSupportedException(); set => throw new NotSupportedException(); }

    /// <summary>Starts to count the next event.</summary>
    public void EndEvent() => _bytes = 0;

    public override async ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default)
    {
        var count = await body.ReadAsync(buffer, cancellationToken).ConfigureAwait(false);
        if ((_bytes % ProgressBytes) + count >= ProgressBytes) progressed();
        _bytes += count;
        return _bytes <= HostHandler.ResponseBytesMax ? count : throw new InvalidDataException("An event of the peer stream exceeds 16 MiB.");
    }

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();
}
