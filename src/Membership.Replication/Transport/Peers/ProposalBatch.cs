using System.Buffers;
using Membership.Private.MessagePack;
using Membership.Replication.Storage;
using SerializerFoundation;

namespace Membership.Replication.Transport;

/// <summary>The wire format of a forwarded batch: <c>[proposal, …]</c>. Only the state machine reads the bytes of a proposal.</summary>
internal static class ProposalBatch
{
    /// <summary>The maximum number of proposals in a batch.</summary>
    public const int ProposalsMax = 256;

    /// <summary>The maximum size of a batch in bytes. A larger proposal is sent in a batch of its own.</summary>
    public const int BytesMax = 256 * 1024;

    /// <summary>The maximum size of a proposal in bytes. It is limited by the size of a log entry.</summary>
    public static readonly int ProposalBytesMax = Limits.Production.MutationBytesMax;

    /// <summary>Returns true when this number of proposals with this total size fits into a batch.</summary>
    public static bool Fits(int count, long bytes) => count switch
    {
        < 1 or > ProposalsMax => false,
        1 => bytes <= ProposalBytesMax,
        _ => bytes <= BytesMax,
    };

    /// <summary>Returns true when the lengths of the groups add up to the number of proposals.</summary>
    public static bool HasGroups(int count, IReadOnlyList<int> groups)
    {
        var left = count;
        foreach (var length in groups)
        {
            if (length < 1 || length > left) return false;
            left -= length;
        }

        return left == 0;
    }

    public static byte[] Write(IReadOnlyList<ReadOnlyMemory<byte>> proposals)
    {
        var output = new ArrayBufferWriter<byte>(4096);
        var w = new BufferWriterWriteBuffer(output);
        w.WriteArrayHeader(proposals.Count);
        for (var i = 0; i < proposals.Count; i++) w.WriteBinary(proposals[i].Span);
        w.Flush();
        return output.WrittenSpan.ToArray();
    }

    /// <exception cref="InvalidDataException">The bytes are not a valid batch, or the batch exceeds a limit.</exception>
    public static ReadOnlyMemory<byte>[] Read(ReadOnlyMemory<byte> batch) => PeerFormat.Read(batch, "forwarded batch", (ref r) =>
    {
        var count = r.ReadArrayHeader();
        if (count is < 1 or > ProposalsMax) throw new InvalidDataException($"{count} proposals");
        var proposals = new ReadOnlyMemory<byte>[count];
        long bytes = 0;
        for (var i = 0; i < count; i++)
        {
            var length = r.ReadBinHeader();
            proposals[i] = batch.Slice((int)r.BytesConsumed, length);
            r.Advance(length);
            bytes += length;
        }

        return Fits(count, bytes) ? proposals : throw new InvalidDataException($"{bytes} bytes");
    });
}
