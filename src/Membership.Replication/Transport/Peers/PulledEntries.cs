using System.Buffers;
using System.IO.Compression;
using Membership.Private.MessagePack;
using Membership.Replication.Storage;
using SerializerFoundation;
using static Membership.Replication.Transport.PeerValues;

namespace Membership.Replication.Transport;

/// <summary>
/// The wire format of the entries for a reader: an array of entries, or the length and the Brotli form of that array. Successive entries are much alike, and
/// one TCP connection carries little on a long link that loses packets.
/// </summary>
internal static class PulledEntries
{
    // Fewer bytes fit into one packet.
    private const int CompressedBytesMin = 1024;

    private const int Quality = 2;
    private const int WindowBits = 16;

    private static readonly PeerValue<RaftEntry[]> Plain = ArrayOf(new PeerValue<RaftEntry>(WriteEntry, ReadEntry));

    /// <summary>The format.</summary>
    public static PeerValue<(RaftEntry[] Entries, bool MayCompress)> Format { get; } = new(Write, (ref r) => (Read(ref r), false));

    private static void Write(ref BufferWriterWriteBuffer w, (RaftEntry[] Entries, bool MayCompress) sent)
    {
        var plain = new ArrayBufferWriter<byte>();
        var writer = new BufferWriterWriteBuffer(plain);
        Plain.Write(ref writer, sent.Entries);
        writer.Flush();
        var compressed = !sent.MayCompress || plain.WrittenCount < CompressedBytesMin ? [] : new byte[plain.WrittenCount];
        if (compressed.Length == 0 || !BrotliEncoder.TryCompress(plain.WrittenSpan, compressed, out var length, Quality, WindowBits))
        {
            w.WriteRaw(plain.WrittenSpan);
            return;
        }

        w.WriteMapHeader(1);
        w.WriteInt32(plain.WrittenCount);
        w.WriteBinary(compressed.AsSpan(0, length));
    }

    private static RaftEntry[] Read(ref ReadOnlySpanReadBuffer r)
    {
        if (!r.TryPeek(out var code) || MessagePackCode.ToMessagePackType(code) != MessagePackType.Map) return Plain.Read(ref r);
        var length = r.ReadMapHeader() == 1 ? r.ReadInt32() : 0;
        if (length < 1 || length > MessageReader.MessageBytesMax) throw new InvalidDataException($"entries of {length} bytes");
        var plain = new byte[length];
        return BrotliDecoder.TryDecompress(Bytes.Read(ref r), plain, out var written) && written == length
            ? PeerFormat.Read(plain, "entries", Plain.Read)
            : throw new InvalidDataException("damaged entries");
    }

    // An entry is an array without names, because a distant reader receives thousands of small entries a second.
    private static void WriteEntry(ref BufferWriterWriteBuffer w, RaftEntry entry)
    {
        w.WriteArrayHeader(5);
        w.WriteInt64(entry.Term);
        if (entry.CommandId is { } command) w.WriteInt32(command);
        else w.WriteNil();
        w.WriteBoolean(entry.IsConfiguration);
        w.WriteInt64(entry.Length ?? entry.Payload.Length);
        w.WriteBinary(entry.Payload.Span);
    }

    private static RaftEntry ReadEntry(ref ReadOnlySpanReadBuffer r)
    {
        if (r.ReadArrayHeader() != 5) throw new InvalidDataException("an entry with other fields");
        var (term, command, isConfiguration, length) = (r.ReadInt64(), r.TryReadNil() ? (int?)null : r.ReadInt32(), r.ReadBoolean(), r.ReadInt32());
        var payload = Bytes.Read(ref r);
        return length >= payload.Length && length <= MessageReader.MessageBytesMax
            ? new(term, length, payload) { CommandId = command, IsConfiguration = isConfiguration }
            : throw new InvalidDataException($"an entry of {length} bytes");
    }
}
