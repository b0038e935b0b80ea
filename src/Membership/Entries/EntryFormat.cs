using System.Buffers;
using System.Buffers.Binary;
using System.ComponentModel;
using Membership.Serialization;
using Membership.State;

namespace Membership;

/// <summary>
/// Encodes and decodes Raft log entries. An entry is a MessagePack array with a batch of mutations: <c>[1, leader's time in Unix ms, [mutation, …]]</c>.
/// The time is part of the entry so that every replica applies the batch with the same clock.
/// </summary>
/// <remarks>
/// <para>
/// Each mutation is a byte string from <see cref="Proposal.Encode"/>. An unreadable one therefore cannot affect the others, and the leader can batch a
/// follower's mutation without decoding it.
/// </para>
/// <para>
/// The leader also writes checkpoints <c>[2, index, digest]</c>, which change nothing, state versions <c>[3, version]</c>, changes of readers
/// <c>[4, id, address]</c>, and cluster settings <c>[5, version, founding id, state size limit, limit per caller]</c>. Thread-safe.
/// </para>
/// </remarks>
[EditorBrowsable(EditorBrowsableState.Never)]
public static class EntryFormat
{
    /// <summary>The newest supported format.</summary>
    public const uint Newest = Settings;

    private const uint Mutations = 1;
    private const uint Checkpoint = 2;
    private const uint StateVersion = 3;
    private const uint Reader = 4;
    private const uint Settings = 5;
    private const int DigestLength = 16;

    // HeaderBytesMax covers the array header, the format, the time and the list header. MutationHeaderBytesMax covers the header of one mutation.
    private const int HeaderBytesMax = 20;
    private const int MutationHeaderBytesMax = 5;

    /// <summary>Writes an entry of encoded mutations. An entry without mutations only moves cluster time and removes expired records.</summary>
    /// <param name="output">Receives the entry.</param>
    /// <param name="timeMs">The leader's time, in Unix ms.</param>
    /// <param name="mutations">The results of <see cref="Proposal.Encode"/>.</param>
    public static void Write(IBufferWriter<byte> output, long timeMs, ReadOnlySpan<ReadOnlyMemory<byte>> mutations)
    {
        var w = new FieldWriter(output);
        w.WriteArrayHeader(3);
        w.Write(Mutations);
        w.Write(timeMs);
        w.WriteArrayHeader(mutations.Length);
        foreach (var mutation in mutations) w.Write(mutation.Span);
        w.Flush();
    }

    /// <summary>Writes a checkpoint. Replicas use it to compare their states with the leader's state.</summary>
    /// <param name="output">Receives the entry.</param>
    /// <param name="checkpoint">The index and digest of the state before this entry.</param>
    public static void WriteCheckpoint(IBufferWriter<byte> output, StateCheckpoint checkpoint)
    {
        Span<byte> digest = stackalloc byte[DigestLength];
        BinaryPrimitives.WriteUInt128BigEndian(digest, checkpoint.Digest.Value);
        var w = new FieldWriter(output);
        w.WriteArrayHeader(3);
        w.Write(Checkpoint);
        w.Write(checkpoint.Index);
        w.Write(digest);
        w.Flush();
    }

    /// <summary>Writes an entry that raises the state version. An entry with the current version or an older one changes nothing.</summary>
    /// <param name="output">Receives the entry.</param>
    /// <param name="version">The new version. Every voter must support it.</param>
    public static void WriteStateVersion(IBufferWriter<byte> output, uint version)
    {
        var w = new FieldWriter(output);
        w.WriteArrayHeader(2);
        w.Write(StateVersion);
        w.Write(version);
        w.Flush();
    }

