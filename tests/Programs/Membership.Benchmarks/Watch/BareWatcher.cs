using System.Buffers.Binary;
using System.Buffers.Text;
using System.Net.Sockets;
using System.Text;
using Membership.Benchmarks.Replicas;

namespace Membership.Benchmarks.Watch;

/// <summary>Watches one network. It only reads the parts of a page that it needs for the next request.</summary>
/// <remarks>
/// Real watchers run on other machines. These share the processors with the replicas, so one thread serves all of them in turn. Not thread-safe.
/// </remarks>
internal sealed class BareWatcher : IDisposable
{
    private const int HeaderBytes = 4;

    // An answer states at its end the next revision and whether more events follow, and at its beginning whether events are gone.
    private const int EdgeBytes = 96;
    private const int BufferBytes = 32 << 10;

    private static readonly TimeSpan PauseAfterRefusal = TimeSpan.FromMilliseconds(100);

    private readonly int _network;
    private readonly Socket _socket;
    private byte[] _buffer = new byte[BufferBytes];
    private int _held;
    private ulong _revision;
    private long? _asksAt;

    /// <summary>Starts the watch.</summary>
    /// <param name="port">The port of the replica.</param>
    /// <param name="network">The network.</param>
    /// <param name="revision">The first revision.</param>
    public BareWatcher(int port, int network, ulong revision)
    {
        (_network, _revision) = (network, revision);
        _socket = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        _socket.Connect(ReplicaPlan.Loopback(port));
        Ask();
        _socket.Blocking = false;
    }

    public long Bytes { get; private set; }

    public long Pages { get; private set; }

    /// <summary>The number of times that the requested events were gone.</summary>
    public int Gaps { get; private set; }

    /// <summary>Reads the available data, and requests more when the replica waits for a request.</summary>
    /// <exception cref="EndOfStreamException">The replica has closed the connection.</exception>
    public void Look()
    {
        if (_asksAt <= Environment.TickCount64) Ask();
        bool isFull;
        do
        {
            if (_held == _buffer.Length) Array.Resize(ref _buffer, 2 * _held);
            var read = _socket.Receive(_buffer.AsSpan(_held), SocketFlags.None, out var error);
            if (error == SocketError.WouldBlock) return;
            if (read == 0 || error != SocketError.Success) throw new EndOfStreamException($"The replica has closed the connection: {error}.");
            _held += read;
            isFull = _held == _buffer.Length;
            TakeFrames();
        }
        while (isFull);
    }

    /// <inheritdoc/>
    public void Dispose() => _socket.Dispose();

    private void TakeFrames()
    {
        var taken = 0;
        while (_held - taken >= HeaderBytes)
        {
            var end = taken + HeaderBytes + BinaryPrimitives.ReadInt32BigEndian(_buffer.AsSpan(taken));
            if (end > _held) break;
            Take(_buffer.AsSpan((taken + HeaderBytes)..end));
            taken = end;
        }

        if (taken == 0) return;
        _buffer.AsSpan(taken, _held - taken).CopyTo(_buffer);
        _held -= taken;
    }

    private void Take(ReadOnlySpan<byte> content)
    {
        if (content.EndsWith("\"code\":\"unavailable\"}"u8))
        {
            _asksAt = Environment.TickCount64 + (long)PauseAfterRefusal.TotalMilliseconds;
            return;
        }

        Pages++;
        Bytes += content.Length;
        var isGap = content[..Math.Min(content.Length, EdgeBytes)].IndexOf("\"gone\":true"u8) > 0;
        if (isGap) Gaps++;
        var end = content[^Math.Min(content.Length, EdgeBytes)..];
        var name = isGap ? "\"oldest\":"u8 : "\"next_revision\":"u8;
        var place = end.LastIndexOf(name);
        if (place < 0 || !Utf8Parser.TryParse(end[(place + name.Length)..], out _revision, out _))
            throw new InvalidOperationException(Encoding.UTF8.GetString(content));
        if (!content.EndsWith("\"more\":true}"u8)) Ask();
    }

    private void Ask()
    {
        _asksAt = null;
        var content = $$"""{"type":"watch","from_revision":{{_revision}},"network_id":{{_network}},"max":1000,"wait_ms":30000,"follow":true,"admin_token":"{{ReplicaPlan.AdminToken}}"}""";
        var frame = new byte[HeaderBytes + content.Length];
        BinaryPrimitives.WriteInt32BigEndian(frame, content.Length);
        Encoding.UTF8.GetBytes(content, frame.AsSpan(HeaderBytes));
        _socket.Send(frame);
    }
}
