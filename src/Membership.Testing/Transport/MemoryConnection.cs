using System.Net;
using System.Net.Sockets;
using System.Threading.Channels;
using Membership.Replication.Transport;

namespace Membership.Testing.Transport;

/// <summary>One end of a connection in a <see cref="MemoryNetwork"/>. As with TCP, a write ends when its bytes are in a buffer of limited size.</summary>
internal sealed class MemoryConnection : Stream, INetworkConnection
{
    private const int PacketBytesMax = 8 << 10;
    private const int PacketsMax = 64;

    private readonly Link _sending;
    private readonly string _acceptor;
    private readonly LinkFaults _faults;
    private readonly Channel<Packet> _in;
    private readonly Channel<Packet> _out;
    private readonly CancellationTokenSource _closed = new();
    private Packet _arriving;

    private MemoryConnection(Link sending, string acceptor, LinkFaults faults, Channel<Packet> input, Channel<Packet> output) =>
        (_sending, _acceptor, _faults, _in, _out) = (sending, acceptor, faults, input, output);

    public IPEndPoint? RemoteEndPoint { get; } = new(IPAddress.Loopback, 0);

    public bool IsClosed => _arriving.Bytes.IsEmpty && _in.Reader.Completion.IsCompleted && !_faults.IsCut(_sending.Back);

    public override bool CanRead => true;

    public override bool CanSeek => false;

    public override bool CanWrite => true;

    public override long Length => throw new NotSupportedException();

    public override long Position
    {
        get => throw new NotSupportedException();
        set => throw new NotSupportedException();
    }

    private TimeProvider Time => _faults.Time;

    private TimeSpan TimeToArrival => _arriving.Bytes.IsEmpty ? TimeSpan.Zero : Time.GetElapsedTime(Time.GetTimestamp(), _arriving.Due);

    /// <summary>Returns the connecting end and the accepting end of a new connection. Both use the clock of <paramref name="faults"/>.</summary>
    public static (MemoryConnection Near, MemoryConnection Far) Pair(Link link, LinkFaults faults)
    {
        var (there, back) = (Channel.CreateBounded<Packet>(PacketsMax), Channel.CreateBounded<Packet>(PacketsMax));
        return (new(link, link.To, faults, back, there), new(link.Back, link.To, faults, there, back));
    }

    public Stream OpenStream() => this;

    public override ValueTask<int> ReadAsync(Memory<byte> buffer, CancellationToken cancellationToken = default) =>
        !cancellationToken.IsCancellationRequested && HasBytesNow() ? new(Take(buffer)) : WaitAndReadAsync(buffer, cancellationToken);

    public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
    {
        if (_faults.IsBroken(_sending)) throw Reset();
        try
        {
            while (!buffer.IsEmpty)
            {
                var count = int.Min(buffer.Length, PacketBytesMax);
                if (_faults.RateOf(_sending, _acceptor) is { } rate) await rate.TakeAsync(count, cancellationToken).ConfigureAwait(false);
                var due = Time.GetTimestamp() + (long)(_faults.DelayOf(_sending).TotalSeconds * Time.TimestampFrequency);
                await _out.Writer.WriteAsync(new(buffer[..count].ToArray(), due), cancellationToken).ConfigureAwait(false);
                buffer = buffer[count..];
            }
        }
        catch (ChannelClosedException)
        {
            // Over a cut link, this end cannot learn that the other one has closed.
            if (_closed.IsCancellationRequested || !_faults.IsCut(_sending.Back)) throw Broken(SocketError.ConnectionReset);
        }
    }

    public override Task FlushAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public override void Flush()
    {
    }

    public override int Read(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override void Write(byte[] buffer, int offset, int count) => throw new NotSupportedException();

    public override long Seek(long offset, SeekOrigin origin) => throw new NotSupportedException();

    public override void SetLength(long value) => throw new NotSupportedException();

    protected override void Dispose(bool disposing)
    {
        // The source has no timer, so it needs no disposal. Its callbacks run on another thread, because the caller may hold a lock.
        _ = _closed.CancelAsync();
        _out.Writer.TryComplete();
        _in.Writer.TryComplete();
        base.Dispose(disposing);
    }

    private static IOException Broken(SocketError error) => new("The connection is closed.", new SocketException((int)error));

    private IOException Reset()
    {
        Dispose();
        return Broken(SocketError.ConnectionReset);
    }

    private bool HasBytesNow() =>
        !_closed.IsCancellationRequested && (!_arriving.Bytes.IsEmpty || _in.Reader.TryRead(out _arriving))
        && TimeToArrival <= TimeSpan.Zero && !_faults.IsCut(_sending.Back, _arriving.Bytes.Length);

    private async ValueTask<int> WaitAndReadAsync(Memory<byte> buffer, CancellationToken token)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(token, _closed.Token);
        try
        {
            // At the end of the stream, the packet stays empty.
            if (_arriving.Bytes.IsEmpty && await _in.Reader.WaitToReadAsync(end.Token).ConfigureAwait(false)) _in.Reader.TryRead(out _arriving);
            if (TimeToArrival is { Ticks: > 0 } left) await Task.Delay(left, Time, end.Token).ConfigureAwait(false);
            if (!await _faults.PassAsync(_sending.Back, _arriving.Bytes.Length, end.Token).ConfigureAwait(false)) throw Reset();
        }
        catch (OperationCanceledException)
        {
            token.ThrowIfCancellationRequested();
            throw Broken(SocketError.OperationAborted);
        }

        return Take(buffer);
    }

    private int Take(Memory<byte> buffer)
    {
        var count = int.Min(buffer.Length, _arriving.Bytes.Length);
        _arriving.Bytes[..count].CopyTo(buffer);
        _arriving = _arriving with { Bytes = _arriving.Bytes[count..] };
        return count;
    }

    private readonly record struct Packet(ReadOnlyMemory<byte> Bytes, long Due);
}