    /// <summary>Writes an entry that raises the state version and sets the state's limit. It also sets the founding id, unless the state has one.</summary>
    /// <param name="output">Receives the entry.</param>
    /// <param name="version">The version, at least <see cref="MembershipState.FoundingIdSinceVersion"/>. Every voter must support it.</param>
    /// <param name="foundingId">A random number other than 0.</param>
    /// <param name="limit">The limits of the state's size.</param>
    /// <exception cref="ArgumentOutOfRangeException">The version is too old, or the id is 0.</exception>
    public static void WriteSettings(IBufferWriter<byte> output, uint version, ulong foundingId, StateLimit limit)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(version, StateVersions.Founding);
        ArgumentOutOfRangeException.ThrowIfZero(foundingId);
        var w = new FieldWriter(output);
        w.WriteArrayHeader(5);
        w.Write(Settings);
        w.Write(version);
        w.Write(foundingId);
        RecordFormat.Write(ref w, limit);
        w.Flush();
    }

    /// <summary>Writes an entry that changes the list of readers. It changes nothing before <see cref="MembershipState.ReadersSinceVersion"/>.</summary>
    /// <param name="output">Receives the entry.</param>
    /// <param name="change">The change.</param>
    public static void WriteReaderChange(IBufferWriter<byte> output, ReaderChange change)
    {
        ArgumentNullException.ThrowIfNull(change);
        var w = new FieldWriter(output);
        w.WriteArrayHeader(3);
        w.Write(Reader);
        w.Write(change.Id);
        w.Write(change.Address);
        w.Flush();
    }

    /// <summary>Returns true when one entry can contain this number of mutations with this total size in bytes.</summary>
    public static bool Fits(int mutationCount, int mutationBytes, Limits limits)
    {
        ArgumentNullException.ThrowIfNull(limits);
        if (mutationCount == 1) return mutationBytes <= limits.MutationBytesMax;
        return mutationCount <= limits.EntryMutationsMax
            && HeaderBytesMax + mutationBytes + (long)mutationCount * MutationHeaderBytesMax <= limits.EntryBytesMax;
    }

    /// <summary>Reads an entry without decoding its mutations.</summary>
    /// <param name="bytes">The entry.</param>
    /// <param name="limits">The limits.</param>
    /// <param name="buffer">The array for the list of mutations. It grows when necessary, and the caller reuses it.</param>
    /// <param name="frame">The content of the entry. Its list of mutations is valid until the buffer is used again.</param>
    /// <returns>False when the bytes are not a valid entry. Such an entry changes nothing.</returns>
    /// <exception cref="UnsupportedFormatException">The entry has a newer format. The replica must stop before it applies anything.</exception>
    internal static bool TryRead(
        in ReadOnlySequence<byte> bytes, Limits limits, ref ReadOnlyMemory<byte>[] buffer, out EntryFrame frame)
    {
        frame = default;
        try
        {
            var r = new FieldReader(bytes.IsSingleSegment ? bytes.First : bytes.ToArray());
            var fields = r.ReadArrayHeader(int.MaxValue);
            // The format is checked first, because entries of a newer format can have more fields or be longer.
            var format = r.ReadUInt32();
            if (format > Newest) throw new UnsupportedFormatException("log entry", format, Newest);
            if (bytes.Length > (long)limits.MutationBytesMax + HeaderBytesMax + MutationHeaderBytesMax) return false;
            frame = (format, fields) switch
            {
                (Mutations, 3) => new() { Batch = ReadBatch(ref r, limits, ref buffer) },
                (Checkpoint, 3) => new() { Checkpoint = ReadCheckpoint(ref r) },
                (StateVersion, 2) => new() { StateVersion = r.ReadUInt32() },
                (Reader, 3) => new() { Reader = RecordFormat.ReadReaderChange(ref r) },
                (Settings, 5) => ReadSettings(ref r),
                _ => throw new FormatViolationException("wrong number of fields"),
            };
            r.ReadEnd();
            return true;
        }
        catch (FormatViolationException)
        {
            return false;
        }
    }

    private static EntryBatch ReadBatch(ref FieldReader r, Limits limits, ref ReadOnlyMemory<byte>[] buffer)
    {
        var time = r.ReadTime();
        var count = r.ReadArrayHeader(limits.EntryMutationsMax);
        if (buffer.Length < count) buffer = new ReadOnlyMemory<byte>[count];
        for (var i = 0; i < count; i++) buffer[i] = r.ReadBytesInPlace();
        return new(time, new(buffer, 0, count));
    }

    private static EntryFrame ReadSettings(ref FieldReader r) => r.ReadUInt32() is >= StateVersions.Founding and var version && r.ReadUInt64() is not 0 and var id
        ? new() { StateVersion = version, Settings = (id, RecordFormat.ReadLimit(ref r)) }
        : throw new FormatViolationException("state version or founding id");

    private static StateCheckpoint ReadCheckpoint(ref FieldReader r)
    {
        var index = r.ReadInt64();
        Span<byte> digest = stackalloc byte[DigestLength];
        r.ReadBytesInto(digest);
        return new(index, new(BinaryPrimitives.ReadUInt128BigEndian(digest)));
    }
}

/// <summary>The content of an entry, with the mutations still encoded. Only one of the fields has a value, but settings come with a version.</summary>
internal readonly record struct EntryFrame(
    EntryBatch? Batch, StateCheckpoint? Checkpoint, uint? StateVersion, ReaderChange? Reader = null, (ulong FoundingId, StateLimit Limit)? Settings = null);

/// <summary>The encoded mutations of an entry, and the leader's time.</summary>
internal readonly record struct EntryBatch(long Time, ArraySegment<ReadOnlyMemory<byte>> Mutations);
