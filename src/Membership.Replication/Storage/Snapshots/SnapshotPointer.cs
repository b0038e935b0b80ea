using System.Buffers;
using DotNext.IO;
using DotNext.Net.Cluster.Consensus.Raft.StateMachine;
using Membership.Private.MessagePack;
using Membership.Replication.Transport;
using SerializerFoundation;

namespace Membership.Replication.Storage;

/// <summary>
/// The message that Raft sends instead of a snapshot: it identifies the file and a replica that has the file. The receiver fetches the file over the peer
/// channel. Format: <c>[format, index, term, length, SHA-256, sender]</c>.
/// </summary>
/// <param name="Index">The index of the last log entry that was applied to the state.</param>
/// <param name="Term">The term of that entry.</param>
/// <param name="Length">The size of the file in bytes.</param>
/// <param name="Hash">The SHA-256 of the file.</param>
/// <param name="Sender">The peer address of the replica that sends the pointer: host and port, at most 255 characters.</param>
internal sealed record SnapshotPointer(long Index, long Term, long Length, SnapshotHash Hash, string Sender)
{
    /// <summary>The format that this version writes, and the newest one that it reads.</summary>
    public const uint Newest = 1;

    private const int Fields = 6;
    private const int SenderLengthMax = 255;
    private const int BytesMax = 1024;

    /// <summary>Creates the pointer to a file.</summary>
    public static SnapshotPointer To(SnapshotFile file, string sender) => new(file.Index, file.Term, file.Length, file.Hash, sender);

    /// <summary>Serializes the pointer.</summary>
    public byte[] Encode()
    {
        var output = new ArrayBufferWriter<byte>(128);
        var w = new BufferWriterWriteBuffer(output);
        w.WriteArrayHeader(Fields);
        w.WriteUInt32(Newest);
        w.WriteInt64(Index);
        w.WriteInt64(Term);
        w.WriteInt64(Length);
        w.WriteBinary(Hash.ToArray());
        w.WriteString(Sender);
        w.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <summary>Deserializes a pointer.</summary>
    /// <exception cref="InvalidDataException">The bytes are not a valid pointer.</exception>
    /// <exception cref="UnsupportedFormatException">A newer version of the library wrote the pointer.</exception>
    public static SnapshotPointer Decode(in ReadOnlySequence<byte> bytes)
    {
        if (bytes.Length > BytesMax) throw new InvalidDataException($"snapshot pointer rejected: {bytes.Length} bytes");
        return PeerFormat.Read(bytes.ToArray(), "snapshot pointer", Read);
    }

    private static SnapshotPointer Read(ref ReadOnlySpanReadBuffer r)
    {
        var fields = r.ReadArrayHeader();
        if (fields < 1) throw new InvalidDataException("no fields");
        var format = r.ReadUInt32();
        // Check the format first: a newer one may have other fields.
        if (format > Newest) throw new UnsupportedFormatException("snapshot pointer", format, Newest);
        if (format == 0) throw new InvalidDataException("format 0");
        if (fields != Fields) throw new InvalidDataException($"{fields} fields");
        var pointer = new SnapshotPointer(
            ReadPositive(ref r, "index"), ReadPositive(ref r, "term"), ReadPositive(ref r, "length"), ReadHash(ref r), ReadSender(ref r));
        return pointer;
    }

    private static long ReadPositive(ref ReadOnlySpanReadBuffer r, string field)
    {
        var value = r.ReadInt64();
        return value > 0 ? value : throw new InvalidDataException($"{field} {value}");
    }

    private static SnapshotHash ReadHash(ref ReadOnlySpanReadBuffer r)
    {
        var hash = r.ReadBinary();
        return hash.Length == SnapshotHash.Length ? new(hash) : throw new InvalidDataException($"a hash of {hash.Length} bytes");
    }

    private static string ReadSender(ref ReadOnlySpanReadBuffer r)
    {
        var sender = r.ReadString();
        return sender is { Length: >= 1 and <= SenderLengthMax } ? sender : throw new InvalidDataException("sender");
    }
}

/// <summary>A snapshot as Raft sends it: only a pointer to the file. So a snapshot request is always short.</summary>
internal sealed class PublishedSnapshot(SnapshotFile file, string sender) : ISnapshot
{
    private readonly byte[] _pointer = SnapshotPointer.To(file, sender).Encode();

    /// <summary>The snapshot file.</summary>
    public SnapshotFile File => file;

    /// <inheritdoc/>
    public long Index => file.Index;

    /// <inheritdoc/>
    public long Term => file.Term;

    /// <inheritdoc/>
    public long? Length => _pointer.Length;

    /// <inheritdoc/>
    public bool IsReusable => true;

    /// <inheritdoc/>
    public bool TryGetMemory(out ReadOnlyMemory<byte> memory)
    {
        memory = _pointer;
        return true;
    }

    /// <inheritdoc/>
    public ValueTask WriteToAsync<TWriter>(TWriter writer, CancellationToken token)
        where TWriter : IAsyncBinaryWriter => writer.Invoke(_pointer, token);
}

/// <summary>A peer from which snapshot files can be fetched.</summary>
internal interface ISnapshotSource
{
    /// <summary>The name of the peer in messages.</summary>
    string Name { get; }

    /// <summary>Returns true when the peer has the file. In that case the peer keeps the file for a while.</summary>
    /// <exception cref="PeerUnavailableException">The peer did not answer.</exception>
    Task<bool> HasSnapshotAsync(SnapshotHash hash, CancellationToken cancellationToken);

    /// <summary>Reads a part of the file.</summary>
    /// <returns>The bytes; null when the peer does not have the file. At the end of the file, there are fewer than <paramref name="length"/> bytes.</returns>
    /// <exception cref="PeerUnavailableException">The peer did not answer.</exception>
    Task<ReadOnlyMemory<byte>?> ReadSnapshotChunkAsync(
        SnapshotHash hash, long offset, int length, CancellationToken cancellationToken);
}

/// <summary>The leader's snapshot has not arrived yet. Only the leader's request fails, and the leader repeats it.</summary>
internal sealed class SnapshotNotReadyException(string message, Exception? innerException = null) : Exception(message, innerException);
