using DotNext.Buffers;
using DotNext.Buffers.Binary;
using DotNext.Net.Cluster;

namespace Membership.Replication.Transport;

/// <summary>Writes Raft requests, and reads and writes their answers. <c>WIRE.md</c> in this folder describes the bytes.</summary>
internal static class RaftFormat
{
    /// <summary>The size of the header of an entry or a snapshot.</summary>
    public const int EntryHeaderBytes = 21;

    /// <summary>The size of the header of a payload.</summary>
    public const int PartHeaderBytes = 4;

    /// <summary>The bit of a payload's header that says that no further part follows.</summary>
    public const int LastPart = int.MinValue;

    /// <summary>The size of the longest answer.</summary>
    public const int AnswerBytesMax = 17;

    /// <summary>The version of the package's state machine, which ends the header of each request. The library does not use it.</summary>
    public const int MachineVersion = 0;

    private const byte HasCommand = 1;
    private const byte IsSnapshot = 2;
    private const byte IsConfiguration = 4;
    private const long UnknownLength = -1;

    /// <summary>Returns the size of a request's header, without the first byte.</summary>
    /// <exception cref="InvalidDataException">The kind is unknown.</exception>
    public static int HeaderBytes(RaftRequestKind kind) => ClusterMemberId.Size + kind switch
    {
        RaftRequestKind.Vote or RaftRequestKind.PreVote => 28,
        RaftRequestKind.Append => 40,
        RaftRequestKind.Snapshot => 28 + EntryHeaderBytes,
        _ => throw new InvalidDataException($"There is no Raft request of kind {(byte)kind}."),
    };

    /// <summary>Returns the size of the answer to a request.</summary>
    public static int AnswerBytes(RaftRequestKind kind) => kind == RaftRequestKind.Append ? AnswerBytesMax : AnswerBytesMax - sizeof(long);

    /// <summary>Returns a size that is sufficient for a request.</summary>
    public static int BytesMax(RaftRequest request)
    {
        var bytes = 1 + HeaderBytes(request.Kind) + PartHeaderBytes + request.Configuration.Length;
        foreach (var entry in request.Entries) bytes += EntryHeaderBytes + PartHeaderBytes + entry.Payload.Length;
        return bytes;
    }

    /// <summary>Writes a request, and returns its size.</summary>
    public static int Write(RaftRequest request, Span<byte> output)
    {
        var writer = new SpanWriter<byte>(output);
        writer.Add((byte)request.Kind);
        request.Sender.Format(writer.Slide(ClusterMemberId.Size));
        writer.WriteLittleEndian(request.Term);
        writer.WriteLittleEndian(request.Position.Index);
        if (request.Kind == RaftRequestKind.Snapshot) WriteSnapshot(ref writer, request);
        else if (request.Kind == RaftRequestKind.Append) WriteAppend(ref writer, request);
        else WriteVote(ref writer, request);
        return writer.WrittenCount;
    }

    /// <summary>Reads the header of an entry or a snapshot. The result has no payload.</summary>
    public static RaftEntry ReadEntryHeader(ReadOnlySpan<byte> bytes)
    {
        var reader = new SpanReader<byte>(bytes);
        var (term, flags, command, length) = (reader.ReadLittleEndian<long>(), reader.Read(), reader.ReadLittleEndian<int>(), reader.ReadLittleEndian<long>());
        return new(term, length < 0 ? null : length, default)
        {
            CommandId = (flags & HasCommand) == 0 ? null : command,
            IsSnapshot = (flags & IsSnapshot) != 0,
            IsConfiguration = (flags & IsConfiguration) != 0,
        };
    }

    /// <summary>Writes the answer to a request of the given kind.</summary>
    public static void Write(RaftAnswer answer, RaftRequestKind kind, Span<byte> output)
    {
        var writer = new SpanWriter<byte>(output);
        writer.WriteLittleEndian(answer.Term);
        if (kind == RaftRequestKind.Append) writer.WriteLittleEndian(answer.LastIndex);
        writer.Add(answer.Result);
    }

    /// <summary>Reads the answer to a request of the given kind.</summary>
    public static RaftAnswer ReadAnswer(RaftRequestKind kind, ReadOnlySpan<byte> bytes)
    {
        var reader = new SpanReader<byte>(bytes);
        var (term, lastIndex) = (reader.ReadLittleEndian<long>(), kind == RaftRequestKind.Append ? reader.ReadLittleEndian<long>() : 0);
        return new(term, reader.Read(), lastIndex);
    }

    private static void WriteVote(ref SpanWriter<byte> writer, RaftRequest request)
    {
        writer.WriteLittleEndian(request.Position.Term);
        writer.WriteLittleEndian(MachineVersion);
    }

    private static void WriteAppend(ref SpanWriter<byte> writer, RaftRequest request)
    {
        writer.WriteLittleEndian(request.Position.Term);
        writer.WriteLittleEndian(request.CommitIndex);
        writer.WriteLittleEndian(request.Entries.Length);
        writer.WriteLittleEndian(MachineVersion);
        foreach (var entry in request.Entries)
        {
            WriteEntryHeader(ref writer, entry);
            WritePayload(ref writer, entry.Payload.Span);
        }
    }

    private static void WriteSnapshot(ref SpanWriter<byte> writer, RaftRequest request)
    {
        WriteEntryHeader(ref writer, request.Entries[0]);
        writer.WriteLittleEndian(request.ConfigurationVersion);
        writer.WriteLittleEndian(MachineVersion);
        WritePayload(ref writer, request.Configuration.Span);
        WritePayload(ref writer, request.Entries[0].Payload.Span);
    }

    private static void WriteEntryHeader(ref SpanWriter<byte> writer, in RaftEntry entry)
    {
        writer.WriteLittleEndian(entry.Term);
        writer.Add((byte)((entry.CommandId is null ? 0 : HasCommand) | (entry.IsSnapshot ? IsSnapshot : 0) | (entry.IsConfiguration ? IsConfiguration : 0)));
        writer.WriteLittleEndian(entry.CommandId ?? 0);
        writer.WriteLittleEndian(entry.Length ?? UnknownLength);
    }

    private static void WritePayload(ref SpanWriter<byte> writer, ReadOnlySpan<byte> payload)
    {
        writer.WriteLittleEndian(payload.Length | LastPart);
        payload.CopyTo(writer.Slide(payload.Length));
    }
}
