using DotNext.Buffers;
using DotNext.IO;
using DotNext.IO.Log;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Membership.Replication.Storage;

/// <summary>An entry that was read completely from a leader's connection.</summary>
/// <remarks>May own a pooled buffer. Do not use the entry after <see cref="Dispose"/>.</remarks>
internal sealed class ReceivedEntry : IDisposable
{
    private readonly PoolingArrayBufferWriter<byte>? _buffer;

    private ReceivedEntry(NewEntry entry, long? announced, PoolingArrayBufferWriter<byte>? buffer)
    {
        if (announced < entry.Payload.Length) throw new InvalidDataException($"The leader announced {announced} bytes and sent {entry.Payload.Length}.");
        (Entry, IsPlaceholder, _buffer) = (entry, announced > entry.Payload.Length, buffer);
    }

    /// <summary>
    /// True when the leader sent the entry's bytes before this request. Until <see cref="Complete"/> is called, the payload of <see cref="Entry"/> is only the
    /// hash of these bytes.
    /// </summary>
    public bool IsPlaceholder { get; }

    /// <summary>The term of the leader that created the entry.</summary>
    public long Term => Entry.Term;

    /// <summary>The entry. Valid until this object is disposed.</summary>
    public NewEntry Entry { get; private set; }

    /// <summary>Reads one entry completely. Bytes that are in memory already are not copied.</summary>
    /// <exception cref="InvalidDataException">The payload is longer than the leader declared.</exception>
    public static async ValueTask<ReceivedEntry> ReadAsync<TEntry>(TEntry source, CancellationToken token)
        where TEntry : IRaftLogEntry
    {
        var (entry, announced) = (new NewEntry(source.Term, source.CommandId, source.IsConfiguration, default), source.Length);
        if (source.TryGetMemory(out var payload)) return new(entry with { Payload = payload }, announced, null);
        var buffer = new PoolingArrayBufferWriter<byte> { Capacity = int.CreateSaturating(announced ?? 0) };
        try
        {
            await source.WriteToAsync(buffer, token).ConfigureAwait(false);
            return new(entry with { Payload = buffer.WrittenMemory }, announced, buffer);
        }
        catch
        {
            buffer.Dispose();
            throw;
        }
    }

    /// <summary>Replaces the hash with the entry's bytes, which the leader sent before this request.</summary>
    public void Complete(ReadOnlyMemory<byte> payload) => Entry = Entry with { Payload = payload };

    /// <inheritdoc/>
    public void Dispose() => _buffer?.Dispose();
}
