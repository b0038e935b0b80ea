using System.IO.Hashing;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft;

namespace Membership.Replication.Storage;

/// <summary>
/// Takes the place of an entry in a request when the follower already has the entry's bytes. The placeholder declares the full length of the entry, but
/// contains only the hash of the bytes.
/// </summary>
internal sealed class EntryPlaceholder(LogEntry entry) : IRaftLogEntry
{
    private readonly ReadOnlyMemory<byte> _hash = PartialEntry.HashOf(entry.Payload.Span);

    /// <inheritdoc/>
    public long Term => entry.Term;

    /// <inheritdoc/>
    public int? CommandId => entry.CommandId;

    /// <inheritdoc/>
    public bool IsConfiguration => entry.IsConfiguration;

    /// <inheritdoc/>
    public long? Length => entry.Length;

    /// <inheritdoc/>
    public bool IsReusable => true;

    /// <inheritdoc/>
    public bool TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = _hash;
        return true;
    }

    /// <inheritdoc/>
    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter => writer.Invoke(_hash, token);
}

/// <summary>
/// Collects the parts of a large entry. The leader sends them before the Raft request that refers to the entry. Only that request adds the entry to the log.
/// The replica acknowledges the entry only when it is on the disk.
/// </summary>
/// <remarks>Thread-safe. Holds one entry at a time: a part of another entry replaces it.</remarks>
internal sealed class PartialEntry
{
    private readonly Lock _sync = new();
    private EntryId _id;
    private byte[] _bytes = [];
    private int _count;
    private long _index = long.MaxValue;

    /// <summary>Adds a part of an entry.</summary>
    /// <param name="id">The entry.</param>
    /// <param name="length">The length of the whole entry, in bytes.</param>
    /// <param name="offset">The position of the part in the entry.</param>
    /// <param name="part">The bytes. A part that has already arrived has no effect. A part that would leave a gap is ignored.</param>
    /// <returns>The number of bytes received so far, from the start of the entry.</returns>
    public int AddPart(EntryId id, int length, int offset, ReadOnlySpan<byte> part)
    {
        lock (_sync)
        {
            if (id != _id || length != _bytes.Length) Start(id, GC.AllocateUninitializedArray<byte>(length), id.Index);
            var known = _count - offset;
            if (known < 0 || known >= part.Length) return _count;
            part[known..].CopyTo(_bytes.AsSpan(_count));
            return _count += part.Length - known;
        }
    }

    /// <summary>Returns the bytes of an entry; null when they are incomplete or do not match the leader's hash.</summary>
    public ReadOnlyMemory<byte>? FindComplete(EntryId id, ReadOnlySpan<byte> hash)
    {
        lock (_sync)
        {
            if (id != _id || _count < _bytes.Length || !hash.SequenceEqual(HashOf(_bytes))) return null;
            return _bytes;
        }
    }

    /// <summary>Releases the entry when its index is at most <paramref name="index"/>, because the log has all entries up to that index.</summary>
    public void ReleaseThrough(long index)
    {
        if (Volatile.Read(ref _index) > index) return;
        lock (_sync) Start(default, [], long.MaxValue);
    }

    /// <summary>Returns the hash by which a follower recognizes the entry's bytes.</summary>
    public static byte[] HashOf(ReadOnlySpan<byte> payload) => XxHash3.Hash(payload);

    private void Start(EntryId id, byte[] bytes, long index)
    {
        _id = id;
        _bytes = bytes;
        _count = 0;
        _index = index;
    }
}
