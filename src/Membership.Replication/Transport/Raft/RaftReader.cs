using System.Buffers;
using System.Buffers.Binary;
using System.Runtime.CompilerServices;
using DotNext.Buffers;
using DotNext.Buffers.Binary;
using DotNext.Net.Cluster;

namespace Membership.Replication.Transport;

/// <summary>Reads whole Raft requests from a stream. Memory grows only with the bytes that have arrived.</summary>
/// <remarks>Not thread-safe. The payloads of a request are valid until the next call of <see cref="WaitAsync"/>.</remarks>
internal sealed class RaftReader(Stream stream)
{
    /// <summary>The size of the largest request that is read. A leader sends 4 MiB of entries, or one entry that is a little larger.</summary>
    public const int RequestBytesMax = 32 << 20;

    // A request of usual size arrives with one read.
    private const int UsualBytes = 16 << 10;

    private readonly byte[] _usual = new byte[UsualBytes];
    private readonly List<(RaftEntry Header, Range Payload)> _entries = [];

    // Holds the request from its first byte. The bytes from _next to _end have arrived, but were not read yet.
    private byte[] _buffer = [];
    private int _next;
    private int _end;

    /// <summary>Waits for the first byte of the next request. Returns false when the other end has closed the connection.</summary>
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    public async ValueTask<bool> WaitAsync(CancellationToken token)
    {
        if (_next < _end) throw new InvalidDataException("A Raft request arrived before the previous response was sent.");
        Use(_usual);
        _next = 0;
        _end = await stream.ReadAsync(_buffer, token).ConfigureAwait(false);
        return _end > 0;
    }

    /// <summary>Reads the request whose first byte has arrived.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a request, or the request is too large.</exception>
    /// <exception cref="EndOfStreamException">The connection ended within the request.</exception>
    public async ValueTask<RaftRequest> ReadAsync(CancellationToken token)
    {
        var kind = (RaftRequestKind)_buffer[_next++];
        var header = await TakeAsync(RaftFormat.HeaderBytes(kind), token).ConfigureAwait(false);
        var request = ReadHeader(kind, _buffer.AsSpan(header), out var count);
        if (kind == RaftRequestKind.Snapshot)
        {
            var configuration = await TakePayloadAsync(token).ConfigureAwait(false);
            var snapshot = await TakePayloadAsync(token).ConfigureAwait(false);
            return request with { Configuration = _buffer.AsMemory(configuration), Entries = [request.Entries[0] with { Payload = _buffer.AsMemory(snapshot) }] };
        }

        _entries.Clear();
        while (_entries.Count < count)
        {
            header = await TakeAsync(RaftFormat.EntryHeaderBytes, token).ConfigureAwait(false);
            _entries.Add((RaftFormat.ReadEntryHeader(_buffer.AsSpan(header)), await TakePayloadAsync(token).ConfigureAwait(false)));
        }

        return count == 0 ? request : request with { Entries = [.. _entries.Select(entry => entry.Header with { Payload = _buffer.AsMemory(entry.Payload) })] };
    }

    private static RaftRequest ReadHeader(RaftRequestKind kind, ReadOnlySpan<byte> bytes, out int count)
    {
        var reader = new SpanReader<byte>(bytes);
        var (sender, term, index) = (new ClusterMemberId(reader.Read(ClusterMemberId.Size)), Number(ref reader), Number(ref reader));
        var snapshot = kind == RaftRequestKind.Snapshot ? RaftFormat.ReadEntryHeader(reader.Read(RaftFormat.EntryHeaderBytes)) : default(RaftEntry?);
        var request = new RaftRequest(kind, sender, term, new(index, snapshot?.Term ?? Number(ref reader)))
        {
            Entries = snapshot is null ? [] : [snapshot.Value],
            ConfigurationVersion = snapshot is null ? 0 : Number(ref reader),
            CommitIndex = kind == RaftRequestKind.Append ? Number(ref reader) : 0,
        };
        count = kind == RaftRequestKind.Append ? reader.ReadLittleEndian<int>() : 0;
        return count is >= 0 and <= RequestBytesMax / RaftFormat.EntryHeaderBytes && reader.ReadLittleEndian<int>() == RaftFormat.MachineVersion
            ? request
            : throw new InvalidDataException("A Raft request has an impossible number of entries, or an unknown version.");
    }

    private static long Number(ref SpanReader<byte> reader) =>
        reader.ReadLittleEndian<long>() is >= 0 and var number ? number : throw new InvalidDataException("A Raft request has a negative term or index.");

    private async ValueTask<Range> TakePayloadAsync(CancellationToken token)
    {
        var at = await TakeAsync(RaftFormat.PartHeaderBytes, token).ConfigureAwait(false);
        var header = BinaryPrimitives.ReadInt32LittleEndian(_buffer.AsSpan(at));
        if ((header & RaftFormat.LastPart) == 0) throw new InvalidDataException("A Raft request has a payload in several parts.");
        return await TakeAsync(header & ~RaftFormat.LastPart, token).ConfigureAwait(false);
    }

    // Returns the place of the next bytes in the buffer. The buffer may be replaced, but places stay the same.
    private async ValueTask<Range> TakeAsync(int count, CancellationToken token)
    {
        if (count > RequestBytesMax - _next) throw new InvalidDataException($"A Raft request has more than {RequestBytesMax} bytes.");
        while (_end - _next < count)
        {
            if (_end == _buffer.Length) Grow();
            var arrived = await stream.ReadAsync(_buffer.AsMemory(_end), token).ConfigureAwait(false);
            _end += arrived > 0 ? arrived : throw new EndOfStreamException("The connection closed in the middle of a request.");
        }

        return _next..(_next += count);
    }

    private void Grow()
    {
        var larger = ArrayPool<byte>.Shared.Rent(4 * _buffer.Length);
        _buffer.CopyTo(larger, 0);
        Use(larger);
    }

    private void Use(byte[] buffer)
    {
        if (_buffer.Length > UsualBytes) ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = buffer;
    }
}
